package io.kvcluster.operator;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for an unavailable API server. Exiting instead would trigger the kubelet's restart backoff, which can delay the
 * operator for up to 5 minutes after the API server recovers.
 */
final class ApiServerAvailability {
    private static final Logger LOG = LoggerFactory.getLogger(ApiServerAvailability.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;

    private ApiServerAvailability() {}

    /** Blocks until the API server responds with success or with an error that is not transient. */
    static void await(KubernetesClient client) {
        boolean logged = false;
        while (true) {
            try {
                client.getKubernetesVersion();
                return;
            } catch (RuntimeException e) {
                if (!isTransientFailure(e)) {
                    return; // the next request reports the error with more context
                }
                if (!logged) {
                    LOG.warn("event=api-server-awaited why=\"{}\"", e.getMessage());
                    logged = true;
                }
            }
            try {
                Thread.sleep(RETRY_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for the API server", e);
            }
        }
    }

    /** Returns whether the cause is a transient API server failure: no response, 429 or 5xx. */
    static boolean isTransientFailure(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof KubernetesClientException refused) {
                return refused.getCode() == 0
                        || refused.getCode() == TOO_MANY_REQUESTS
                        || refused.getCode() >= SERVER_ERROR;
            }
        }
        return false;
    }
}
