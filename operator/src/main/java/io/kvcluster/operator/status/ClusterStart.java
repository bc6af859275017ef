package io.kvcluster.operator.status;

import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Startup;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Detects that a cluster is unavailable only because its members start, connect and elect leaders. That needs no remedy. */
final class ClusterStart {
    static final String REASON = "Starting";

    private static final Set<String> REASONS_BEFORE = Set.of("NoRing", "Stopped", REASON, StatusCalculator.WARMING_UP);

    /** A start does not explain these. */
    private static final Set<String> FAULTS = Set.of("RecoveryRequired", "Rebuilding", "ClockSkew", "DiskFull");

    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(15);

    private ClusterStart() {}

    /** Returns the start as the cause of an outage, if every member is starting or reachable and they make progress. */
    static Optional<Problem> explaining(Problem outage, Observation observation, Ring ring) {
        List<Member> members =
                ring.members().stream().filter(member -> !member.getDiskGone()).toList();
        List<Member> starting = members.stream()
                .filter(member -> isStarting(observation, member))
                .toList();
        if (FAULTS.contains(outage.reason())
                || !members.stream()
                        .allMatch(member -> starting.contains(member)
                                || observation.report(member).isPresent())) {
            return Optional.empty();
        }
        if (!starting.isEmpty()) {
            return Optional.of(new Problem(
                    REASON,
                    "starting: "
                            + starting.stream().map(Member::getName).sorted().collect(Collectors.joining(", "))
                            + ". The cluster serves requests once enough members are up"));
        }
        return wasStarting(observation) && members.stream().anyMatch(member -> changedRecently(observation, member))
                ? Optional.of(
                        new Problem(REASON, "the members are starting: they connect to each other and elect leaders"))
                : Optional.empty();
    }

    static boolean isStarting(Observation observation, Member member) {
        return !observation.isServing(member)
                && !observation.hasLostStore(member)
                && Startup.isStarting(observation, member.getName());
    }

    /** Whether the member has just started, and may still be opening its connections. */
    static boolean isConnecting(Observation observation, Member member) {
        return Startup.hasStartedRecently(observation, member.getName()) && changedRecently(observation, member);
    }

    private static boolean wasStarting(Observation observation) {
        return Stream.ofNullable(observation.cluster().getStatus())
                .flatMap(before -> before.conditions().stream())
                .anyMatch(condition ->
                        "Available".equals(condition.getType()) && REASONS_BEFORE.contains(condition.getReason()));
    }

    private static boolean changedRecently(Observation observation, Member member) {
        return observation
                .pod(member.getName())
                .flatMap(PodView::state)
                .filter(state -> state.steadySince().plus(PROGRESS_TIMEOUT).isAfter(observation.now()))
                .isPresent();
    }
}
