package io.kvcluster.operator.status;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.ReplicaStates;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The reasons why a member that the operator reaches does not serve fully, in order of precedence. */
enum MemberProblem {
    NOT_SERVING("NotServing", "not serving", "check /health/ready and the log of the pod"),
    CLOCK_SKEW("ClockSkew", "the clock differs by more than 2s from the majority", "fix time synchronization"),
    DISCONNECTED(
            "MembersDisconnected",
            "some other members are unreachable",
            "check network policies and connectivity between the pods on the peer port"),
    DISK_FULL(
            "DiskFull",
            "the disk is full and stores no new values",
            "delete keys, or increase spec.storage.size if the StorageClass allows expansion. Receipts of idempotency keys (kvstore_receipt_bytes) are freed only after spec.idempotencyPeriod"),
    SUSPECT(
            "ReplicasSuspect",
            "replicas may lack data",
            "keep all members running until the replicas have been restored"),
    LEADER_UNKNOWN(
            "LeaderUnreachable",
            "some Raft groups have no reachable leader",
            "check the node's log and its connections to the other members");

    private final String reason;
    private final String cause;
    final String remedy;

    MemberProblem(String reason, String cause, String remedy) {
        this.reason = reason;
        this.cause = cause;
        this.remedy = remedy;
    }

    String reason() {
        return reason;
    }

    /** Empty for a healthy member, and for one that the operator does not reach. */
    static Optional<MemberProblem> of(ReplicaStates states, Member member) {
        return states.observation()
                .report(member)
                .flatMap(report -> Stream.of(values())
                        .filter(problem -> problem.affects(states, member, report))
                        .findFirst());
    }

    /** The first problem that any member has, for the Degraded condition. */
    static Optional<Problem> summary(ReplicaStates states) {
        return states.ring().members().stream()
                .flatMap(member -> of(states, member).stream())
                .sorted()
                .findFirst()
                .map(problem -> problem.describe(states));
    }

    private Problem describe(ReplicaStates states) {
        Problem general = Problem.of(reason, members(states) + ": " + cause, remedy);
        return this == DISCONNECTED ? connecting(states).orElse(general) : general;
    }

    /** Returns a start as the cause, if each missing connection involves a member that has just started. */
    private static Optional<Problem> connecting(ReplicaStates states) {
        Map<Boolean, List<Member>> connecting = states.ring().members().stream()
                .filter(member -> isEstablished(states.observation(), member))
                .collect(Collectors.partitioningBy(member -> ClusterStart.isConnecting(states.observation(), member)));
        List<Member> others = connecting.getOrDefault(false, List.of());
        if (others.stream().anyMatch(one -> others.stream().anyMatch(other -> !states.areConnected(one, other)))) {
            return Optional.empty();
        }
        String names = connecting.getOrDefault(true, List.of()).stream()
                .map(Member::getName)
                .sorted()
                .collect(Collectors.joining(", "));
        return Optional.of(
                new Problem(ClusterStart.REASON, "starting: " + names + "; the members are connecting to each other"));
    }

    private String members(ReplicaStates states) {
        return states.ring().members().stream()
                .filter(member -> of(states, member).orElse(null) == this)
                .map(Member::getName)
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private boolean affects(ReplicaStates states, Member member, NodeReport report) {
        return switch (this) {
            case NOT_SERVING -> Health.isMissing(states.observation(), member);
            case CLOCK_SKEW -> report.clockSkewed();
            case DISCONNECTED ->
                isEstablished(states.observation(), member)
                        && states.ring().members().stream()
                                .anyMatch(other -> isEstablished(states.observation(), other)
                                        && !states.areConnected(member, other));
            case DISK_FULL -> report.diskFull();
            case SUSPECT ->
                report.health()
                        .map(health -> isReplicaOfAny(states, member, health.suspect())
                                || isReplicaOfAny(states, member, health.incomplete()))
                        .orElse(report.suspectPartitions() > 0);
            case LEADER_UNKNOWN ->
                report.health()
                        .filter(health -> isReplicaOfAny(states, member, health.leaderless()))
                        .isPresent();
        };
    }

    /** A joining member is still opening its connections. */
    private static boolean isEstablished(Observation observation, Member member) {
        return member.getState() != MemberState.JOINING && observation.isServing(member);
    }

    /** A replica that a move is still copying is expected to lack data. */
    private static boolean isReplicaOfAny(ReplicaStates states, Member member, Set<Integer> partitions) {
        return partitions.stream()
                .anyMatch(partition -> partition < states.ring().partitions()
                        && states.ring().isReplica(partition, member.getStoreId()));
    }
}
