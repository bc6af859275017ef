package io.kvcluster.node.consensus;

import io.kvcluster.raft.LogPosition;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A state transfer to this replica, needed because the leader has compacted the missing entries. Confined to the
 * partition's loop.
 */
final class StateTransferTracker {
    /** The delay before another repair session with a leader that has not stored the required entries yet. */
    private static final long RETRY_NANOS = 100_000_000;

    private final RaftContext context;
    private final int partition;
    private final Supplier<@Nullable LogPosition> target;
    private boolean retryScheduled;

    StateTransferTracker(RaftContext context, int partition, Supplier<@Nullable LogPosition> target) {
        this.context = context;
        this.partition = partition;
        this.target = target;
    }

    void start(String leader) {
        context.events().stateTransferStarted(partition);
        context.stateTransfers().start(partition, leader);
    }

    /**
     * Handles a completed repair session with a leader that had stored the entries up to an index.
     *
     * @param leader supplies the current leader, or null, for a retry
     * @return the position that the transfer reached, or null if it is not complete
     */
    @Nullable LogPosition reached(long peerApplied, Supplier<@Nullable String> leader) {
        LogPosition reached = target.get();
        if (reached != null && peerApplied >= reached.index()) {
            return reached;
        }
        if (reached != null && !retryScheduled) {
            retryScheduled = true;
            context.loop().schedule(RETRY_NANOS, () -> {
                retryScheduled = false;
                String now = leader.get();
                if (target.get() != null && now != null) {
                    context.stateTransfers().start(partition, now);
                }
            });
        }
        return null;
    }
}
