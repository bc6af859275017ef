package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.ReclaimPolicy;
import io.kvcluster.crd.RingStatus;
import io.kvcluster.operator.observation.ResourceReader;
import io.kvcluster.operator.observation.SpecRules;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.Owner;
import io.kvcluster.operator.volumes.Reclaim;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Deletes a cluster. StatefulSets are deleted first so that no new pods start; then {@code storage.reclaim} is applied
 * to the PVCs. Kubernetes garbage-collects the other objects.
 *
 * <p>Deletion never contacts a storage node and waits only a bounded time for pods, so a dead Kubernetes node cannot
 * block it.
 */
final class Deletion {
    /** Maximum wait for a terminating pod. A pod that remains longer is on an unresponsive Kubernetes node. */
    private static final Duration POD_TERMINATION_TIMEOUT = Duration.ofSeconds(60);

    /** The finalizer set by --cascade=orphan, which keeps all objects, including pods and volumes. */
    private static final String ORPHAN = "orphan";

    private static final int FORBIDDEN = 403;

    private final KubernetesClient client;
    private final StepRunner runner;
    private final InstantSource clock;

    Deletion(KubernetesClient client, StepRunner runner, InstantSource clock) {
        this.client = client;
        this.runner = runner;
        this.clock = clock;
    }

    /** Advances the deletion and returns whether it is complete. Idempotent; call it until it returns true. */
    boolean proceed(KvCluster cluster) {
        if (cluster.getMetadata().getFinalizers().contains(ORPHAN)) {
            return true;
        }
        try {
            return deleteObjects(cluster);
        } catch (KubernetesClientException e) {
            // Deleting a namespace removes the operator's permissions in it, but also all the cluster's objects.
            if (e.getCode() == FORBIDDEN
                    && isNamespaceTerminating(cluster.getMetadata().getNamespace())) {
                return true;
            }
            throw e;
        }
    }

    private boolean isNamespaceTerminating(String name) {
        Namespace namespace = client.namespaces().withName(name).get();
        return namespace == null || namespace.getMetadata().getDeletionTimestamp() != null;
    }

    private boolean deleteObjects(KvCluster cluster) {
        ClusterKey key = ClusterKey.of(cluster);
        ResourceReader live = ResourceReader.live(client, key);
        Map<Boolean, List<StatefulSet>> byOwner = live.all(StatefulSet.class).stream()
                .collect(Collectors.partitioningBy(set -> Owner.isOurs(cluster, set)));
        List<StatefulSet> sets = byOwner.getOrDefault(true, List.of());
        List<StatefulSet> others = byOwner.getOrDefault(false, List.of());
        for (StatefulSet set : sets) {
            if (set.getMetadata().getDeletionTimestamp() == null) {
                client.resource(set)
                        .withPropagationPolicy(DeletionPropagation.BACKGROUND)
                        .delete();
            }
        }
        if (!sets.isEmpty()) {
            return false;
        }
        reclaim(
                cluster,
                key,
                live.all(PersistentVolumeClaim.class).stream()
                        .filter(claim -> !belongsToAny(others, Names::claim, claim))
                        .toList());
        List<Pod> pods = live.all(Pod.class).stream()
                .filter(pod -> !belongsToAny(others, UnaryOperator.identity(), pod))
                .toList();
        pods.stream().filter(Deletion::isOrphaned).forEach(pod -> runner.delete(key, pod));
        return pods.stream().allMatch(this::hasTerminationTimedOut);
    }

    /**
     * Returns whether the pod or PVC belongs to one of these StatefulSets, which have another owner and must be left
     * intact.
     */
    private static boolean belongsToAny(List<StatefulSet> sets, UnaryOperator<String> prefix, HasMetadata object) {
        return sets.stream()
                .anyMatch(set -> Names.isPodOf(
                        object.getMetadata().getName(),
                        prefix.apply(set.getMetadata().getName())));
    }

    /**
     * Returns whether the pod has no owner and so will not be garbage-collected. This happens if the cluster is deleted
     * while its StatefulSet is being recreated.
     */
    private static boolean isOrphaned(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() == null
                && pod.getMetadata().getOwnerReferences().isEmpty()
                && Labels.NODE.equals(pod.getMetadata().getLabels().get(Labels.COMPONENT));
    }

    private void reclaim(KvCluster cluster, ClusterKey key, List<PersistentVolumeClaim> claims) {
        KvClusterStatus status = cluster.getStatus();
        RingStatus ring = status == null ? null : status.ring();
        String timestamp = Reclaim.quarantineTime(clock.instant());
        for (Reclaim.Action action : Reclaim.actions(
                policy(cluster), claims, Optional.ofNullable(ring).map(RingStatus::clusterId), timestamp)) {
            switch (action) {
                case Reclaim.Delete(String claim) ->
                    client.resources(PersistentVolumeClaim.class)
                            .inNamespace(key.namespace())
                            .withName(claim)
                            .delete();
                case Reclaim.Label(String claim, String label, String value) -> runner.label(key, claim, label, value);
            }
        }
    }

    /** Falls back to Retain if no spec is readable. */
    private static ReclaimPolicy policy(KvCluster cluster) {
        return Optional.ofNullable(cluster.getSpec())
                .or(() -> SpecRules.effectiveSpec(cluster).spec())
                .map(KvClusterSpec::storage)
                .map(storage -> storage.reclaim())
                .orElse(ReclaimPolicy.RETAIN);
    }

    private boolean hasTerminationTimedOut(Pod pod) {
        String deleted = pod.getMetadata().getDeletionTimestamp();
        return deleted != null
                && Instant.parse(deleted).plus(POD_TERMINATION_TIMEOUT).isBefore(clock.instant());
    }
}
