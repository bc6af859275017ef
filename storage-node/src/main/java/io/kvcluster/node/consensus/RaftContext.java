package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.replica.RaftStateMachine;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.ring.Ring;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The services that all logs and shares of one core loop use.
 *
 * @param rings supplies the current ring, or the last one of a store that a forced recovery has excluded
 * @param stateMachines by partition
 * @param memory shared by all loops
 * @param delays replication delays for fault injection
 * @param followed shared by all loops
 * @param hosts supplies the shares of this loop
 */
record RaftContext(
        String storeId,
        Loop loop,
        Clock clock,
        RandomGenerator random,
        GroupSettings settings,
        Peers peers,
        Supplier<Ring> rings,
        Supplier<ConflictPolicy> policies,
        IntFunction<RaftStateMachine> stateMachines,
        RaftLog log,
        Supplier<LogSpace> space,
        PromotionBudget promotions,
        RecentPromotions recentPromotions,
        RaftMemory memory,
        EntryLoader loader,
        RaftGroups.StateTransfers stateTransfers,
        GroupStats events,
        ReplicationDelays delays,
        LeadershipChecks confirmations,
        HeartbeatBatches heartbeats,
        FollowedLeaders followed,
        RaftUsage support,
        Function<TermLog, KeyGate> gates,
        Supplier<LoopShares> hosts) {

    boolean hasSpace(String member) {
        return peers.isUp(member) && !peers.isDiskFull(member);
    }
}
