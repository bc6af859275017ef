package io.kvcluster.operator.moves;

import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.DesiredRingState;
import io.kvcluster.ring.change.DrainProof;
import io.kvcluster.ring.change.MemberReports;
import io.kvcluster.ring.change.MovePlan;
import io.kvcluster.ring.change.RingChange.NewMember;
import io.kvcluster.ring.change.ScaleDownSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The target members, replication factor and quorums according to the spec, and the waits that block them. A pod can
 * join when it is up, has an empty store and supports partition moves.
 *
 * @param wanted the target, without drain proofs
 */
record DesiredMembers(DesiredRingState wanted, List<Wait> waits) {
    DesiredMembers {
        waits = List.copyOf(waits);
    }

    /** Returns whether the ring matches the spec, with no moves in progress and no member to replace. */
    static boolean isFulfilled(Observation observation, Ring ring) {
        return ring.members().size() == observation.layout().members()
                && matchesSpec(ring, observation.spec())
                && ReplacedStores.hasNoReplacement(observation, ring);
    }

    /**
     * Returns whether the ring should stay unchanged, for example because the spec adds members but no pod can join
     * yet.
     */
    boolean requiresNoChange(Ring ring, KvClusterSpec spec) {
        return wanted.join().isEmpty()
                && wanted.leave().isEmpty()
                && wanted.replace().isEmpty()
                && matchesSpec(ring, spec);
    }

    /** <b>Must</b>: a restore runs leaderless, because a leader trusts its own replica, which the import may not have reached. */
    static boolean wantsSingleLeader(KvClusterSpec spec, Ring ring) {
        return spec.ledByOne() && !ring.isLoading();
    }

    private static boolean matchesSpec(Ring ring, KvClusterSpec spec) {
        return ring.members().stream().allMatch(member -> member.getState() == MemberState.NORMAL)
                && ring.table().getPartitionsList().stream()
                        .allMatch(partition -> matchesSpec(partition, spec)
                                && partition.getSingleLeader() == wantsSingleLeader(spec, ring));
    }

    private static boolean matchesSpec(Partition partition, KvClusterSpec spec) {
        return !partition.hasMove()
                && partition.getReplicasCount() == spec.replicationFactor()
                && partition.getRead() == spec.readQuorum()
                && partition.getWrite() == spec.writeQuorum();
    }

    static DesiredMembers of(Observation observation, Ring ring, MemberReports reports) {
        List<Wait> waits = new ArrayList<>();
        Set<String> leave = ScaleDownSelector.choose(ring, observation.layout().members());
        Map<String, Boolean> gone = ReplacedStores.of(observation, ring, waits);
        KvClusterSpec spec = observation.spec();
        DesiredRingState wanted = DesiredRingState.of(spec.replicationFactor(), spec.readQuorum(), spec.writeQuorum())
                .withSingleLeader(wantsSingleLeader(spec, ring))
                .leaving(leave)
                .replacing(gone);
        List<NewMember> joiners = joiners(observation, ring, leave, waits);
        return new DesiredMembers(
                wanted.joining(withEnoughSpace(observation, ring, wanted.joining(joiners), reports, waits)), waits);
    }

    private static List<NewMember> joiners(Observation observation, Ring ring, Set<String> leave, List<Wait> waits) {
        long places = observation.layout().members()
                - ring.members().stream()
                        .filter(member ->
                                member.getState() != MemberState.REPLACED && !leave.contains(member.getStoreId()))
                        .count();
        List<NewMember> joiners = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (String name : observation.layout().pods()) {
            if (isMember(ring, name) || joiners.size() + missing.size() >= places) {
                continue;
            }
            Optional<Wait> obstacle = obstacle(observation, ring, name);
            Optional<PodView> pod =
                    observation.pod(name).filter(each -> each.report().isPresent());
            if (obstacle.isPresent() || pod.isEmpty()) {
                missing.add(name);
                obstacle.ifPresent(waits::add);
            } else {
                joiners.add(joiner(observation, pod.get()));
            }
        }
        List<String> silent = missing.stream()
                .filter(name -> waits.stream().noneMatch(wait -> wait.object().equals("Pod/" + name)))
                .toList();
        if (!silent.isEmpty()) {
            waits.add(new Wait(
                    Check.WAITING_FOR_MEMBERS,
                    "KvCluster/" + observation.key().name(),
                    "these pods cannot join because they have not reported an open store yet: "
                            + String.join(", ", silent),
                    "wait for the pods to start; if they do not, check kubectl describe pod"));
        }
        return joiners;
    }

    private static boolean isMember(Ring ring, String name) {
        return ring.members().stream()
                .anyMatch(each -> each.getName().equals(name) && each.getState() != MemberState.REPLACED);
    }

    private static NewMember joiner(Observation observation, PodView pod) {
        NodeReport nodeReport = pod.report().orElseThrow();
        return new NewMember(
                pod.name(),
                nodeReport.storeId(),
                nodeReport.incarnation(),
                Names.address(observation.key(), pod.name()),
                pod.zone());
    }

    /** Returns the reason why a reporting pod cannot join. Empty if it can join or has not reported. */
    private static Optional<Wait> obstacle(Observation observation, Ring ring, String name) {
        Optional<NodeReport> report = observation.pod(name).flatMap(PodView::report);
        if (report.isEmpty()) {
            return Optional.empty();
        }
        NodeReport nodeReport = report.get();
        if (!nodeReport.hasStore() || !nodeReport.acceptsRings()) {
            return Optional.of(cannotJoin(
                    Check.WAITING_FOR_MEMBERS,
                    name,
                    "it has not opened its store yet",
                    "wait for the pod to start; if it does not, check its log"));
        }
        if (ring.isExcluded(nodeReport.storeId())) {
            return Optional.of(excluded(observation, name, nodeReport.storeId()));
        }
        if (ring.member(nodeReport.storeId()).isPresent()) {
            return Optional.of(cannotJoin(
                    Check.DUPLICATE_STORE,
                    name,
                    "it has store " + nodeReport.storeId()
                            + ", which is already in the ring; one volume is a copy of the other",
                    "identify the cloned volume and delete its PVC and pod; this deletes the data on that volume"));
        }
        if (!ring.level().admits(nodeReport.protocolMax())) {
            return Optional.of(cannotJoin(
                    Check.MEMBER_HELD,
                    name,
                    "its release is too old for the cluster",
                    "set spec.image to a current release"));
        }
        return nodeReport.clusterId().isEmpty() ? Optional.empty() : checkFormerMember(ring, name, nodeReport);
    }

    static Wait excluded(Observation observation, String pod, String storeId) {
        String namespace = " -n " + observation.key().namespace();
        return new Wait(
                Check.EXCLUDED_STORE,
                "Pod/" + pod,
                pod + " has store " + storeId + ", which a forced recovery excluded. It serves nothing and cannot join",
                "delete its volume and the pod, which discards that store's data: kubectl delete pvc "
                        + Names.claim(pod) + namespace + " --wait=false && kubectl delete pod " + pod + namespace);
    }

    /** A former member's store can rejoin as a new member only if it holds no data. */
    private static Optional<Wait> checkFormerMember(Ring ring, String name, NodeReport nodeReport) {
        if (!nodeReport.clusterId().equals(ring.clusterId())) {
            return Optional.of(cannotJoin(
                    Check.STORE_OF_OTHER_CLUSTER,
                    name,
                    "its store belongs to cluster " + nodeReport.clusterId() + ", but the ring belongs to cluster "
                            + ring.clusterId(),
                    "if the other cluster's data is not needed, delete the PVC and the pod; this deletes that data"));
        }
        Optional<DrainProof> drain = nodeReport.moves().drain();
        if (drain.isEmpty()) {
            return Optional.of(cannotJoin(
                    Check.STORE_NOT_EMPTY,
                    name,
                    "its store is a former member and has not reported whether it is drained",
                    "wait for the node to load its index"));
        }
        return drain.get().heldRecords() == 0 && drain.get().hints() == 0
                ? Optional.empty()
                : Optional.of(
                        cannotJoin(
                                Check.STORE_NOT_EMPTY,
                                name,
                                "its store is a former member and still holds "
                                        + drain.get().heldRecords() + " records and "
                                        + drain.get().hints() + " hints",
                                "wait for the store to drain; deleting its PVC and pod would lose any data that exists only there"));
    }

    private static Wait cannotJoin(Check check, String pod, String why, String remedy) {
        return new Wait(check, "Pod/" + pod, pod + " cannot join: " + why, remedy);
    }

    /** Returns the joining pods that have enough free disk space for their share of the data. */
    private static List<NewMember> withEnoughSpace(
            Observation observation, Ring ring, DesiredRingState wanted, MemberReports reports, List<Wait> waits) {
        if (wanted.join().isEmpty() || !(MovePlan.of(ring, wanted, reports) instanceof MovePlan.Result.Possible plan)) {
            return wanted.join();
        }
        List<NewMember> fitting = new ArrayList<>();
        for (NewMember joiner : wanted.join()) {
            long bytes = plan.plan().bytesReceivedBy(joiner.name());
            long free = observation
                    .pod(joiner.name())
                    .flatMap(PodView::report)
                    .map(nodeReport -> nodeReport.load().diskFreeBytes())
                    .orElse(0L);
            if (bytes > free) {
                waits.add(cannotJoin(
                        Check.NO_ROOM,
                        joiner.name(),
                        "it would receive about " + bytes + " bytes but has only " + free + " bytes free",
                        "increase spec.storage.size or spec.replicas, or revert spec.replicas to cancel the change"));
            } else {
                fitting.add(joiner);
            }
        }
        return fitting;
    }
}
