package io.kvcluster.operator.console;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Combines the ring, the pods and the live node states of one cluster. */
final class NodeViews {
    private final Observation observation;
    private final Map<String, WatchState> states;
    private final Map<Integer, Integer> partitionCounts = new HashMap<>();
    private final Map<Integer, Integer> primaries = new HashMap<>();

    /** @param states node states by pod UID */
    NodeViews(Observation observation, Map<String, WatchState> states) {
        this.observation = observation;
        this.states = states;
        observation.ring().ifPresent(this::count);
    }

    private void count(Ring ring) {
        for (int p = 0; p < ring.partitions(); p++) {
            primaries.merge(ring.primary(p).getIndex(), 1, Integer::sum);
            ring.replicas(p).forEach(replica -> partitionCounts.merge(replica.getIndex(), 1, Integer::sum));
        }
    }

    /** Returns the members in ring order, followed by pods that are not members. */
    List<Responses.Node> all() {
        List<Member> members = observation.ring().map(Ring::members).orElse(List.of());
        List<Responses.Node> all = new ArrayList<>(forMembers(members));
        Set<String> known = new HashSet<>();
        members.forEach(member -> known.add(member.getName()));
        Set<String> pods = new HashSet<>(observation.pods().keySet());
        if (members.isEmpty()) {
            pods.addAll(observation.layout().pods());
        }
        pods.stream().filter(pod -> !known.contains(pod)).sorted().forEach(pod -> all.add(pending(pod)));
        return all;
    }

    List<Responses.Node> forMembers(List<Member> members) {
        return members.stream().map(this::member).toList();
    }

    private Responses.Node member(Member member) {
        Optional<PodView> pod = observation.pod(member.getName());
        Optional<WatchState> state = state(pod);
        boolean lost = state.filter(WatchState::isUp)
                .flatMap(WatchState::report)
                .filter(report -> report.hasOtherStoreThan(member))
                .isPresent();
        return node(
                member.getName(),
                member.getStoreId(),
                member.getZone(),
                lost ? "LOST_STORE" : member.getState().name(),
                lost ? "DOWN" : status(pod, state),
                pod,
                partitionCounts.getOrDefault(member.getIndex(), 0),
                primaries.getOrDefault(member.getIndex(), 0));
    }

    private Responses.Node pending(String name) {
        Optional<PodView> pod = observation.pod(name);
        Optional<WatchState> state = state(pod);
        String store =
                state.flatMap(WatchState::report).map(NodeReport::storeId).orElse("");
        String zone = pod.map(PodView::zone).orElse("");
        return node(name, store, zone, "PENDING", status(pod, state), pod, 0, 0);
    }

    private Responses.Node node(
            String name,
            String storeId,
            String zone,
            String ringState,
            String status,
            Optional<PodView> pod,
            int partitions,
            int primaryPartitions) {
        Optional<WatchState> state = state(pod);
        Optional<NodeReport> report = state.flatMap(WatchState::report);
        Optional<NodeReport.Load> load = report.map(NodeReport::load);
        return new Responses.Node(
                name,
                storeId,
                zone,
                pod.flatMap(PodView::address).orElse(""),
                ringState,
                status,
                state.map(known -> known.since().toString()).orElse(null),
                state.flatMap(WatchState::lastReportAt).map(Object::toString).orElse(null),
                partitions,
                primaryPartitions,
                report.map(NodeReport::ringEpoch).orElse(0L),
                report.map(nodeReport -> nodeReport.phase().name()).orElse(null),
                report.map(NodeReport::phaseMessage)
                        .filter(text -> !text.isEmpty())
                        .orElse(null),
                state.filter(WatchState::isUp)
                        .flatMap(WatchState::report)
                        .map(NodeReport::warmingUp)
                        .orElse(null),
                report.map(NodeReport::version).filter(text -> !text.isEmpty()).orElse(null),
                load.map(NodeReport.Load::keys).orElse(null),
                load.map(NodeReport.Load::diskFreeBytes).orElse(null),
                load.map(NodeReport.Load::diskTotalBytes).orElse(null),
                load.map(known -> known.ledGroups().size()).orElse(null),
                load.map(NodeViews::lag).orElse(null));
    }

    private static long lag(NodeReport.Load load) {
        return load.ledGroups().values().stream()
                .mapToLong(NodeReport.LeaderState::lag)
                .max()
                .orElse(0);
    }

    /** The leader of a partition's Raft group, and its term. */
    record Leader(String name, NodeReport.LeaderState group) {}

    /**
     * Returns the leader according to the members' reports. The highest term wins, because a deposed leader may still
     * report itself.
     */
    Optional<Leader> leader(int partition) {
        return observation.ring().map(Ring::members).orElse(List.of()).stream()
                .flatMap(member -> state(observation.pod(member.getName()))
                        .filter(WatchState::isUp)
                        .flatMap(WatchState::report)
                        .flatMap(report ->
                                Optional.ofNullable(report.load().ledGroups().get(partition)))
                        .map(led -> new Leader(member.getName(), led))
                        .stream())
                .max(Comparator.comparingLong((Leader leader) -> leader.group().ringEpoch())
                        .thenComparingLong(leader -> leader.group().election()));
    }

    private Optional<WatchState> state(Optional<PodView> pod) {
        return pod.filter(known -> !known.isTerminating())
                .flatMap(known -> Optional.ofNullable(states.get(known.uid())));
    }

    /** A pod that has an address but is not watched yet is UNKNOWN. */
    private static String status(Optional<PodView> pod, Optional<WatchState> state) {
        boolean undecided = pod.filter(
                        known -> !known.isTerminating() && known.address().isPresent())
                .isPresent();
        return state.map(known -> known.liveness().name()).orElse(undecided ? "UNKNOWN" : "DOWN");
    }
}
