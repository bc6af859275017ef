package io.kvcluster.operator.nodeadmin;

import java.util.Optional;

/**
 * How the operator may connect to one pod.
 *
 * @param tls empty if the operator has no certificate for the cluster
 */
public record Route(Optional<OperatorTls> tls, Plaintext plaintext) {
    /** The route of an unknown pod: every call fails. */
    public static final Route NONE = new Route(Optional.empty(), Plaintext.NEVER);

    public static final Route PLAINTEXT = new Route(Optional.empty(), Plaintext.ALWAYS);

    static final String UNAVAILABLE = "the operator has no TLS connection to the pod; see the condition Secured";

    /** The calls that use plaintext. */
    public enum Plaintext {
        NEVER,
        /** Only the status stream of a pod without the security volume, and only while the node reports that it has no TLS. */
        STATUS,
        ALWAYS
    }
}
