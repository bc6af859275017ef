package io.kvcluster.operator.moves;

import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Topology;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DesiredRingState;
import io.kvcluster.ring.change.MemberReports;
import io.kvcluster.ring.change.MovePlan;
import io.kvcluster.ring.change.RingChange.NewMember;
import io.kvcluster.ring.change.ScaleDownSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Previews the moves that a spec would cause, using the same placement as a real rebalance. Pods that do not exist yet
 * count as members.
 */
public final class Forecast {
    public sealed interface Outcome {}

    /**
     * The change is possible.
     *
     * @param goal the goal as status.operation would show it
     * @param partitionsMoving number of partitions that are already moving
     * @param obstacles descriptions of known conditions that would block the change
     */
    public record Possible(
            String goal,
            MovePlan plan,
            List<String> joining,
            List<String> leaving,
            List<String> replaced,
            int partitionsMoving,
            List<String> obstacles)
            implements Outcome {
        public Possible {
            joining = List.copyOf(joining);
            leaving = List.copyOf(leaving);
            replaced = List.copyOf(replaced);
            obstacles = List.copyOf(obstacles);
        }
    }

    /** No placement satisfies the replication factor with these members and zones. */
    public record Impossible(String why) implements Outcome {}

    /** Prefix of the placeholder store ID of a pod that does not exist yet. It cannot collide with a real ID. */
    private static final String PLACEHOLDER_STORE_PREFIX = "not there yet: ";

    private Forecast() {}

    /** @param replaced members to treat as restarting with an empty disk */
    public static Outcome of(Observation now, Ring ring, KvClusterSpec spec, List<Member> replaced) {
        Observation then = now.withSpec(spec);
        DesiredRingState wanted = wanted(then, ring, spec, replaced);
        MemberReports reports = StoreReports.of(now);
        return switch (MovePlan.of(ring, wanted, reports)) {
            case MovePlan.Result.Impossible(String why) -> new Impossible(why);
            case MovePlan.Result.Possible(MovePlan plan) ->
                new Possible(
                        RemainingMoves.goal(then),
                        plan,
                        joining(ring, wanted),
                        leaving(ring, wanted),
                        replaced.stream().map(Member::getName).toList(),
                        ring.moving().size(),
                        obstacles(then, ring, plan, wanted));
        };
    }

    private static DesiredRingState wanted(Observation then, Ring ring, KvClusterSpec spec, List<Member> replaced) {
        Map<String, Boolean> gone = new TreeMap<>();
        ring.members().stream().filter(Member::getDiskGone).forEach(member -> gone.put(member.getStoreId(), true));
        replaced.forEach(member -> gone.put(member.getStoreId(), true));
        DesiredRingState wanted = DesiredRingState.of(spec.replicationFactor(), spec.readQuorum(), spec.writeQuorum())
                .withSingleLeader(spec.ledByOne())
                .leaving(ScaleDownSelector.choose(ring, then.layout().members()))
                .replacing(gone);
        return withFutureMembers(then, ring, wanted);
    }

    /** Adds the remaining pods that the spec requires as joining members with empty stores. */
    static DesiredRingState withFutureMembers(Observation observation, Ring ring, DesiredRingState wanted) {
        List<NewMember> joiners = new ArrayList<>(wanted.join());
        long places = observation.layout().members()
                - ring.members().stream()
                        .filter(member -> stays(member, wanted))
                        .count()
                - joiners.size();
        for (Map.Entry<String, String> pod : observation.layout().zoneByPod().entrySet()) {
            boolean known = joiners.stream().anyMatch(joiner -> joiner.name().equals(pod.getKey()))
                    || ring.members().stream()
                            .anyMatch(member -> member.getName().equals(pod.getKey()) && !isReplaced(member, wanted));
            if (!known && places > 0) {
                joiners.add(new NewMember(
                        pod.getKey(),
                        PLACEHOLDER_STORE_PREFIX + pod.getKey(),
                        1,
                        Names.address(observation.key(), pod.getKey()),
                        pod.getValue()));
                places--;
            }
        }
        return wanted.joining(joiners);
    }

    private static boolean isReplaced(Member member, DesiredRingState wanted) {
        return member.getState() == MemberState.REPLACED || wanted.replace().containsKey(member.getStoreId());
    }

    private static boolean stays(Member member, DesiredRingState wanted) {
        return !isReplaced(member, wanted) && !wanted.leave().contains(member.getStoreId());
    }

    /** Joining members that hold no partition yet are included. */
    static List<String> joining(Ring ring, DesiredRingState wanted) {
        List<String> names = new ArrayList<>(ring.members().stream()
                .filter(member -> member.getState() == MemberState.JOINING && stays(member, wanted))
                .map(Member::getName)
                .toList());
        wanted.join().stream()
                .filter(joiner -> ring.member(joiner.storeId()).isEmpty())
                .forEach(joiner -> names.add(joiner.name()));
        return List.copyOf(names);
    }

    static List<String> leaving(Ring ring, DesiredRingState wanted) {
        return ring.members().stream()
                .filter(member -> wanted.leave().contains(member.getStoreId()))
                .map(Member::getName)
                .toList();
    }

    /** Returns the lowest current replica count of any partition, excluding lost disks. */
    static int lowestCopies(Ring ring) {
        int lowest = Integer.MAX_VALUE;
        for (int p = 0; p < ring.partitions(); p++) {
            lowest = Math.min(lowest, (int) ring.replicas(p).stream()
                    .filter(member -> !member.getDiskGone())
                    .count());
        }
        return lowest;
    }

    /** Returns the known obstacles. The free space of a pod that does not exist yet cannot be checked. */
    private static List<String> obstacles(Observation then, Ring ring, MovePlan plan, DesiredRingState wanted) {
        List<String> obstacles = new ArrayList<>();
        Topology topology = then.spec().topology();
        List<String> zones = topology == null ? List.of("") : topology.zones();
        then.layout().podsByZone().keySet().stream()
                .filter(zone -> !zones.contains(zone))
                .forEach(zone -> obstacles.add("spec.topology.zones does not list " + zone
                        + ", which has members; the cluster cannot be scaled until it is listed"));
        for (Member member : ring.members()) {
            boolean serves = then.isServing(member);
            if (!serves && !isReplaced(member, wanted)) {
                obstacles.add(
                        member.getName()
                                + " is not serving: its data size is estimated from other members, and no member can leave until it recovers");
            }
        }
        plan.shares().forEach((name, share) -> {
            Optional<Long> free = then.pod(name)
                    .flatMap(PodView::report)
                    .map(NodeReport::load)
                    .map(NodeReport.Load::diskFreeBytes);
            free.filter(bytes -> bytes < share.bytes())
                    .ifPresent(bytes -> obstacles.add(name + " would receive about " + share.bytes()
                            + " bytes but has only " + bytes + " bytes free"));
        });
        return obstacles;
    }
}
