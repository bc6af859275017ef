package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.RaftMembers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Declines the values for which a follower has no memory or disk space. The leader sends them again. Confined to the log's loop. */
final class FollowerCapacity {
    private final RaftContext context;
    private final LogLayout layout;

    /** This replica declined entries for lack of space since the last maintenance. */
    private boolean declined;

    FollowerCapacity(RaftContext context, LogLayout layout) {
        this.context = context;
        this.layout = layout;
    }

    /**
     * Returns the append up to the first new value that does not fit.
     *
     * @param last the last index of this replica's log
     */
    Message.Append trim(Message.Append append, List<RaftEntry> entries, long last, RaftMembers members) {
        boolean noMemory = context.memory().isExhausted();
        LogSpace space = context.space().get();
        if (!noMemory && space == LogSpace.AVAILABLE) {
            return append;
        }
        for (int i = 0; i < entries.size(); i++) {
            long index = append.previous().index() + 1 + i;
            RaftEntry entry = entries.get(i);
            if (entry.isDeclinable
                    && index > last
                    && (noMemory || !fits(entry, space, index > append.commit(), members))) {
                declined |= !noMemory;
                return append.truncated(i);
            }
        }
        return append;
    }

    /** A full disk still accepts a value that cannot commit without this replica, because it would block later deletes. */
    private boolean fits(RaftEntry entry, LogSpace space, boolean uncommitted, RaftMembers members) {
        boolean needed = uncommitted && !members.canCommit(context::hasSpace);
        Key key = entry.records().getFirst().key();
        // The record of another loop's partition cannot be examined here, and may be that of a promotion.
        PartitionLog partition = context.hosts().get().attached(layout.partitionOf(key));
        boolean othersCanCommit = members.canCommit(
                member -> !member.equals(context.storeId()) && context.peers().isUp(member));
        return (space != LogSpace.EXHAUSTED || needed)
                && (!othersCanCommit || (partition == null ? needed : tryJoinPromotion(partition, key)));
    }

    /** The first entry of a key may wait for this replica's budget, because the fenced replicas can commit it. A single leader fences none. */
    private boolean tryJoinPromotion(PartitionLog partition, Key key) {
        return partition.has(key)
                || context.promotions().tryFollow(partition.stateMachine(), key)
                || partition.stateMachine().isWrittenByLeader();
    }

    /** Lets repair fetch the deletes that free space on this node. Called about once a second. */
    void maintain(@Nullable String leader) {
        if (declined && leader != null) {
            layout.partitions.forEach(partition -> context.stateTransfers().start(partition, leader));
        }
        declined = false;
    }
}
