package io.kvcluster.operator.security;

import io.kvcluster.operator.observation.PodView;
import java.time.Duration;
import java.time.Instant;

/**
 * Makes the kubelets deliver a new revision within seconds. A kubelet refreshes a pod's volumes whenever the pod changes,
 * and otherwise only about once a minute, so failures here only delay the delivery.
 */
final class VolumeRefresh {
    static final String ANNOTATION = "kvcluster.io/volume-refresh";

    /** A kubelet may learn of the pod's change before the Secret's. */
    private static final int ATTEMPTS = 3;

    /** Longer than the interval at which a node reads its volume. */
    private static final Duration INTERVAL = Duration.ofSeconds(7);

    private final ObjectStore store;
    private long revision;
    private int attempts = ATTEMPTS;
    private Instant nextAttempt = Instant.MIN;

    VolumeRefresh(ObjectStore store) {
        this.store = store;
    }

    void published(long newRevision) {
        if (newRevision != revision) {
            revision = newRevision;
            attempts = 0;
            nextAttempt = Instant.MIN;
        }
    }

    void run(Situation situation) {
        if (attempts == ATTEMPTS || situation.now().isBefore(nextAttempt)) {
            return;
        }
        attempts++;
        nextAttempt = situation.now().plus(INTERVAL);
        try {
            for (PodView pod : situation.pods().views()) {
                // Every pod starts with the first revision or a later one.
                if (revision > 1
                        && pod.address().isPresent()
                        && !pod.isTerminating()
                        && Pods.mounts(pod)
                        && !situation.isUpdated(pod)) {
                    store.annotatePod(situation.key().namespace(), pod.name(), ANNOTATION, revision + "." + attempts);
                }
            }
        } catch (ObjectStore.Failure e) {
            attempts = e.isRefusal() ? ATTEMPTS : attempts;
        }
    }
}
