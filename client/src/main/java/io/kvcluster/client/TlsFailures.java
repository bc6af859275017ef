package io.kvcluster.client;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Recognizes the handshake failures that persist until a setting changes. */
final class TlsFailures {
    private static final String NOT_GRPC =
            "it does not serve gRPC on this port; use the gRPC port (50051 by default) instead of the HTTPS or Redis port";
    /** The TLS alerts about a client certificate, as BoringSSL and the JDK name them. */
    private static final Pattern CERTIFICATE_ALERT =
            Pattern.compile("(?i)alert[_:] ?(unknown_ca|certificate_\\w+|(?:bad|unsupported)_certificate)");

    private TlsFailures() {}

    /** Returns the cause and the fix, or empty for any other error, such as a connection that broke. */
    static Optional<String> explain(Status status) {
        // A server that knows none of the offered protocols may complete the handshake without one.
        if (String.valueOf(status.getDescription()).startsWith("Failed ALPN negotiation")) {
            return Optional.of(NOT_GRPC);
        }
        Optional<String> explanation = Optional.empty();
        for (Throwable cause : NetworkErrors.causes(status.getCause())) {
            if (cause instanceof ServerVerifier.Rejection) {
                return Optional.ofNullable(cause.getMessage());
            }
            if (cause instanceof SSLException tls && explanation.isEmpty()) {
                explanation = explainResponse(tls);
            }
        }
        return explanation;
    }

    private static Optional<String> explainResponse(SSLException error) {
        String message = String.valueOf(error.getMessage());
        if (error instanceof NotSslRecordException || message.contains("WRONG_VERSION_NUMBER")) {
            return Optional.of(
                    "it does not use TLS on this port; check that this is the gRPC port (50051 by default). If it is, connect without credentials (to a standalone node, with KV_PLAINTEXT_TOKEN instead), or set spec.security.clientAuth in the KvCluster");
        }
        if (message.toLowerCase(Locale.ROOT).contains("no_application_protocol")) {
            return Optional.of(NOT_GRPC);
        }
        return CERTIFICATE_ALERT.matcher(message).find()
                ? Optional.of(
                        "it rejected the client certificate; tls.crt must be unexpired and issued by a CA in spec.security.clientCa")
                : Optional.empty();
    }
}
