package io.kvcluster.operator.cluster;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.observation.Check;
import io.kvcluster.operator.observation.ResourceReader;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.PodPrivileges;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Rejects a spec.podTemplate that requests privileged settings, unless the chart allows them.
 *
 * <p>Privileges that the cluster's pods already have stay allowed. They are read from the Pods and StatefulSets,
 * because permission to edit a KvCluster does not imply permission to edit those.
 */
final class Privileges {
    private static final String SETTING = "podTemplates.privileged=true in the operator's Helm chart";

    private final boolean allowed;

    Privileges(boolean allowed) {
        this.allowed = allowed;
    }

    /** Returns one validation error for each privilege that is not allowed. */
    List<String> violations(KvClusterSpec spec, ResourceReader resources) {
        if (allowed) {
            return List.of();
        }
        Set<String> requested = PodPrivileges.of(spec);
        if (requested.isEmpty()) {
            return List.of();
        }
        Set<String> had = new HashSet<>();
        resources
                .all(StatefulSet.class)
                .forEach(set ->
                        had.addAll(PodPrivileges.of(set.getSpec().getTemplate().getSpec())));
        resources.all(Pod.class).stream()
                .flatMap(pod -> Optional.ofNullable(pod.getSpec()).stream())
                .forEach(pod -> had.addAll(PodPrivileges.of(pod)));
        return requested.stream()
                .filter(privilege -> !had.contains(privilege))
                .map(privilege ->
                        "spec.podTemplate.spec." + privilege + " is a privileged setting, which requires " + SETTING)
                .toList();
    }

    /** Warns about existing privileges that would be rejected in a new cluster. */
    Optional<Wait> retainedWarning(KvClusterSpec spec) {
        Set<String> has = allowed ? Set.of() : PodPrivileges.of(spec);
        return has.isEmpty()
                ? Optional.empty()
                : Optional.of(new Wait(
                        Check.PRIVILEGED_PODS,
                        "spec.podTemplate",
                        "the pods of this cluster keep privileged settings that are not allowed for new clusters: "
                                + String.join(", ", has),
                        "remove them from spec.podTemplate, or set " + SETTING));
    }
}
