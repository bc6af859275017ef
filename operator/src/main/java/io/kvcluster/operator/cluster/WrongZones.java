package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.Topology;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.ZoneAffinity;
import io.kvcluster.operator.volumes.Pvcs;
import java.util.List;
import java.util.TreeMap;

/**
 * Warns about pods that run in a different zone than the ring records. The cluster then tolerates a zone failure less
 * well than the ring implies.
 */
final class WrongZones {
    private WrongZones() {}

    static void plan(Observation observation, List<Wait> waits) {
        Topology topology = observation.spec().topology();
        if (topology == null) {
            return;
        }
        new TreeMap<>(observation.pods())
                .forEach((name, pod) -> observation
                        .environment()
                        .zone(name)
                        .filter(zone -> !pod.isTerminating() && !pod.zone().isEmpty() && !zone.equals(pod.zone()))
                        .ifPresent(zone ->
                                waits.add(wrongZoneWarning(observation.key().namespace(), pod, zone))));
        observation.statefulSets().stream()
                .filter(set -> mayRunOutsideZone(observation, topology.key(), set))
                .forEach(set -> waits.add(unknownZoneWarning(set)));
    }

    /**
     * Returns whether the StatefulSet, created by an earlier release, allows pods outside its zone while some pod's
     * actual zone is unknown.
     */
    private static boolean mayRunOutsideZone(Observation observation, String key, StatefulSet set) {
        String zone = set.getMetadata().getLabels().getOrDefault(Labels.ZONE, "");
        return !zone.isEmpty()
                && !ZoneAffinity.isPinned(set.getSpec().getTemplate().getSpec(), key, zone)
                && observation.pods().keySet().stream()
                        .anyMatch(pod -> Names.isPodOf(pod, set.getMetadata().getName())
                                && observation.environment().zone(pod).isEmpty());
    }

    private static Wait unknownZoneWarning(StatefulSet set) {
        String name = set.getMetadata().getName();
        return new Wait(
                Check.ZONE_UNKNOWN,
                "StatefulSet/" + name,
                "the node affinity in spec.podTemplate allows pods of StatefulSet/" + name
                        + " to run outside their zone, and the operator lacks permission to read their actual zone",
                "if all pods are in the correct zone, run kubectl delete statefulset " + name + " -n "
                        + set.getMetadata().getNamespace()
                        + " --cascade=orphan; the pods keep running, and the operator recreates it with the zone in every affinity term");
    }

    private static Wait wrongZoneWarning(String namespace, PodView pod, String zone) {
        return new Wait(
                Check.WRONG_ZONE,
                "Pod/" + pod.name(),
                pod.name() + " runs in zone " + zone + ", but the ring places its replicas in zone " + pod.zone()
                        + ": an outage of " + zone + " may take down more replicas than the placement allows",
                "its volume is also in the wrong zone, so replace the volume "
                        + Pvcs.volumeReplacementSteps(namespace, pod.name()));
    }
}
