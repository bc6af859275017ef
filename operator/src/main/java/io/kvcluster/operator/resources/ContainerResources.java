package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Resources;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Resource requests of the storage container. Pods without requests are evicted first, so there are defaults. A default
 * is omitted if the user sets a request or a limit for that resource; Kubernetes uses a lone limit as the request.
 */
public final class ContainerResources {
    /**
     * Marks the PVCs, and the PVC templates, of a cluster that was created with the current defaults. A PVC template is
     * immutable, and PVCs outlive their StatefulSet.
     */
    private static final String MARK = "kvcluster.io/default-requests";

    /**
     * Without a limit, the node sizes itself for 1 GiB. The CPU request lets four pods and the operator fit beside the
     * system pods of a test cluster with two CPUs.
     */
    private static final Map<String, String> DEFAULT = Map.of("cpu", "250m", "memory", "1Gi");

    /** Existing clusters keep these, because a pod with larger requests might not fit where its volume is. */
    private static final Map<String, String> EARLIER_DEFAULT = Map.of("cpu", "100m", "memory", "512Mi");

    private ContainerResources() {}

    /** Returns spec.resources, before the pod template overlay is applied. */
    static ResourceRequirements of(KvClusterSpec spec) {
        Resources requested = Optional.ofNullable(spec.resources()).orElseGet(() -> new Resources(Map.of(), Map.of()));
        return new ResourceRequirementsBuilder()
                .withRequests(requested.requests())
                .withLimits(requested.limits())
                .build();
    }

    /** Adds default requests for resources that neither the spec nor the overlay sets. Call it after the overlay. */
    static void applyDefaults(Container container, PodSettings settings) {
        ResourceRequirements needs =
                Optional.ofNullable(container.getResources()).orElseGet(ResourceRequirements::new);
        Map<String, Quantity> limits = Optional.ofNullable(needs.getLimits()).orElse(Map.of());
        Map<String, Quantity> requests =
                new LinkedHashMap<>(Optional.ofNullable(needs.getRequests()).orElse(Map.of()));
        Map<String, String> defaults = settings.earlierRequests() ? EARLIER_DEFAULT : DEFAULT;
        for (String resource : new String[] {"cpu", "memory"}) {
            if (!limits.containsKey(resource)) {
                requests.putIfAbsent(resource, new Quantity(defaults.get(resource)));
            }
        }
        needs.setRequests(requests);
        container.setResources(needs);
    }

    /** Returns the annotations with which a PVC template records the cluster's defaults. */
    static Map<String, String> mark(PodSettings settings) {
        return settings.earlierRequests()
                ? Map.of()
                : Map.of(MARK, "cpu=" + DEFAULT.get("cpu") + ",memory=" + DEFAULT.get("memory"));
    }

    /** Returns whether a cluster with these PVCs and PVC templates was created with the earlier defaults. */
    public static boolean hasEarlierDefaults(List<PersistentVolumeClaim> claims) {
        return !claims.isEmpty()
                && claims.stream()
                        .map(claim -> claim.getMetadata().getAnnotations())
                        .noneMatch(annotations -> annotations != null && annotations.containsKey(MARK));
    }
}
