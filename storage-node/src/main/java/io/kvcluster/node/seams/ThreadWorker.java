package io.kvcluster.node.seams;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A pool of daemon threads with a bounded queue. Threads exit after 10 s of idleness. A task that throws is a bug and
 * halts the node.
 */
final class ThreadWorker implements Environment.Worker {
    private final ThreadPoolExecutor pool;
    private final Consumer<Throwable> onBug;

    /** @param stackBytes 0 for the default */
    ThreadWorker(String name, int threads, int queue, long stackBytes, Consumer<Throwable> onBug) {
        this.onBug = onBug;
        pool = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(queue),
                Thread.ofPlatform()
                        .name(name + "-", 0)
                        .daemon(true)
                        .stackSize(stackBytes)
                        .factory());
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public boolean offer(Runnable task) {
        try {
            pool.execute(() -> {
                try {
                    task.run();
                } catch (Throwable bug) {
                    onBug.accept(bug);
                }
            });
            return true;
        } catch (RejectedExecutionException full) {
            return false;
        }
    }

    @Override
    public void close() {
        pool.shutdown();
    }

    /** Waits until a closed worker has run its remaining tasks. */
    void awaitStop(Duration limit) throws InterruptedException {
        var _ = pool.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS);
    }
}
