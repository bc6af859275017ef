package io.kvcluster.local;

import io.fabric8.kubernetes.client.KubernetesClient;

/** Starts the operator in this process. Tests can substitute another implementation or {@link #NONE}. */
@FunctionalInterface
public interface OperatorLauncher {
    /** Starts no operator. */
    OperatorLauncher NONE = client -> () -> {};

    /**
     * Starts the operator. Closing the result stops it.
     *
     * @param client client of the embedded API server; the caller closes it after the operator
     */
    AutoCloseable start(KubernetesClient client) throws Exception;
}
