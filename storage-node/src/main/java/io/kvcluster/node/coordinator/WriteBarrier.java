package io.kvcluster.node.coordinator;

import io.kvcluster.node.seams.Loop;
import java.util.function.Consumer;

/** Delays the acknowledgement of a write that would otherwise break a cut of the backup archive (ADR 65). Thread-safe. */
public interface WriteBarrier {
    /** Whether a write that has just succeeded may be acknowledged at once. */
    boolean isOpen(int partition);

    /** @param done runs on the loop, with false if the deadline came first */
    void await(int partition, Loop loop, long deadlineNanos, Consumer<Boolean> done);
}
