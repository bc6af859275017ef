package io.kvcluster.operator.nodeadmin;

import com.google.common.base.Throwables;
import io.grpc.StatusRuntimeException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes a failed call to a node for events and the status. gRPC's own text is only logged, because it has internals and timings. */
final class CallFailures {
    private static final Logger LOG = LoggerFactory.getLogger(CallFailures.class);

    private CallFailures() {}

    static String describe(StatusRuntimeException e) {
        LOG.debug("a call to a node failed", e);
        if (Throwables.getCausalChain(e).stream().anyMatch(SSLException.class::isInstance)) {
            return "the TLS handshake with the node failed";
        }
        return switch (e.getStatus().getCode()) {
            case DEADLINE_EXCEEDED -> "the node did not respond in time";
            case UNAVAILABLE, CANCELLED -> "the node is unreachable or closed the connection";
            case UNAUTHENTICATED, PERMISSION_DENIED -> "the node did not accept the operator's certificate";
            case RESOURCE_EXHAUSTED -> "the node is overloaded";
            case UNIMPLEMENTED -> "the node's release does not support the request; upgrade the node image";
            default -> "the node failed to process the request; check its log";
        };
    }
}
