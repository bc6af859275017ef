package io.kvcluster.node.coordinator;

import io.kvcluster.node.seams.Loop;
import java.util.function.Consumer;

/** The barrier of a node without backups, which delays no write. */
final class NoBarrier implements WriteBarrier {
    @Override
    public boolean isOpen(int partition) {
        return true;
    }

    @Override
    public void await(int partition, Loop loop, long deadlineNanos, Consumer<Boolean> done) {
        done.accept(true);
    }
}
