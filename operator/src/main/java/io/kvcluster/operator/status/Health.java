package io.kvcluster.operator.status;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeReport.PartitionHealth;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.ReplicaStates;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The health of a cluster that has a ring.
 *
 * @param missing members that are not serving, except reachable members that are joining
 * @param missingAreStarting whether there are such members, and all of them are starting
 * @param underReplicated number of partitions with a read replica that is not serving
 * @param outage the reason why requests fail at a level that is in use; empty if all partitions serve
 * @param impairment a problem of reachable members
 * @param awaitsWarmUp whether the client Service has no endpoints only because members warm up
 * @param leader the single leader; empty if there is none or the cluster is leaderless
 */
record Health(
        List<Member> missing,
        boolean missingAreStarting,
        int underReplicated,
        Optional<Problem> outage,
        Optional<Problem> impairment,
        boolean awaitsWarmUp,
        Optional<Member> leader) {
    private static final Problem NO_ENDPOINTS = Problem.of(
            "PodsNotReady",
            "the nodes serve, but no pod is ready, so the client Service has no endpoints",
            "check the pods' readiness with kubectl describe pod");

    /** @param wasAvailable according to the previous status */
    static Health of(Observation observation, Ring ring, boolean wasAvailable) {
        ReplicaStates states = new ReplicaStates(observation, ring);
        Optional<Member> leader = leader(observation, ring);
        PartitionCheck.Cluster cluster = new PartitionCheck.Cluster(usesRaft(states), leader.isPresent(), wasAvailable);
        int under = 0;
        List<Outage> outages = new ArrayList<>();
        for (int p = 0; p < ring.partitions(); p++) {
            under += ring.readers(p).stream().allMatch(observation::isServing) ? 0 : 1;
            PartitionCheck.of(states, cluster, p).ifPresent(outages::add);
        }
        boolean hasEndpoints = observation.pods().values().stream().anyMatch(PodView::isReady);
        boolean awaitsWarmUp = !hasEndpoints
                && ring.members().stream()
                        .flatMap(member -> observation.pod(member.getName()).stream())
                        .anyMatch(observation::isWarmingUp);
        List<Member> missing = ring.members().stream()
                .filter(member -> isMissing(observation, member))
                .toList();
        return new Health(
                missing,
                !missing.isEmpty() && missing.stream().allMatch(member -> ClusterStart.isStarting(observation, member)),
                under,
                OutageReport.of(observation, ring, outages)
                        .or(() -> hasEndpoints || awaitsWarmUp ? Optional.empty() : Optional.of(NO_ENDPOINTS))
                        .map(outage -> ClusterStart.explaining(outage, observation, ring)
                                .orElse(outage)),
                MemberProblem.summary(states),
                awaitsWarmUp,
                leader);
    }

    private static boolean usesRaft(ReplicaStates states) {
        Ring ring = states.ring();
        return ring.table().getMode() == Mode.SINGLE_LEADER
                || "strong".equals(ring.defaults().getConsistency())
                || ring.members().stream()
                        .flatMap(member -> states.health(member).stream())
                        .anyMatch(PartitionHealth::usesRaft);
    }

    private static Optional<Member> leader(Observation observation, Ring ring) {
        return ring.table().getMode() != Mode.SINGLE_LEADER
                ? Optional.empty()
                : ring.members().stream()
                        .filter(observation::isServing)
                        .filter(member -> observation
                                .report(member)
                                .filter(NodeReport::leader)
                                .isPresent())
                        .findFirst();
    }

    static boolean isMissing(Observation observation, Member member) {
        return !observation.isServing(member) && !(isJoining(member) && isReachable(observation, member));
    }

    /** A joining member receives its first ring one reconciliation after the ring is written. */
    private static boolean isJoining(Member member) {
        return member.getState() == MemberState.JOINING;
    }

    private static boolean isReachable(Observation observation, Member member) {
        return observation.report(member).isPresent();
    }

    String missingNames() {
        return String.join(", ", missing.stream().map(Member::getName).toList());
    }
}
