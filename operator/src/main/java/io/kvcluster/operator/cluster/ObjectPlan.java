package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Mode;
import io.kvcluster.operator.moves.PodRemoval;
import io.kvcluster.operator.moves.RingMoves;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Shape;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ClientService;
import io.kvcluster.operator.resources.Difference;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.NodeDisruptionBudget;
import io.kvcluster.operator.resources.NodeNetworkPolicy;
import io.kvcluster.operator.resources.NodeServiceAccount;
import io.kvcluster.operator.resources.NodeStatefulSet;
import io.kvcluster.operator.resources.NodesService;
import io.kvcluster.operator.resources.Owner;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.resources.RingConfigMap;
import io.kvcluster.operator.volumes.Claims;
import io.kvcluster.ring.Ring;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Plans the cluster's Kubernetes objects: creates missing objects and reapplies those that differ. */
final class ObjectPlan {
    private ObjectPlan() {}

    /** @param pods false to skip the StatefulSets, so that no pods start */
    static void plan(Observation world, PodSettings podDefaults, boolean pods, List<Step> steps, List<Wait> waits) {
        KvCluster cluster = world.cluster();
        for (HasMetadata desired : List.of(
                NodeServiceAccount.desired(cluster),
                NodesService.desired(cluster),
                ClientService.desired(cluster),
                budget(world),
                NodeNetworkPolicy.desired(cluster, podDefaults.operators()))) {
            put(cluster, find(world.plain(), desired), Difference.sealed(desired), 0, steps, waits);
        }
        // Once created, the leader Service outlives a change of mode, because clients use its address.
        HasMetadata leader = Difference.sealed(ClientService.leader(cluster));
        Optional<HasMetadata> existingLeader = find(world.plain(), leader);
        if (world.spec().mode() == Mode.SINGLE_LEADER || existingLeader.isPresent()) {
            put(cluster, existingLeader, leader, 0, steps, waits);
        }
        if (world.ringMap().isEmpty()) {
            steps.add(new Step.CreateRingMap(RingConfigMap.skeleton(cluster)));
        }
        if (pods) {
            Map<String, Integer> zones = new LinkedHashMap<>(world.shape().podsByZone());
            world.statefulSets().forEach(set -> zones.putIfAbsent(zone(set), 0));
            zones.forEach((zone, count) -> {
                if (world.spec().stopped()) {
                    stop(world, zone, podDefaults, steps, waits);
                } else {
                    statefulSet(world, zone, count, podDefaults, steps, waits);
                }
            });
        }
    }

    /**
     * Scales a StatefulSet to zero. No member leaves the ring, so no drain is needed. A missing StatefulSet is created
     * when the cluster resumes.
     */
    private static void stop(
            Observation world, String zone, PodSettings podDefaults, List<Step> steps, List<Wait> waits) {
        Optional<StatefulSet> existing =
                existing(world, zone).filter(set -> set.getMetadata().getDeletionTimestamp() == null);
        if (existing.isEmpty()) {
            return;
        }
        int now = existing.get().getSpec().getReplicas();
        StatefulSet none = sealed(world, zone, 0, podDefaults, existing);
        if (now > 0 && Owner.isOurs(world.cluster(), existing.get())) {
            steps.add(new Step.StopPods(none, now));
        } else {
            put(world.cluster(), existing, none, 0, steps, waits);
        }
    }

    private static Optional<StatefulSet> existing(Observation world, String zone) {
        String name = Names.statefulSet(world.key().name(), zone);
        return world.statefulSets().stream()
                .filter(set -> set.getMetadata().getName().equals(name))
                .findFirst();
    }

    /**
     * Returns the zone of an existing StatefulSet. The spec may no longer list it if none of its pods became a member.
     */
    private static String zone(StatefulSet set) {
        return Optional.ofNullable(set.getMetadata().getLabels())
                .map(labels -> labels.get(Labels.ZONE))
                .orElse("");
    }

    /**
     * Derives the budget from the ring's least fault-tolerant partition, so that a spec change does not relax it before
     * the ring has changed. Uses the spec before the first ring.
     */
    private static HasMetadata budget(Observation world) {
        KvClusterSpec spec = world.spec();
        // During a scale-down, the pods that still hold data outnumber those of the spec.
        int pods = Math.max(
                world.shape().pods().size(),
                world.statefulSets().stream()
                        .mapToInt(set -> set.getSpec().getReplicas())
                        .sum());
        if (!Claims.deleted(world).isEmpty()) {
            return NodeDisruptionBudget.desired(world.cluster(), pods, 0); // an eviction could destroy a replica
        }
        int spare = world.ring()
                .map(ObjectPlan::spare)
                .orElseGet(() ->
                        NodeDisruptionBudget.spare(spec.replicationFactor(), spec.readQuorum(), spec.writeQuorum()));
        return NodeDisruptionBudget.desired(world.cluster(), pods, spare);
    }

    private static int spare(Ring ring) {
        int least = Integer.MAX_VALUE;
        for (int p = 0; p < ring.partitions(); p++) {
            least = Math.min(least, NodeDisruptionBudget.spare(ring.replicas(p).size(), ring.read(p), ring.write(p)));
            least = Math.min(
                    least, NodeDisruptionBudget.spare(ring.target(p).size(), ring.targetRead(p), ring.targetWrite(p)));
        }
        return least;
    }

    /**
     * Plans one StatefulSet. Scaling it down is a separate step that requires drained stores and runs only after all
     * other changes are applied.
     */
    private static void statefulSet(
            Observation world, String zone, int count, PodSettings podDefaults, List<Step> steps, List<Wait> waits) {
        String name = Names.statefulSet(world.key().name(), zone);
        Optional<StatefulSet> existing = existing(world, zone);
        if (existing.filter(set -> set.getMetadata().getDeletionTimestamp() != null)
                .isPresent()) {
            return; // recreated after the deletion completes
        }
        // Pods outlive an orphan-deleted StatefulSet. Recreating it with fewer replicas would delete them.
        int now = existing.map(set -> set.getSpec().getReplicas()).orElseGet(() -> there(world, name));
        int most = startable(world, name, now, count, waits);
        if (existing.isEmpty() && most == 0) {
            return;
        }
        boolean asWanted =
                put(world.cluster(), existing, sealed(world, zone, most, podDefaults, existing), now, steps, waits);
        if (existing.isEmpty() || !asWanted) {
            return;
        }
        if (now > count) {
            shrink(world, zone, count, podDefaults, existing.get(), steps, waits);
        } else if (now == count) {
            Claims.outgrown(world, existing.get())
                    .ifPresent(size -> steps.add(new Step.RecreateStatefulSet(
                            name,
                            existing.get().getMetadata().getUid(),
                            existing.get().getMetadata().getResourceVersion(),
                            size.from(),
                            size.to())));
        }
    }

    private static int there(Observation world, String set) {
        return world.pods().values().stream()
                .filter(pod -> !pod.isLeaving() && Names.isPodOf(pod.name(), set))
                .mapToInt(pod -> Shape.ordinal(pod.name()) + 1)
                .max()
                .orElse(0);
    }

    /** Returns the replica count, capped at the first new pod whose PVC is quarantined. */
    private static int startable(Observation world, String set, int now, int count, List<Wait> waits) {
        for (int ordinal = now; ordinal < count; ordinal++) {
            Optional<Wait> setAside = Claims.setAside(world, Names.pod(set, ordinal));
            if (setAside.isPresent()) {
                waits.add(setAside.get());
                return ordinal;
            }
        }
        return Math.max(now, count);
    }

    private static void shrink(
            Observation world,
            String zone,
            int count,
            PodSettings podDefaults,
            StatefulSet set,
            List<Step> steps,
            List<Wait> waits) {
        int now = set.getSpec().getReplicas();
        switch (PodRemoval.of(world, set.getMetadata().getName(), now, count)) {
            case PodRemoval.Held(Wait reason) -> waits.add(reason);
            case PodRemoval.FirstMark(List<RingMoves.Mark> marks) ->
                marks.forEach(mark -> steps.add(new Step.MarkDrained(mark.claim(), mark.uid(), mark.storeId())));
            case PodRemoval.Allowed() ->
                steps.add(new Step.ShrinkStatefulSet(
                        sealed(world, zone, count, podDefaults, Optional.of(set)), now, count));
        }
    }

    /**
     * Returns the desired StatefulSet with the observed resourceVersion as a precondition. A replica count based on a
     * stale version could delete pods.
     */
    private static StatefulSet sealed(
            Observation world, String zone, int count, PodSettings podDefaults, Optional<StatefulSet> existing) {
        PodSettings settings = StatefulSetSettings.of(
                world, podDefaults, zone, Names.statefulSet(world.key().name(), zone), existing);
        StatefulSet desired = NodeStatefulSet.desired(world.cluster(), world.spec(), zone, count, settings);
        // The PVC template is immutable, so exclude it from the hash. PVCs are resized individually.
        List<PersistentVolumeClaim> claims = existing.orElse(desired).getSpec().getVolumeClaimTemplates();
        desired.getSpec().setVolumeClaimTemplates(List.of());
        StatefulSet sealed = Difference.sealed(desired);
        sealed.getSpec().setVolumeClaimTemplates(claims);
        existing.map(set -> set.getMetadata().getResourceVersion()).ifPresent(sealed.getMetadata()::setResourceVersion);
        return sealed;
    }

    /**
     * Returns whether the object already matches. Otherwise plans to create or update it, or adds a wait if it has
     * another owner.
     */
    private static boolean put(
            KvCluster cluster,
            Optional<? extends HasMetadata> existing,
            HasMetadata sealed,
            int running,
            List<Step> steps,
            List<Wait> waits) {
        if (existing.isEmpty()) {
            steps.add(new Step.Create(sealed, running));
            return false;
        }
        if (!Owner.isOurs(cluster, existing.get())) {
            waits.add(NameTaken.by(cluster, existing.get()));
            return false;
        }
        Optional<String> difference = Difference.of(sealed, existing.get());
        difference.ifPresent(path -> {
            sealed.getMetadata().setUid(existing.get().getMetadata().getUid());
            steps.add(new Step.Apply(sealed, path));
        });
        return difference.isEmpty();
    }

    private static Optional<HasMetadata> find(List<HasMetadata> existing, HasMetadata wanted) {
        return existing.stream()
                .filter(each -> each.getKind().equals(wanted.getKind())
                        && each.getMetadata()
                                .getName()
                                .equals(wanted.getMetadata().getName()))
                .findFirst();
    }
}
