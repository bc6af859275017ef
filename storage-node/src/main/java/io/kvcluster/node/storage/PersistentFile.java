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
final class PersistentFile<T> {
    private static final Logger log = LoggerFactory.getLogger(PersistentFile.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String name;
    private final Disk disk;
    private final Loop loop;
    private final Worker worker;
    private final Supplier<T> contents;
    private final Consumer<T> onSaved;
    private List<Runnable> waiting = new ArrayList<>();
    private Runnable onDiskFull = () -> {};
    private boolean busy;
    private volatile boolean saved = true;

    /**
     * @param contents supplies an immutable snapshot of the state to save
     * @param onSaved receives each snapshot once it is durable, before the waiting callbacks run
     */
    PersistentFile(String name, Disk disk, Loop loop, Worker worker, Supplier<T> contents, Consumer<T> onSaved) {
        this.name = name;
        this.disk = disk;
        this.loop = loop;
        this.worker = worker;
        this.contents = contents;
        this.onSaved = onSaved;
    }

    /** Runs the task on the loop each time that a write fails for lack of space. */
    void onDiskFull(Runnable task) {
        onDiskFull = task;
    }

    /** Returns true if no save is pending. Thread-safe. */
    boolean isSaved() {
        return saved;
    }

    /** Saves the current or a later state, then runs {@code then}. Both run on the log loop. */
    void save(Runnable then) {
        saved = false;
        waiting.add(then);
        if (!busy) {
            startSave();
        }
    }

    private void startSave() {
        busy = true;
        T snapshot = contents.get();
        List<Runnable> saving = waiting;
        waiting = new ArrayList<>();
        if (!worker.offer(() -> write(snapshot, saving))) {
            retry(saving);
        }
    }

    private void write(T snapshot, List<Runnable> saving) {
        try {
            SmallFile.write(disk, name, snapshot);
            loop.post(() -> finishSave(snapshot, saving));
        } catch (IOException failed) {
            log.warn(
                    "Failed to save file {}; retrying, and operations that depend on it are blocked until then",
                    name,
                    failed);
            loop.post(() -> {
                if (failed instanceof DiskFullException) {
                    onDiskFull.run();
                }
                retry(saving);
            });
        }
    }

    private void finishSave(T snapshot, List<Runnable> saving) {
        busy = false;
        onSaved.accept(snapshot);
        saving.forEach(Runnable::run);
        if (!busy && !waiting.isEmpty()) {
            startSave();
        }
        saved = !busy;
    }

    private void retry(List<Runnable> saving) {
        loop.schedule(RETRY_NANOS, () -> {
            saving.addAll(waiting);
            waiting = saving;
            startSave();
        });
    }
}
