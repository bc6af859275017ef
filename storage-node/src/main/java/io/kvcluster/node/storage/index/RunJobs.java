package io.kvcluster.node.storage.index;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs the flushes and merges of one index on the directory's thread, one step at a time. Confined to the index's loop. */
final class RunJobs {
    /** A merge pauses for this multiple of each step's duration, unless it is urgent. */
    private static final int PAUSE_FACTOR = 3;

    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * @param inputs released when the job ends
     * @param paced whether to pause after the current step
     */
    record Job(
            RunWriter writer,
            RunSet inputs,
            BooleanSupplier paced,
            Consumer<Optional<Run>> done,
            Consumer<IOException> failed) {}

    private final Index.Host host;
    private final List<Job> running = new ArrayList<>();
    private boolean closed;

    RunJobs(Index.Host host) {
        this.host = host;
    }

    void start(Job job) {
        running.add(job);
        submit(job);
    }

    /** Runs the task after the delay, unless the jobs have been closed by then. */
    void schedule(long nanos, Runnable task) {
        host.loop().schedule(nanos, () -> runUnlessClosed(task));
    }

    private void runUnlessClosed(Runnable task) {
        if (!closed) {
            task.run();
        }
    }

    private void submit(Job job) {
        host.directory().execute(() -> {
            Runnable next = step(job);
            host.loop().post(() -> runUnlessClosed(next));
        });
    }

    /** Runs on the worker, and returns the continuation for the loop. */
    private Runnable step(Job job) {
        long start = host.clock().nanos();
        try {
            if (!job.writer().step()) {
                return () -> end(job, () -> job.done().accept(job.writer().result()));
            }
            long pause = Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (host.clock().nanos() - start));
            return () -> {
                if (pause > 0 && job.paced().getAsBoolean()) {
                    schedule(pause, () -> submit(job));
                } else {
                    submit(job);
                }
            };
        } catch (IOException failed) {
            job.writer().abort();
            return () -> end(job, () -> job.failed().accept(failed));
        } catch (RuntimeException | InternalError damaged) {
            job.writer().abort();
            return () -> host.onFailure(new IllegalStateException("failed to merge or flush index files", damaged));
        }
    }

    private void end(Job job, Runnable callback) {
        running.remove(job);
        job.inputs().release();
        callback.run();
    }

    void close() {
        closed = true;
        for (Job job : running) {
            host.directory().execute(job.writer()::abort);
            job.inputs().release();
        }
        running.clear();
    }
}
