package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.DiskFullException;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.SmallFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link SmallFile} in sync with in-memory state. Owned by the log loop; a worker writes the file.
 *
 * <p>A callback runs only after its change is durable. Failed writes are retried. Changes made during a write go into
 * the next write.
 */
final class KeptFile<T> {
    private static final Logger log = LoggerFactory.getLogger(KeptFile.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String name;
    private final Disk disk;
    private final Loop loop;
    private final Worker worker;
    private final Supplier<T> contents;
    private final Consumer<T> written;
    private List<Runnable> waiting = new ArrayList<>();
    private Runnable whenFull = () -> {};
    private boolean busy;
    private volatile boolean saved = true;

    /**
     * @param contents supplies an immutable snapshot of the state to save
     * @param written receives each snapshot once it is durable, before the waiting callbacks run
     */
    KeptFile(String name, Disk disk, Loop loop, Worker worker, Supplier<T> contents, Consumer<T> written) {
        this.name = name;
        this.disk = disk;
        this.loop = loop;
        this.worker = worker;
        this.contents = contents;
        this.written = written;
    }

    /** Runs the task on the loop each time that a write fails for lack of space. */
    void whenFull(Runnable task) {
        whenFull = task;
    }

    /** Returns true if no save is pending. Thread-safe. */
    boolean saved() {
        return saved;
    }

    /** Saves the current or a later state, then runs {@code then}. Both run on the log loop. */
    void save(Runnable then) {
        saved = false;
        waiting.add(then);
        if (!busy) {
            begin();
        }
    }

    private void begin() {
        busy = true;
        T now = contents.get();
        List<Runnable> saving = waiting;
        waiting = new ArrayList<>();
        if (!worker.offer(() -> write(now, saving))) {
            retry(saving);
        }
    }

    private void write(T now, List<Runnable> saving) {
        try {
            SmallFile.write(disk, name, now);
            loop.post(() -> written(now, saving));
        } catch (IOException failed) {
            log.warn(
                    "Failed to save file {}; retrying, and operations that depend on it are blocked until then",
                    name,
                    failed);
            loop.post(() -> {
                if (failed instanceof DiskFullException) {
                    whenFull.run();
                }
                retry(saving);
            });
        }
    }

    private void written(T now, List<Runnable> saving) {
        busy = false;
        written.accept(now);
        saving.forEach(Runnable::run);
        if (!busy && !waiting.isEmpty()) {
            begin();
        }
        saved = !busy;
    }

    private void retry(List<Runnable> saving) {
        loop.after(RETRY_NANOS, () -> {
            saving.addAll(waiting);
            waiting = saving;
            begin();
        });
    }
}
