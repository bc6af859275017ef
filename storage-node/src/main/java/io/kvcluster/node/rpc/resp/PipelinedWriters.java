package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.seams.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the connections of a node that are running a pipeline of many writes. A transaction costs far more CPU time than single writes, so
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

    void enter() {
        count.incrementAndGet();
    }

    void leave() {
        if (count.getAndDecrement() > FEW) {
            manyUntilNanos = clock.nanos() + MEMORY_NANOS;
        }
    }

    /** Whether there have recently been only few. */
    boolean areFew() {
        return count.get() <= FEW && clock.nanos() - manyUntilNanos >= 0;
    }
}
