package io.kvcluster.operator.moves;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.change.MemberReports;
import io.kvcluster.ring.change.StoreReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Converts node reports into input for the ring state machine. A store without a report is omitted, which means
 * unknown. An unreachable store keeps its last report, marked as not live, because adopting a ring and completing a
 * copy are irreversible. Only heartbeats determine liveness.
 */
final class StoreReports {
    /** A node that is not serving has not verified its partitions, so it counts as having one suspect partition. */
    private static final int ASSUMED_SUSPECT_PARTITIONS = 1;

    private StoreReports() {}

    static MemberReports of(Observation observation) {
        List<StoreReport> reports = new ArrayList<>();
        new TreeMap<>(observation.pods())
                .values()
                .forEach(pod -> last(pod).ifPresent(report -> reports.add(storeReport(pod, report))));
        Set<String> warmingUp = observation.pods().values().stream()
                .flatMap(pod -> last(pod).stream())
                .filter(NodeReport::warmingUp)
                .map(NodeReport::storeId)
                .collect(Collectors.toSet());
        return new MemberReports(reports, warmingUp, disconnectedStores(observation));
    }

    private static Set<String> disconnectedStores(Observation observation) {
        Map<Member, NodeReport> live = new HashMap<>();
        observation.ring().stream()
                .flatMap(ring -> ring.members().stream())
                .forEach(member -> observation.report(member).ifPresent(report -> live.put(member, report)));
        Set<String> disconnected = new HashSet<>();
        live.forEach((member, report) -> {
            long connected = live.entrySet().stream()
                    .filter(other -> !other.getKey().equals(member))
                    .filter(other ->
                            report.canReach(other.getKey()) && other.getValue().canReach(member))
                    .count();
            if (live.size() > 1 && 2 * connected <= live.size() - 1) {
                disconnected.add(member.getStoreId());
            }
        });
        return disconnected;
    }

    /** Returns a wait if two pods have the same store ID. Their reports are ambiguous, so no decision may use them. */
    static Optional<Wait> duplicateStores(Observation observation) {
        Map<String, String> podByStore = new HashMap<>();
        for (Map.Entry<String, PodView> pod : new TreeMap<>(observation.pods()).entrySet()) {
            Optional<String> store = last(pod.getValue()).map(NodeReport::storeId);
            String twin = store.map(id -> podByStore.put(id, pod.getKey())).orElse(null);
            if (twin != null) {
                return Optional.of(new Wait(
                        Check.DUPLICATE_STORE,
                        "Pod/" + pod.getKey(),
                        pod.getKey() + " and " + twin + " have the same store " + store.orElse("")
                                + ": one volume is a copy of the other",
                        "identify the cloned volume and delete its PVC and pod; this deletes the data on that volume"));
            }
        }
        return Optional.empty();
    }

    /** Returns the last report, even if the node is now unreachable. Empty for a terminating pod. */
    static Optional<NodeReport> last(PodView pod) {
        return pod.isTerminating()
                ? Optional.empty()
                : pod.state().flatMap(WatchState::report).filter(NodeReport::hasStore);
    }

    private static StoreReport storeReport(PodView pod, NodeReport report) {
        return new StoreReport(
                report.storeId(),
                report.incarnation(),
                pod.isUp(),
                Math.max(report.ringEpoch(), pod.ringEpoch()),
                report.isServing() ? report.suspectPartitions() : ASSUMED_SUSPECT_PARTITIONS,
                report.load().diskFreeBytes(),
                report.load().logBytes(),
                report.moves().copies(),
                report.moves().groups());
    }
}
