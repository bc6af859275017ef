package io.kvcluster.operator.observation;

import java.util.Map;
import java.util.Optional;

/**
 * Facts about Kubernetes objects that the KvCluster does not own. Facts that the operator may not read are absent.
 *
 * @param givesUserIds whether the namespace assigns user IDs to pods, as on OpenShift
 * @param zones the zone of each pod's Kubernetes node, by pod name
 * @param refusals pod creation errors, by StatefulSet name
 */
public record Surroundings(boolean givesUserIds, Map<String, String> zones, Map<String, String> refusals) {
    public Surroundings {
        zones = Map.copyOf(zones);
        refusals = Map.copyOf(refusals);
    }

    /** Returns the zone in which the pod actually runs, which may differ from its assigned zone. */
    public Optional<String> zone(String pod) {
        return Optional.ofNullable(zones.get(pod));
    }
}
