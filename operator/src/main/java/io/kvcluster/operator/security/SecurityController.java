package io.kvcluster.operator.security;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.operator.nodeadmin.NodeAdmin;
import io.kvcluster.operator.observation.ResourceReader;
import io.kvcluster.operator.resources.ClusterKey;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Maintains the certificates and security settings of all clusters. Calls for one cluster must not overlap. */
public final class SecurityController {
    record Dependencies(
            ObjectStore store,
            NodeAdmin nodes,
            Supplier<ServiceAccountKeys.Result> signingKeys,
            SecurityDefaults defaults,
            InstantSource clock,
            BooleanSupplier holdsLease) {}

    /** A cluster that is recreated with the same name must not inherit certificates or settings. */
    private record Entry(String uid, ClusterSecurity security) {}

    private final Dependencies dependencies;
    private final Map<ClusterKey, Entry> clusters = new ConcurrentHashMap<>();

    /** @param holdsLease checked before every write */
    public SecurityController(
            KubernetesClient client,
            NodeAdmin nodes,
            SecurityDefaults defaults,
            InstantSource clock,
            BooleanSupplier holdsLease) {
        this(new Dependencies(
                new ApiObjectStore(client),
                nodes,
                new ServiceAccountKeys(client, clock)::current,
                defaults,
                clock,
                holdsLease));
    }

    SecurityController(Dependencies dependencies) {
        this.dependencies = dependencies;
    }

    /**
     * Updates the cluster's Secrets and sets the routes to its pods. <b>Must</b> be called in every state of the cluster,
     * because an expired certificate would prevent its recovery. Errors of the API server are part of the result.
     *
     * @param spec the effective spec; empty to renew the certificates and change nothing else
     */
    public SecurityResult reconcile(KvCluster cluster, Optional<KvClusterSpec> spec, ResourceReader resources) {
        String uid = String.valueOf(cluster.getMetadata().getUid());
        return clusters.compute(
                        ClusterKey.of(cluster),
                        (_, known) -> known != null && known.uid().equals(uid)
                                ? known
                                : new Entry(uid, new ClusterSecurity(dependencies)))
                .security()
                .reconcile(cluster, spec, resources);
    }

    /** Returns a validation error for each omission in the spec that would leave data unprotected. */
    public List<String> violations(KvCluster cluster, KvClusterSpec spec, ResourceReader resources) {
        SecurityDefaults defaults = dependencies.defaults();
        Policy policy = Policy.of(cluster, Optional.of(spec), Pods.of(resources, Map.of()), Optional.empty(), defaults);
        return OpenAccess.violations(cluster, spec, policy, defaults);
    }

    public void forget(ClusterKey cluster) {
        clusters.remove(cluster);
    }
}
