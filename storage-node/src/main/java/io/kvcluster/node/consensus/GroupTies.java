package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.storage.raft.RaftLog;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the groups of one core loop share.
 *
 * @param delays of entries on their way to followers, for experiments
 * @param followed of all loops
 * @param copies brings records to this replica when it lacks more entries than the leader keeps
 */
record GroupTies(
        String storeId,
        Loop loop,
        Clock clock,
        RandomGenerator random,
        GroupSettings settings,
        Peers peers,
        RaftLog log,
        Supplier<LogSpace> space,
        RaftMemory memory,
        EntryLoader loader,
        Groups.CopyRequests copies,
        GroupEvents events,
        DelaySettings delays,
        Confirmations confirmations,
        FollowedLeaders followed) {
    boolean keeps(GroupRule rule) {
        return settings.keeps(rule);
    }
}
