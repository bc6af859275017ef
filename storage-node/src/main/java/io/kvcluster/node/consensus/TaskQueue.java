package io.kvcluster.node.consensus;

import io.kvcluster.node.seams.Loop;
import java.util.ArrayDeque;
import java.util.Queue;

/** Runs the tasks of one log or share one at a time on its loop, so that no task sees another one half done. */
final class TaskQueue {
    private final Loop loop;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean busy;
    private boolean closed;

    TaskQueue(Loop loop) {
        this.loop = loop;
    }

    /** Runs the task now, or after the current task if called from one. Call only on the loop. */
    void run(Runnable task) {
        if (busy) {
            tasks.add(task);
            return;
        }
        busy = true;
        for (Runnable next = task; next != null; next = tasks.poll()) {
            if (!closed) {
                next.run();
            }
        }
        busy = false;
    }

    /** As {@link #run}, from any loop. The tasks of one loop keep their order. */
    void submit(Runnable task) {
        if (loop.isCurrent()) {
            run(task);
        } else {
            post(task);
        }
    }

    /** Runs the task after those that the loop has queued, which may add to its work. Thread-safe. */
    void post(Runnable task) {
        loop.post(() -> run(task));
    }

    /** No further task runs. */
    void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }
}
