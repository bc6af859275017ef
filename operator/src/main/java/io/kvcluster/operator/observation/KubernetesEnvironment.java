package io.kvcluster.operator.observation;

import java.util.Map;
import java.util.Optional;

/**
 * Facts about Kubernetes objects that the KvCluster does not own. Facts that the operator may not read are absent.
 *
 * @param assignsUserIds whether the namespace assigns user IDs to pods, as on OpenShift
 * @param zones the zone of each pod's Kubernetes node, by pod name
 * @param podCreationErrors pod creation errors, by StatefulSet name
 * @param archiveClaims the existing PVCs of the archives in use, by name
 */
public record KubernetesEnvironment(
        boolean assignsUserIds,
        Map<String, String> zones,
        Map<String, String> podCreationErrors,
        Map<String, ArchiveClaim> archiveClaims) {
    public KubernetesEnvironment {
        zones = Map.copyOf(zones);
        podCreationErrors = Map.copyOf(podCreationErrors);
        archiveClaims = Map.copyOf(archiveClaims);
    }

    /** Returns the zone in which the pod actually runs, which may differ from its assigned zone. */
    public Optional<String> zone(String pod) {
        return Optional.ofNullable(zones.get(pod));
    }
}
