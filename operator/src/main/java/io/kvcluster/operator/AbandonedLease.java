package io.kvcluster.operator;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the lease of a leader whose pod no longer runs, so that standby replicas need not wait for it to expire.
 *
 * <p>This is safe even if the old process survives on a partitioned Kubernetes node, because it checks the lease before
 * writing ({@link HeldLease}). An operator that does not run in a pod never releases another holder's lease.
 */
final class AbandonedLease {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedLease.class);
    private static final Set<String> TERMINAL_PHASES = Set.of("Succeeded", "Failed");

    private final KubernetesClient client;
    private final StoredLease stored;
    private final String self;

    AbandonedLease(KubernetesClient client, StoredLease stored, String self) {
        this.client = client;
        this.stored = stored;
        this.self = self;
    }

    /** Called periodically on standby replicas. After an API error or a conflict, the next call retries. */
    void releaseIfAbandoned() {
        try {
            stored.held()
                    .map(LeaseSpec::getHolderIdentity)
                    .filter(holder -> isRunning(self) && !isRunning(holder) && stored.release(holder))
                    .ifPresent(holder -> LOG.info("event=lease-freed holder={} reason=\"its pod is gone\"", holder));
        } catch (KubernetesClientException e) {
            LOG.debug("event=lease-not-looked-at why=\"{}\"", e.getMessage());
        }
    }

    private boolean isRunning(String name) {
        Pod pod = client.pods().inNamespace(stored.namespace()).withName(name).get();
        return pod != null
                && (pod.getStatus() == null
                        || !TERMINAL_PHASES.contains(
                                String.valueOf(pod.getStatus().getPhase())));
    }
}
