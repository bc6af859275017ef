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
import io.kvcluster.ring.change.DrainProof;
import io.kvcluster.ring.change.Leavers;
import io.kvcluster.ring.change.MovePlan;
import io.kvcluster.ring.change.Reports;
import io.kvcluster.ring.change.RingChange.NewMember;
import io.kvcluster.ring.change.Wanted;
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
record DesiredMembers(Wanted wanted, List<Wait> waits) {
    DesiredMembers {
        waits = List.copyOf(waits);
    }

    /** Returns whether the ring matches the spec, with no moves in progress and no member to replace. */
    static boolean isFulfilled(Observation world, Ring ring) {
        return ring.members().size() == world.shape().members()
                && isAsAsked(ring, world.spec())
                && ReplacedStores.isNobody(world, ring);
    }

    /**
     * Returns whether the ring should stay unchanged, for example because the spec adds members but no pod can join
     * yet.
     */
    boolean asksNothingOf(Ring ring, KvClusterSpec spec) {
        return wanted.join().isEmpty()
                && wanted.leave().isEmpty()
                && wanted.replace().isEmpty()
                && isAsAsked(ring, spec);
    }

    private static boolean isAsAsked(Ring ring, KvClusterSpec spec) {
        return ring.members().stream().allMatch(member -> member.getState() == MemberState.NORMAL)
                && ring.table().getPartitionsList().stream().allMatch(partition -> isAsAsked(partition, spec));
    }

    private static boolean isAsAsked(Partition partition, KvClusterSpec spec) {
        return !partition.hasMove()
                && partition.getReplicasCount() == spec.replicationFactor()
                && partition.getRead() == spec.readQuorum()
                && partition.getWrite() == spec.writeQuorum()
                && partition.getSingleLeader() == spec.ledByOne();
    }

    static DesiredMembers of(Observation world, Ring ring, Reports reports) {
        List<Wait> waits = new ArrayList<>();
        Set<String> leave = Leavers.choose(ring, world.shape().members());
        Map<String, Boolean> gone = ReplacedStores.of(world, ring, waits);
        KvClusterSpec spec = world.spec();
        Wanted wanted = Wanted.of(spec.replicationFactor(), spec.readQuorum(), spec.writeQuorum())
                .ledByOne(LedByOne.isWanted(world, ring, waits))
                .leaving(leave)
                .replacing(gone);
        List<NewMember> joiners = joiners(world, ring, leave, waits);
        return new DesiredMembers(
                wanted.joining(withRoom(world, ring, wanted.joining(joiners), reports, waits)), waits);
    }

    private static List<NewMember> joiners(Observation world, Ring ring, Set<String> leave, List<Wait> waits) {
        long places = world.shape().members()
                - ring.members().stream()
                        .filter(member ->
                                member.getState() != MemberState.REPLACED && !leave.contains(member.getStoreId()))
                        .count();
        List<NewMember> joiners = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (String name : world.shape().pods()) {
            if (isMember(ring, name) || joiners.size() + missing.size() >= places) {
                continue;
            }
            Optional<Wait> obstacle = obstacle(world, ring, name);
            Optional<PodView> pod = world.pod(name).filter(each -> each.report().isPresent());
            if (obstacle.isPresent() || pod.isEmpty()) {
                missing.add(name);
                obstacle.ifPresent(waits::add);
            } else {
                joiners.add(joiner(world, pod.get()));
            }
        }
        List<String> silent = missing.stream()
                .filter(name -> waits.stream().noneMatch(wait -> wait.object().equals("Pod/" + name)))
                .toList();
        if (!silent.isEmpty()) {
            waits.add(new Wait(
                    Check.WAITING_FOR_MEMBERS,
                    "KvCluster/" + world.key().name(),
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

    private static NewMember joiner(Observation world, PodView pod) {
        NodeReport told = pod.report().orElseThrow();
        return new NewMember(
                pod.name(), told.storeId(), told.incarnation(), Names.address(world.key(), pod.name()), pod.zone());
    }

    /** Returns the reason why a reporting pod cannot join. Empty if it can join or has not reported. */
    private static Optional<Wait> obstacle(Observation world, Ring ring, String name) {
        Optional<NodeReport> report = world.pod(name).flatMap(PodView::report);
        if (report.isEmpty()) {
            return Optional.empty();
        }
        NodeReport told = report.get();
        if (!told.hasStore() || !told.takesRings()) {
            return Optional.of(held(
                    Check.WAITING_FOR_MEMBERS,
                    name,
                    "it has not opened its store yet",
                    "wait for the pod to start; if it does not, check its log"));
        }
        if (ring.isExcluded(told.storeId())) {
            return Optional.of(excluded(world, name, told.storeId()));
        }
        if (ring.member(told.storeId()).isPresent()) {
            return Optional.of(held(
                    Check.DUPLICATE_STORE,
                    name,
                    "it has store " + told.storeId()
                            + ", which is already in the ring; one volume is a copy of the other",
                    "identify the cloned volume and delete its PVC and pod; this deletes the data on that volume"));
        }
        if (!told.moves().follows()) {
            return Optional.of(RingMoves.doesNotFollow(name));
        }
        return told.clusterId().isEmpty() ? Optional.empty() : returning(ring, name, told);
    }

    static Wait excluded(Observation world, String pod, String storeId) {
        String namespace = " -n " + world.key().namespace();
        return new Wait(
                Check.EXCLUDED_STORE,
                "Pod/" + pod,
                pod + " has store " + storeId + ", which a forced recovery excluded. It serves nothing and cannot join",
                "delete its volume and the pod, which discards that store's data: kubectl delete pvc "
                        + Names.claim(pod) + namespace + " --wait=false && kubectl delete pod " + pod + namespace);
    }

    /** A former member's store can rejoin as a new member only if it holds no data. */
    private static Optional<Wait> returning(Ring ring, String name, NodeReport told) {
        if (!told.clusterId().equals(ring.clusterId())) {
            return Optional.of(held(
                    Check.STORE_OF_OTHER_CLUSTER,
                    name,
                    "its store belongs to cluster " + told.clusterId() + ", but the ring belongs to cluster "
                            + ring.clusterId(),
                    "if the other cluster's data is not needed, delete the PVC and the pod; this deletes that data"));
        }
        Optional<DrainProof> drain = told.moves().drain();
        if (drain.isEmpty()) {
            return Optional.of(held(
                    Check.STORE_NOT_EMPTY,
                    name,
                    "its store is a former member and has not reported whether it is drained",
                    "wait for the node to load its index"));
        }
        return drain.get().heldRecords() == 0 && drain.get().hints() == 0
                ? Optional.empty()
                : Optional.of(
                        held(
                                Check.STORE_NOT_EMPTY,
                                name,
                                "its store is a former member and still holds "
                                        + drain.get().heldRecords() + " records and "
                                        + drain.get().hints() + " hints",
                                "wait for the store to drain; deleting its PVC and pod would lose any data that exists only there"));
    }

    private static Wait held(Check check, String pod, String why, String remedy) {
        return new Wait(check, "Pod/" + pod, pod + " cannot join: " + why, remedy);
    }

    /** Returns the joining pods that have enough free disk space for their share of the data. */
    private static List<NewMember> withRoom(
            Observation world, Ring ring, Wanted wanted, Reports reports, List<Wait> waits) {
        if (wanted.join().isEmpty() || !(MovePlan.of(ring, wanted, reports) instanceof MovePlan.Result.Possible plan)) {
            return wanted.join();
        }
        List<NewMember> fitting = new ArrayList<>();
        for (NewMember joiner : wanted.join()) {
            long bytes = plan.plan().bytesFor(joiner.name());
            long free = world.pod(joiner.name())
                    .flatMap(PodView::report)
                    .map(told -> told.load().diskFreeBytes())
                    .orElse(0L);
            if (bytes > free) {
                waits.add(held(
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
