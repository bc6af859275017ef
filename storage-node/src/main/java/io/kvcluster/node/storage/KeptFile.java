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
 * A small file that is replaced whole whenever what it says changes. A caller that waits for a change goes on when it is on the disk, and not
 * before: a disk that refuses is asked again. What changes while a write is under way goes into the next. The log's loop owns it; the
 * disk is written by a worker.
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
     * @param contents what is to be saved now; immutable
     * @param written hears what the disk has, before the callers that waited for it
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

    /** The disk has all that was to be saved. Any thread. */
    boolean saved() {
        return saved;
    }

    /** Saves what the contents are now, or later ones; then runs {@code then}. On the loop, both. */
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
            log.warn("File {} could not be saved, and what depends on it waits; trying again", name, failed);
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
