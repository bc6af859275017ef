package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Runs background tasks on a core loop in submission order, and leaves at least half of the loop's time to clients:
 * after each task, it pauses for as long as the task took. The caller bounds the number of waiting tasks.
 */
final class PacedQueue {
    /** A longer task was probably interrupted, for example by the garbage collector. */
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

    private final Loop loop;
    private final Clock clock;

    // Owned by the loop.
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean pausing;

    PacedQueue(Loop loop, Clock clock) {
        this.loop = loop;
        this.clock = clock;
    }

    /** Thread-safe. */
    void post(Runnable task) {
        loop.post(() -> {
            waiting.add(task);
            if (!pausing) {
                runNext();
            }
        });
    }

    private void runNext() {
        Runnable task = waiting.poll();
        pausing = task != null;
        if (task != null) {
            long start = clock.nanos();
            task.run();
            loop.schedule(Math.min(clock.nanos() - start, MAX_PAUSE_NANOS), this::runNext);
        }
    }
}
