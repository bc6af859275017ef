package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.Topology;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.resources.ContainerResources;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.resources.ZoneAffinity;
import io.kvcluster.operator.volumes.Pvcs;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Computes the pod settings of one StatefulSet. A setting from an earlier release is kept if changing it could prevent
 * pods from restarting, because their volume is in another zone, their files belong to another user, or their
 * Kubernetes node has too little capacity.
 */
final class StatefulSetSettings {
    private StatefulSetSettings() {}

    static PodSettings of(
            Observation observation, PodSettings podDefaults, String zone, String set, Optional<StatefulSet> existing) {
        List<PodView> pods = observation.pods().values().stream()
                .filter(pod -> Names.isPodOf(pod.name(), set))
                .toList();
        boolean keepsUser =
                existing.map(each -> each.getSpec().getTemplate().getSpec().getSecurityContext())
                                .filter(security -> security.getRunAsUser() != null)
                                .isPresent()
                        && pods.stream().anyMatch(pod -> pod.isReady() || observation.isWarmingUp(pod));
        return podDefaults
                .withArchives(new Archives(observation).mounted())
                .withSecurity(observation.security())
                .withEarlierRequests(hasEarlierRequests(observation))
                .withUserIds(observation.environment().assignsUserIds() && !keepsUser)
                .withPartitions(observation
                        .ring()
                        .map(Ring::partitions)
                        .orElse(observation.spec().partitions()))
                .withZonePinning(zone.isEmpty()
                        || isPinnedToZone(observation, zone, existing)
                        || canPinToZone(observation, zone, pods, existing));
    }

    /** Decides for the whole cluster. A PVC that never held the cluster's data says nothing about its age. */
    private static boolean hasEarlierRequests(Observation observation) {
        return ContainerResources.hasEarlierDefaults(Stream.concat(
                        observation.statefulSets().stream()
                                .flatMap(set -> set.getSpec().getVolumeClaimTemplates().stream()),
                        observation.claims().stream().filter(claim -> Pvcs.clusterId(claim) != null))
                .toList());
    }

    private static boolean isPinnedToZone(Observation observation, String zone, Optional<StatefulSet> existing) {
        Topology topology = observation.spec().topology();
        return topology != null
                && existing.filter(set -> ZoneAffinity.isPinned(
                                set.getSpec().getTemplate().getSpec(), topology.key(), zone))
                        .isPresent();
    }

    /** Returns whether every pod's volume is in this zone. An unknown zone is accepted only for a new StatefulSet. */
    private static boolean canPinToZone(
            Observation observation, String zone, List<PodView> pods, Optional<StatefulSet> existing) {
        return pods.stream()
                .filter(pod -> !observation.isPvcTerminating(pod.name()))
                .allMatch(pod -> observation
                        .environment()
                        .zone(pod.name())
                        .map(zone::equals)
                        .orElse(existing.isEmpty()));
    }
}
