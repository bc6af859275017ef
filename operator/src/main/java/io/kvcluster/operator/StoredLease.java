package io.kvcluster.operator;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Optional;

/** Reads and releases a Lease object. API errors propagate to the caller. */
final class StoredLease {
    private final KubernetesClient client;
    private final String namespace;
    private final String name;

    StoredLease(KubernetesClient client, OperatorConfig.Lease lease) {
        this.client = client;
        this.namespace = lease.namespace().isEmpty() ? client.getNamespace() : lease.namespace();
        this.name = lease.name();
    }

    String namespace() {
        return namespace;
    }

    /** Returns the lease, or empty if it does not exist or has no holder. */
    Optional<LeaseSpec> held() {
        return read().map(Lease::getSpec).filter(StoredLease::isHeld);
    }

    /**
     * Clears the holder, so that the next leader need not wait for the lease to expire.
     *
     * @return false if {@code holder} does not hold the lease
     */
    boolean release(String holder) {
        Optional<Lease> now = read().filter(lease ->
                lease.getSpec() != null && holder.equals(lease.getSpec().getHolderIdentity()));
        now.ifPresent(lease -> {
            lease.getSpec().setHolderIdentity("");
            // Conditional on the resourceVersion, so a concurrent new holder keeps the lease.
            client.resource(lease).update();
        });
        return now.isPresent();
    }

    private static boolean isHeld(LeaseSpec spec) {
        return spec.getHolderIdentity() != null && !spec.getHolderIdentity().isEmpty();
    }

    private Optional<Lease> read() {
        return Optional.ofNullable(
                client.leases().inNamespace(namespace).withName(name).get());
    }
}
