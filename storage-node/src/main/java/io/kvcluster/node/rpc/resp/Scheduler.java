package io.kvcluster.node.rpc.resp;

/** Runs tasks on the event loop of one connection, even after it has closed. */
interface Scheduler {
    /** Thread-safe. */
    void post(Runnable task);

    void schedule(long nanos, Runnable task);

    boolean isClosed();

    /** Whether the client has closed at least its output. */
    boolean hasClientLeft();
}
