package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.seams.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the connections of a node that have many writes waiting. A transaction costs far more CPU time than single writes, so
 * it pays only while these connections are too few to keep the node busy. Thread-safe.
 */
final class PipelinedWriters {
    private static final int FEW = 8;

    /** Bridges the pauses between the pipelines of clients that run in step. */
    private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;
    private final AtomicInteger count = new AtomicInteger();
    private volatile long manyUntilNanos;

    PipelinedWriters(Clock clock) {
        this.clock = clock;
        this.manyUntilNanos = clock.nanos();
    }

    /** Adds a connection until {@link #leave}, and returns whether there have recently been only few. */
    boolean enter() {
        long nowNanos = clock.nanos();
        if (count.incrementAndGet() > FEW) {
            manyUntilNanos = nowNanos + MEMORY_NANOS;
        }
        return nowNanos - manyUntilNanos >= 0;
    }

    void leave() {
        count.decrementAndGet();
    }
}
