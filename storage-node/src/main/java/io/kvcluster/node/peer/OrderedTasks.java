package io.kvcluster.node.peer;

import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs tasks on an event loop, inline unless that would overtake a task from another thread. Thread-safe. */
final class OrderedTasks {
    private final EventLoop eventLoop;
    private final AtomicInteger queued = new AtomicInteger();

    OrderedTasks(EventLoop eventLoop) {
        this.eventLoop = eventLoop;
    }

    void run(Runnable task) {
        if (eventLoop.inEventLoop() && queued.get() == 0) {
            task.run();
            return;
        }
        queued.incrementAndGet();
        runLater(() -> {
            queued.decrementAndGet();
            task.run();
        });
    }

    /** Queues a task. Later calls of {@link #run} may overtake it. */
    void runLater(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException closing) {
            // The transport has shut down, so the task is no longer needed.
        }
    }
}
