package io.kvcluster.operator;

import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks against the API server that this replica still holds the lease. Called before writes, because a process that
 * was paused may resume and write before the leader election detects that the lease is lost.
 */
final class HeldLease implements BooleanSupplier {
    private static final Logger LOG = LoggerFactory.getLogger(HeldLease.class);

    private final StoredLease stored;
    private final Optional<SharedLease> shared;
    private final String self;
    private final InstantSource clock;

    HeldLease(StoredLease stored, Optional<SharedLease> shared, String self, InstantSource clock) {
        this.stored = stored;
        this.shared = shared;
        this.self = self;
        this.clock = clock;
    }

    @Override
    public boolean getAsBoolean() {
        return stored.held()
                        .filter(spec -> self.equals(spec.getHolderIdentity()) && isUnexpired(spec, clock))
                        .isPresent()
                && shared.filter(SharedLease::isHeldByOverlappingOperator).isEmpty();
    }

    /** Releases the lease on shutdown. If that fails, {@link AbandonedLease} releases it on another replica. */
    void release() {
        try {
            stored.release(self);
        } catch (KubernetesClientException e) {
            LOG.info("event=lease-not-given-back why=\"{}\"", e.getMessage());
        }
    }

    static boolean isUnexpired(LeaseSpec spec, InstantSource clock) {
        return spec.getRenewTime() != null
                && spec.getLeaseDurationSeconds() != null
                && spec.getRenewTime()
                        .toInstant()
                        .plusSeconds(spec.getLeaseDurationSeconds())
                        .isAfter(clock.instant());
    }
}
