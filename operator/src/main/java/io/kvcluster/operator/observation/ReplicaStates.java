package io.kvcluster.operator.observation;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeReport.LeaderState;
import io.kvcluster.operator.nodeadmin.NodeReport.PartitionHealth;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The state of individual replicas according to the node reports. A problem that no node reports is treated as absent. */
public record ReplicaStates(Observation observation, Ring ring) {
    private static final Comparator<LeaderState> BY_TERM =
            Comparator.comparingLong(LeaderState::ringEpoch).thenComparingLong(LeaderState::election);

    public boolean isSuspect(Member member, int partition) {
        return reports(member, partition, PartitionHealth::suspect);
    }

    public boolean isIncomplete(Member member, int partition) {
        return reports(member, partition, PartitionHealth::incomplete);
    }

    public boolean isLeaderless(Member member, int partition) {
        return reports(member, partition, PartitionHealth::leaderless);
    }

    public boolean isStalled(Member member, int partition) {
        return reports(member, partition, PartitionHealth::stalled);
    }

    public boolean isDiskFull(Member member) {
        return observation.report(member).filter(NodeReport::diskFull).isPresent();
    }

    public boolean hasClockSkew(Member member) {
        return observation.report(member).filter(NodeReport::clockSkewed).isPresent();
    }

    /** Whether neither member reports the other as down. A node does not list members that its ring does not contain yet. */
    public boolean areConnected(Member one, Member other) {
        return !reportsDown(one, other) && !reportsDown(other, one);
    }

    /** The reachable member that leads the partition's Raft group in the latest term. */
    public Optional<Member> leader(int partition) {
        return ring.holders(partition).stream()
                .flatMap(member -> observation
                        .report(member)
                        .map(report -> report.load().ledGroups().get(partition))
                        .map(led -> Map.entry(member, led))
                        .stream())
                .max(Map.Entry.comparingByValue(BY_TERM))
                .map(Map.Entry::getKey);
    }

    /** Empty if the member is unreachable or has no ring. */
    public Optional<PartitionHealth> health(Member member) {
        return observation.report(member).flatMap(NodeReport::health);
    }

    private boolean reports(Member member, int partition, Function<PartitionHealth, Set<Integer>> partitions) {
        return health(member)
                .map(partitions)
                .filter(set -> set.contains(partition))
                .isPresent();
    }

    private boolean reportsDown(Member reporter, Member peer) {
        return observation
                .report(reporter)
                .filter(report -> !report.peers().getOrDefault(peer.getStoreId(), true))
                .isPresent();
    }
}
