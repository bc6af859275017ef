package io.kvcluster.operator;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease used by operators that watch all namespaces.
 *
 * <p>An operator that watches specific namespaces has its own lease, so that several can be installed in one namespace.
 * It suspends writes while the holder of the shared lease watches any of the same namespaces. That holder is either a
 * cluster-wide operator or an earlier release of this one, which used the shared lease.
 */
final class SharedLease {
    static final String NAME = "kvcluster-operator";

    private static final Logger LOG = LoggerFactory.getLogger(SharedLease.class);

    private final KubernetesClient client;
    private final StoredLease stored;
    private final Set<String> namespaces;
    private final InstantSource clock;

    /** @param namespaces the namespaces that this operator watches */
    SharedLease(KubernetesClient client, StoredLease stored, Set<String> namespaces, InstantSource clock) {
        this.client = client;
        this.stored = stored;
        this.namespaces = namespaces;
        this.clock = clock;
    }

    boolean isHeldByOverlappingOperator() {
        return stored.held()
                .filter(lease -> HeldLease.isUnexpired(lease, clock))
                .map(LeaseSpec::getHolderIdentity)
                .filter(this::watchesSameNamespaces)
                .isPresent();
    }

    private boolean watchesSameNamespaces(String holder) {
        Pod pod = client.pods().inNamespace(stored.namespace()).withName(holder).get();
        if (pod == null) {
            return false;
        }
        Set<String> theirs = OperatorConfig.namespaces(watched(pod).orElse(""));
        boolean same = theirs.isEmpty() || !Collections.disjoint(theirs, namespaces);
        if (same) {
            LOG.warn("event=stands-back leader={} watches={}", holder, theirs.isEmpty() ? "all" : theirs);
        }
        return same;
    }

    private static Optional<String> watched(Pod pod) {
        return pod.getSpec().getContainers().stream()
                .map(Container::getEnv)
                .flatMap(List::stream)
                .filter(variable -> "KV_WATCH_NAMESPACES".equals(variable.getName()))
                .map(EnvVar::getValue)
                .flatMap(value -> Optional.ofNullable(value).stream())
                .findFirst();
    }
}
