package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.version.RecordMeta;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One append in flight and the listeners that wait for it. */
final class PendingAppend {
    private final WriteListener first;
    /** Other writes that this append covers. Usually empty. */
    private List<WriteListener> coveredWrites = List.of();

    private List<Runnable> waiters = List.of();

    /** This node coordinates the write, so other replicas receive it before it is durable here. */
    boolean coordinatedHere;

    /** See {@link EpochCheckedWrite#isAlreadyReported}. */
    boolean alreadyReported;

    /** The append call has not returned yet. A synchronous result is handled after it returns. */
    boolean insideAppendCall;

    boolean durableSynchronously;

    @Nullable Refusal refusedSynchronously;

    /** Set once the record is durable. */
    @Nullable Location at;

    final RecordMeta meta;

    /** The lowest timestamp in the record that was not already durable. */
    final long oldest;

    PendingAppend(WriteListener first, RecordMeta meta, long oldest) {
        this.first = first;
        this.meta = meta;
        this.oldest = oldest;
    }

    void addCoveredWrite(WriteListener write) {
        if (coveredWrites.isEmpty()) {
            coveredWrites = new ArrayList<>();
        }
        coveredWrites.add(write);
    }

    void await(Runnable read) {
        if (waiters.isEmpty()) {
            waiters = new ArrayList<>();
        }
        waiters.add(read);
    }

    /** @param refusal null if the append is durable */
    void complete(@Nullable Refusal refusal) {
        deliver(first, refusal);
        if (!coveredWrites.isEmpty()) {
            coveredWrites.forEach(follower -> deliver(follower, refusal));
        }
        waiters.forEach(Runnable::run);
    }

    private static void deliver(WriteListener listener, @Nullable Refusal refusal) {
        if (refusal == null) {
            listener.durable();
        } else {
            listener.refused(refusal);
        }
    }
}
