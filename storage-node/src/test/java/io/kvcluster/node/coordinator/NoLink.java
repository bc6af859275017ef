package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.ring.Ring;
import java.util.function.Consumer;

/** The link of a cluster whose tests make no synchronous writes. */
final class NoLink implements SynchronousLink {
    @Override
    public Outcome.NotApplied refusal(Ring ring) {
        throw new AssertionError("unexpected synchronous write");
    }

    @Override
    public void replicate(Key key, KeyRecord record, Loop loop, long deadlineNanos, Consumer<Outcome.Unknown> done) {
        throw new AssertionError("unexpected synchronous write");
    }

    @Override
    public Outcome.NotApplied primaryRefusal(Ring ring, boolean strong) {
        throw new AssertionError("unexpected link");
    }

    @Override
    public boolean mayLackOwnWrites(Ring ring) {
        return false;
    }
}
