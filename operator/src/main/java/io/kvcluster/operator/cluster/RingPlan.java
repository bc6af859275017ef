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
 * Plans the ring. It is made once, when every pod has reported its store; restored from the members when the ConfigMap lost it; and
 * given to every member that does not have it. No second ring history begins while any claim or member carries the id of the first.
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
                    "claims and members carry the ids of several clusters: " + String.join(", ", histories),
                    "decide which data is this cluster's; move the claims of the others away");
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
                        report.name() + " has another ring of epoch " + ring.epoch() + " than the ConfigMap",
                        "two operators wrote rings; find out which one the majority of members has");
                return;
            }
            if (report.ringEpoch() > ring.epoch()) {
                hold(
                        Check.RING_NOT_FETCHED,
                        "Pod/" + report.name(),
                        report.name() + " has the ring of epoch " + report.ringEpoch() + ", the ConfigMap that of "
                                + ring.epoch() + ", and the newer one could not be read from it yet",
                        "the pod answers");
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
                    "volumes carry cluster id " + String.join(", ", histories)
                            + ", but no member told that cluster's ring yet; a second history is never begun on them",
                    "the pods on those volumes start and report; blockedBy and the pods say what keeps them from it");
        } else if (unreadable.isPresent()) {
            hold(
                    Check.RING_UNREADABLE,
                    "ConfigMap/" + Names.ringConfigMap(world.key().name()),
                    "the ConfigMap holds no usable ring (" + unreadable.get() + ") and no member has one",
                    "restore the ConfigMap; or, if the cluster never had data, remove its key " + Names.RING_KEY);
        } else {
            first();
        }
    }

    /** Only with a majority of the last known members behind it: a minority may have missed newer rings. */
    private void restore(Ring found, Optional<Ring> known) {
        if (known.isPresent() && !(EpochRule.judge(known.get(), found) instanceof EpochRule.Accept)) {
            hold(
                    Check.RING_FORK,
                    "KvCluster/" + world.key().name(),
                    "a member has a ring of epoch " + found.epoch() + " that does not follow the ConfigMap's of epoch "
                            + known.get().epoch() + ": " + EpochRule.judge(known.get(), found),
                    "two operators wrote rings; find out which one the majority of members has");
            return;
        }
        // A store that is known to be gone never reports, and no newer ring can come back from it.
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
                    told + " of the " + remaining.size() + " last known members told their ring",
                    "more than half of them start and report");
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
                        "find out which of the two is the copy; delete its claim and pod, which deletes that volume's data");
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
                    "the pods start; kubectl describe pod says what they wait for");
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
     * Gives the ring to members that are up, have their store, and do not know this ring or some of its addresses yet. True when
     * there are any. Members that begin to hold partitions get it first: from the moment that another one has it, writes there wait for them.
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

    /** Pods with excluded stores that do not know of the last recovery. They stop serving when they get the ring; nothing waits for them. */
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
