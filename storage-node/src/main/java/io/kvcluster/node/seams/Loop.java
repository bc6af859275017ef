package io.kvcluster.node.seams;

/**
 * An event loop that runs tasks one at a time, in submission order. In production it is a platform thread with a
 * bounded mailbox; in the simulation it is the virtual-time queue. A task that throws halts the node, so that a bug
 * cannot go unnoticed.
 */
public interface Loop {
    /** Submits new work. Returns false, without queuing the task, if the mailbox is full. Thread-safe. */
    boolean offer(Runnable task);

    /**
     * Submits the continuation of work that was already admitted, such as a completion or a response. Never rejects the
     * task; admission bounds the number of continuations. Thread-safe.
     */
    void post(Runnable task);

    /** Schedules a task after at least the given delay. Call only on this loop, or before it starts. */
    Timer schedule(long nanos, Runnable task);

    /**
     * Submits the next slice of a long job, to run after the loop has served its connections and timers. A chain of
     * {@link #post} calls would delay both for up to a second. Call only on this loop.
     */
    default void postAfterIo(Runnable task) {
        schedule(0, task);
    }

    /** Returns true if called on this loop's thread. */
    boolean isCurrent();

    /** Returns the number of queued tasks, for metrics. Thread-safe. */
    int depth();

    /** A scheduled task that can be cancelled. */
    interface Timer {
        /** Cancels the task. If called on the loop, guarantees that the task does not run afterwards. */
        void cancel();
    }
}
