package io.kvcluster.node.peer;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.kvcluster.security.TlsNames;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Explains why a TLS connection to a peer failed. */
final class TlsFailures {
    private TlsFailures() {}

    /**
     * Returns the cause and the fix, or empty for a failure that is unrelated to TLS. The text has no address, so that it
     * stays the same, and is logged once, while a peer's addresses are tried in turn.
     */
    static Optional<String> describe(Status status) {
        List<Throwable> causes = status.getCause() == null ? List.of() : Throwables.getCausalChain(status.getCause());
        if (has(causes, CertificateException.class)) {
            return Optional.of("TLS failed: the peer's certificate is not a valid certificate for " + TlsNames.NODE
                    + " from the cluster's CA (" + causes.getLast().getMessage()
                    + "); check the clocks, and that both pods mount the cluster's current node Secret");
        }
        if (has(causes, NotSslRecordException.class) || has(causes, ClosedChannelException.class)) {
            return Optional.of("TLS failed: the peer closed the connection or responded in plaintext; if it is running,"
                    + " check that its pod mounts the cluster's node Secret");
        }
        if (has(causes, SSLException.class) && !has(causes, SslHandshakeTimeoutException.class)) {
            return Optional.of("TLS failed: " + causes.getLast().getMessage()
                    + "; check the clocks, and that both pods mount the cluster's"
                    + " current node Secret");
        }
        return Optional.empty();
    }

    private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
        return causes.stream().anyMatch(type::isInstance);
    }
}
