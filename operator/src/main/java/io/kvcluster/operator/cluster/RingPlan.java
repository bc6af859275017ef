package io.kvcluster.operator.cluster;

import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.moves.LedByOne;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.moves.ReplacedStores;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.nodeadmin.Publication;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.RingRecord;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.volumes.Claims;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.EpochRule;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange.NewMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans ring creation, restoration and distribution. The first ring is written when every pod has reported its store.
 * If the ConfigMap loses the ring, it is restored from the members. The current ring is pushed to every member that
 * lacks it.
 *
 * <p>Invariant: no new ring history starts while any PVC or member carries the cluster ID of an existing one.
 */
final class RingPlan {
    private final Observation world;
    private final List<Step> steps;
    private final List<Wait> waits;
    private MoveProgress progress = new MoveProgress.Unknown();

    private RingPlan(Observation world, List<Step> steps, List<Wait> waits) {
        this.world = world;
        this.steps = steps;
        this.waits = waits;
    }

    static MoveProgress plan(Observation world, List<Step> steps, List<Wait> waits) {
        RingPlan plan = new RingPlan(world, steps, waits);
        plan.plan();
        return plan.progress;
    }

    private void plan() {
        Set<String> histories = histories();
        if (histories.size() > 1) {
            hold(
                    Check.CONFLICTING_HISTORIES,
                    "KvCluster/" + world.key().name(),
                    "the PVCs and members carry different cluster IDs: " + String.join(", ", histories),
                    "decide which cluster ID is correct, and remove the PVCs of the other clusters");
            return;
        }
        switch (world.record()) {
            case RingRecord.Written(Ring ring) -> written(ring);
            case RingRecord.Unreadable(String why) -> lost(histories, Optional.of(why));
            case RingRecord.None() -> lost(histories, Optional.empty());
        }
    }

    private Set<String> histories() {
        Set<String> ids = new TreeSet<>();
        world.claims().forEach(claim -> {
            String id = Claims.clusterId(claim);
            if (id != null) {
                ids.add(id);
            }
        });
        reports().forEach(report -> ids.add(report.clusterId()));
        world.ring().ifPresent(ring -> ids.add(ring.clusterId()));
        ids.remove("");
        return ids;
    }

    private void written(Ring ring) {
        if (world.memberRing().isPresent()) {
            restore(world.memberRing().get(), Optional.of(ring));
            return;
        }
        for (NodeReport report : reports()) {
            if (report.ringEpoch() == ring.epoch() && !report.ringHash().equals(ring.hash())) {
                hold(
                        Check.RING_FORK,
                        "Pod/" + report.name(),
                        report.name() + " has a different ring for epoch " + ring.epoch() + " than the ConfigMap",
                        "two operators may have written rings; stop one, and determine which ring the majority of members has");
                return;
            }
            if (report.ringEpoch() > ring.epoch()) {
                hold(
                        Check.RING_NOT_FETCHED,
                        "Pod/" + report.name(),
                        report.name() + " has ring epoch " + report.ringEpoch() + ", but the ConfigMap has epoch "
                                + ring.epoch() + " and the operator could not fetch the newer ring yet",
                        "make sure that the operator can reach the pod");
                return;
            }
        }
        boolean given = !push(ring);
        progress = NextRing.plan(world, ring, given, steps, waits);
    }

    private void lost(Set<String> histories, Optional<String> unreadable) {
        if (world.memberRing().isPresent()) {
            restore(world.memberRing().get(), Optional.empty());
        } else if (!histories.isEmpty()) {
            hold(
                    Check.RING_OF_EARLIER_CLUSTER,
                    "KvCluster/" + world.key().name(),
                    "the volumes belong to cluster ID " + String.join(", ", histories)
                            + ", but no member has reported that cluster's ring yet; the operator never creates a new ring over existing data",
                    "wait for the pods on those volumes to start; if they do not, check status.blockedBy and kubectl describe pod");
        } else if (unreadable.isPresent()) {
            hold(
                    Check.RING_UNREADABLE,
                    "ConfigMap/" + Names.ringConfigMap(world.key().name()),
                    "the ConfigMap holds no valid ring (" + unreadable.get() + ") and no member has one",
                    "restore the ConfigMap; or, if the cluster never had data, remove its key " + Names.RING_KEY);
        } else {
            first();
        }
    }

    /**
     * Restores the ring only if a majority of its members has reported, because a minority may have missed newer rings.
     */
    private void restore(Ring found, Optional<Ring> known) {
        if (known.isPresent() && !(EpochRule.judge(known.get(), found) instanceof EpochRule.Accept)) {
            hold(
                    Check.RING_FORK,
                    "KvCluster/" + world.key().name(),
                    "a member has ring epoch " + found.epoch() + ", which is not a successor of the ConfigMap's epoch "
                            + known.get().epoch() + ": " + EpochRule.judge(known.get(), found),
                    "two operators may have written rings; stop one, and determine which ring the majority of members has");
            return;
        }
        // A store that is known to be lost never reports and cannot bring back a newer ring.
        List<Member> remaining = found.members().stream()
                .filter(member -> !member.getDiskGone() && !ReplacedStores.isReplaceable(world, member))
                .toList();
        long told = remaining.stream()
                .filter(member -> world.report(member)
                        .filter(report -> report.clusterId().equals(found.clusterId()))
                        .isPresent())
                .count();
        if (2 * told <= remaining.size()) {
            hold(
                    Check.WAITING_FOR_MAJORITY,
                    "KvCluster/" + world.key().name(),
                    told + " of the " + remaining.size()
                            + " last known members have reported their ring; restoring it requires a majority",
                    "start a majority of the members");
            return;
        }
        steps.add(new Step.RestoreRing(found));
    }

    private void first() {
        ClusterKey key = world.key();
        List<NewMember> members = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        Map<String, String> podByStore = new HashMap<>();
        for (String name : world.shape().pods()) {
            Optional<PodView> pod = world.pod(name);
            Optional<NodeReport> report =
                    pod.flatMap(PodView::report).filter(told -> told.waitsForRing() && told.hasStore());
            if (report.isEmpty()) {
                missing.add(name);
                continue;
            }
            String twin = podByStore.put(report.get().storeId(), name);
            if (twin != null) {
                hold(
                        Check.DUPLICATE_STORE,
                        "Pod/" + name,
                        name + " and " + twin + " have the same store "
                                + report.get().storeId() + ": one volume is a copy of the other",
                        "identify the cloned volume and delete its PVC and pod; this deletes the data on that volume");
                return;
            }
            members.add(new NewMember(
                    name,
                    report.get().storeId(),
                    report.get().incarnation(),
                    Names.address(key, name),
                    pod.get().zone()));
        }
        if (!missing.isEmpty()) {
            hold(
                    Check.WAITING_FOR_MEMBERS,
                    "KvCluster/" + key.name(),
                    missing.size() + " of " + world.shape().pods().size() + " pods have not reported their store yet: "
                            + shortened(missing),
                    "wait for the pods to start; if they do not, check kubectl describe pod");
            return;
        }
        KvClusterSpec spec = world.spec();
        steps.add(new Step.WriteFirstRing(
                members,
                spec.replicationFactor(),
                spec.readQuorum(),
                spec.writeQuorum(),
                spec.partitions(),
                NextRing.firstDefaults(spec),
                spec.ledByOne() && world.pods().values().stream().allMatch(LedByOne::isKnown)));
    }

    /**
     * Pushes the ring to reachable members that lack it or some of its addresses, and returns whether there are any.
     * Members that gain partitions receive it first, because writes wait for them as soon as any other member has the
     * ring.
     */
    private boolean push(Ring ring) {
        Map<String, String> hints = new HashMap<>();
        for (Member member : ring.members()) {
            if (!world.hasLostStore(member)) {
                world.pod(member.getName())
                        .filter(pod -> !pod.isLeaving())
                        .flatMap(PodView::address)
                        .ifPresent(address -> hints.put(member.getStoreId(), address));
            }
        }
        Publication publication = new Publication(ring, hints);
        List<NodeTarget> first = new ArrayList<>();
        List<NodeTarget> then = new ArrayList<>();
        for (Member member : ring.members()) {
            Optional<PodView> pod = world.pod(member.getName());
            if (!ring.isExcluded(member.getStoreId())
                    && world.report(member).filter(NodeReport::takesRings).isPresent()
                    && !pod.flatMap(PodView::state)
                            .flatMap(WatchState::acknowledged)
                            .map(known -> known.covers(publication))
                            .orElse(false)) {
                pod.flatMap(PodView::target).ifPresent((gains(ring, member) ? first : then)::add);
            }
        }
        for (List<NodeTarget> targets : List.of(first, then, uninformed(ring))) {
            if (!targets.isEmpty()) {
                steps.add(new Step.PushRing(publication, targets));
            }
        }
        return !first.isEmpty() || !then.isEmpty();
    }

    /**
     * Returns pods with excluded stores that have not seen the latest forced recovery. They stop serving when they
     * receive the ring. No step waits for them.
     */
    private List<NodeTarget> uninformed(Ring ring) {
        return world.pods().values().stream()
                .filter(pod -> pod.ringEpoch() < ring.recoveryEpoch()
                        && pod.report()
                                .filter(report -> report.isServing() && ring.isExcluded(report.storeId()))
                                .isPresent())
                .sorted(Comparator.comparing(PodView::name))
                .flatMap(pod -> pod.target().stream())
                .toList();
    }

    private static boolean gains(Ring ring, Member member) {
        return ring.partitionsOf(member.getStoreId()).stream()
                .anyMatch(partition -> ring.joins(partition, member.getStoreId()));
    }

    private Set<NodeReport> reports() {
        Set<NodeReport> reports = new HashSet<>();
        world.pods().values().forEach(pod -> pod.report().ifPresent(reports::add));
        return reports;
    }

    private void hold(Check check, String object, String why, String remedy) {
        waits.add(new Wait(check, object, why, remedy));
    }

    private static String shortened(List<String> names) {
        return names.size() <= 5
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, 5)) + " and " + (names.size() - 5) + " more";
    }
}
