package io.kvcluster.operator.status;

import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.Set;

/**
 * Detects the startup phase in which the members of a new cluster adopt the first ring, connect and elect leaders. It
 * needs no remedy.
 */
final class FirstStart {
    static final Problem STARTING =
            new Problem("Starting", "the members are adopting the first ring and connecting to each other");

    private static final Set<String> REASONS_BEFORE = Set.of("NoRing", STARTING.reason(), StatusCalculator.WARMING_UP);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(15);

    private FirstStart() {}

    /** Whether the cluster has never been available, all members are reachable, and they are still making progress. */
    static boolean isInProgress(Observation observation, Ring ring) {
        KvClusterStatus before = observation.cluster().getStatus();
        return ring.epoch() == 1
                && before != null
                && before.conditions().stream()
                        .anyMatch(condition -> "Available".equals(condition.getType())
                                && REASONS_BEFORE.contains(condition.getReason()))
                && ring.members().stream()
                        .allMatch(member -> observation.report(member).isPresent())
                && ring.members().stream().anyMatch(member -> changedRecently(observation, member));
    }

    private static boolean changedRecently(Observation observation, Member member) {
        return observation
                .pod(member.getName())
                .flatMap(PodView::state)
                .filter(state -> state.steadySince().plus(PROGRESS_TIMEOUT).isAfter(observation.now()))
                .isPresent();
    }
}
