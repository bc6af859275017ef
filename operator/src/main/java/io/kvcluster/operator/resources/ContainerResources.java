package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Resources;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Resource requests of the storage container. Pods without requests are evicted first, so there are defaults. A default
 * is omitted if the user sets a request or a limit for that resource; Kubernetes uses a lone limit as the request.
 */
public final class ContainerResources {
    public static final String DEFAULT_MEMORY_REQUEST = "512Mi";

    private static final Map<String, Quantity> DEFAULT =
            Map.of("cpu", new Quantity("100m"), "memory", new Quantity(DEFAULT_MEMORY_REQUEST));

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
    static void applyDefaults(Container container) {
        ResourceRequirements needs =
                Optional.ofNullable(container.getResources()).orElseGet(ResourceRequirements::new);
        Map<String, Quantity> limits = Optional.ofNullable(needs.getLimits()).orElse(Map.of());
        Map<String, Quantity> requests =
                new LinkedHashMap<>(Optional.ofNullable(needs.getRequests()).orElse(Map.of()));
        for (String resource : new String[] {"cpu", "memory"}) {
            if (!limits.containsKey(resource)) {
                requests.putIfAbsent(resource, DEFAULT.get(resource));
            }
        }
        needs.setRequests(requests);
        container.setResources(needs);
    }
}
