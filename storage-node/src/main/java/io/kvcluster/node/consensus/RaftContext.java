package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.storage.raft.RaftLog;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The services that all groups of one core loop share.
 *
 * @param delays replication delays for fault injection
 * @param followed shared by all loops
 * @param stateTransfers starts state transfers
 */
record RaftContext(
        String storeId,
        Loop loop,
        Clock clock,
        RandomGenerator random,
        GroupSettings settings,
        Peers peers,
        RaftLog log,
        Supplier<LogSpace> space,
        PromotionBudget promotions,
        RecentPromotions recentPromotions,
        RaftMemory memory,
        EntryLoader loader,
        RaftGroups.StateTransfers stateTransfers,
        GroupEvents events,
        ReplicationDelays delays,
        LeadershipChecks confirmations,
        HeartbeatBatches heartbeats,
        FollowedLeaders followed,
        RaftUsage support,
        Function<TermLog, KeyGate> gates) {}
