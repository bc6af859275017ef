package io.kvcluster.operator.status;

import io.kvcluster.operator.moves.RecoveryRequest;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Startup;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.status.Outage.Cause;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the outages of a cluster's partitions for the Available condition: the most serious cause and its remedy. */
final class OutageReport {
    private static final int LISTED_PARTITIONS = 5;

    private final Ring ring;
    private final Cause cause;
    private final List<Outage> outages;
    private final String members;
    private final String recover;
    private final boolean suggestsRecovery;

    private OutageReport(Observation observation, Ring ring, Cause cause, List<Outage> all) {
        this.ring = ring;
        this.cause = cause;
        this.outages = all.stream().filter(outage -> outage.cause() == cause).toList();
        this.members = outages.stream()
                .flatMap(outage -> outage.members().stream())
                .map(Member::getName)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        this.recover = RecoveryRequest.otherCopies(observation) + "run kubectl kv recover "
                + observation.key().name() + " -n " + observation.key().namespace();
        this.suggestsRecovery =
                ring.members().stream().anyMatch(observation::hasLostStore) || hasOutlastedGrace(observation);
    }

    private static boolean hasOutlastedGrace(Observation observation) {
        return Stream.ofNullable(observation.cluster().getStatus())
                .flatMap(status -> status.conditions().stream())
                .filter(old -> "Available".equals(old.getType())
                        && !Conditions.isTrue(old)
                        && !"Stopped".equals(old.getReason()))
                .anyMatch(old -> !Instant.parse(old.getLastTransitionTime())
                        .plus(Startup.SYMPTOM_GRACE)
                        .isAfter(observation.now()));
    }

    /** Empty if there are no outages. */
    static Optional<Problem> of(Observation observation, Ring ring, List<Outage> outages) {
        return outages.stream()
                .map(Outage::cause)
                .min(Comparator.naturalOrder())
                .map(cause -> {
                    OutageReport report = new OutageReport(observation, ring, cause, outages);
                    return Problem.of(
                            cause.reason(),
                            report.partitions() + " " + report.explanation() + otherCauses(cause, outages),
                            report.remedy());
                });
    }

    private static String otherCauses(Cause main, List<Outage> outages) {
        List<Cause> others = outages.stream()
                .map(Outage::cause)
                .filter(cause -> cause != main)
                .sorted()
                .toList();
        return others.isEmpty()
                ? ""
                : ". Other unavailable partitions: " + others.size() + " ("
                        + others.stream().map(Cause::reason).distinct().collect(Collectors.joining(", ")) + ")";
    }

    private String partitions() {
        String count = outages.size() + " of " + ring.partitions() + " partitions";
        if (outages.size() == ring.partitions()) {
            return count;
        }
        return outages.stream()
                .limit(LISTED_PARTITIONS)
                .map(outage -> String.valueOf(outage.partition()))
                .collect(Collectors.joining(", ", count + " (", outages.size() > LISTED_PARTITIONS ? ", ...)" : ")"));
    }

    private String explanation() {
        return switch (cause) {
            case VOLUMES_LOST ->
                "lost too many volumes to be rebuilt automatically, and acknowledged writes may be lost"
                        + listed("lost volumes");
            case RAFT_DATA_LOST ->
                "cannot elect a Raft leader because too many replicas lost data, and acknowledged writes may be lost"
                        + listed("incomplete replicas");
            case TOO_FEW_VOTERS -> "have no leader and too few live replicas to elect one" + listed("not serving");
            case TOO_FEW_REPLICAS -> "have too few live replicas for their quorums" + listed("not serving");
            case REBUILDING ->
                (ring.members().stream().anyMatch(member -> ring.isExcluded(member.getStoreId()))
                                ? "are being rebuilt after the forced recovery at ring epoch " + ring.recoveryEpoch()
                                : "are being rebuilt from their surviving replicas")
                        + listed("waiting for");
            case LEVEL_ALL -> "cannot serve the default level All, which needs every replica" + listed("not serving");
            case CLOCK_SKEW ->
                "refuse requests because clocks differ by more than 2s from the majority" + listed("affected members");
            case DISCONNECTED ->
                "have no quorum of replicas that can reach each other" + listed("disconnected members");
            case SUSPECT ->
                "cannot serve reads because too many replicas may lack records" + listed("suspect replicas");
            case NO_ELECTION ->
                "have no Raft leader, so strong, conditional and single-leader requests fail"
                        + listed("down, disconnected or under repair");
            case DISK_FULL ->
                "refuse puts because too many disks are full, while reads and deletes work" + listed("full disks");
            case STALLED -> "have a Raft leader that cannot commit writes" + listed("leaders");
        };
    }

    private String remedy() {
        String ifLost = suggestsRecovery ? ". If their volumes are permanently lost, " + recover : "";
        return switch (cause) {
            case VOLUMES_LOST ->
                "reattach the original volumes if they still exist. Otherwise " + recover
                        + " to review the possible loss, and repeat it with --confirm";
            case RAFT_DATA_LOST -> recover + " to review the possible loss, and repeat it with --confirm";
            case TOO_FEW_VOTERS -> "bring these members back" + ifLost + (suggestsRecovery ? singleLoss() : "");
            case TOO_FEW_REPLICAS -> "bring these members back" + ifLost;
            case REBUILDING ->
                (members.isEmpty()
                                ? "wait for the rebuild to finish"
                                : "make sure that these members run and reach each other")
                        + "; status.operation and status.blockedBy show the progress";
            case LEVEL_ALL -> "bring these members back, or set spec.defaultConsistency to Quorum";
            case CLOCK_SKEW -> "fix time synchronization on the Kubernetes nodes of these members";
            case DISCONNECTED -> "check network policies and connectivity between the pods on the peer port";
            case SUSPECT ->
                "keep all replicas running until anti-entropy repair has restored them"
                        + (suggestsRecovery
                                ? ". If a member is permanently lost and repair cannot finish, " + recover
                                : "");
            case NO_ELECTION ->
                members.isEmpty()
                        ? "wait for the election. If it does not finish, check the nodes' logs and disk latency, and raise spec.electionTimeoutMillis"
                        : "keep these members running and connected until a leader is elected" + ifLost;
            case DISK_FULL -> MemberProblem.DISK_FULL.remedy;
            case STALLED -> "check the disk latency, free space and network of the leaders and their followers";
        };
    }

    /** With a write quorum below a majority, even one missing member prevents an election. */
    private String singleLoss() {
        int partition = outages.getFirst().partition();
        return ring.write(partition) >= ring.majority(partition)
                ? ""
                : ". With quorums.write " + ring.write(partition)
                        + ", only the missing members may hold the latest writes; to replace a single member, annotate the KvCluster with "
                        + Labels.REPLACE_STORE + "=<its storeId>";
    }

    private String listed(String label) {
        return members.isEmpty() ? "" : "; " + label + ": " + members;
    }
}
