package io.kvcluster.node.rpc.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** The part of {@link RemoteFailures} that concerns TLS and credentials. Each text names the cause and the fix. */
final class RemoteSecurityFailures {
    private static final String SECRET = "spec.link.credentialsSecret";

    private static final String NO_TLS = " does not accept TLS, which " + SECRET
            + " requires; set spec.security.clientAuth in that cluster, and check that the address names its client port";

    private RemoteSecurityFailures() {}

    /** Describes a call that the other cluster refused before executing it. */
    static Optional<String> refusal(String address, Status status, Metadata trailers) {
        ErrorInfo info = errorInfo(status, trailers);
        String cluster = "the cluster at " + address;
        return switch (info.getReason()) {
            case "TLS_REQUIRED" ->
                Optional.of(cluster + " requires TLS; set " + SECRET + " to a Secret with its ca.crt and server-name,"
                        + " and a token or client certificate that has the permission Replicate");
            case "UNAUTHENTICATED" ->
                Optional.of(
                        cluster + " did not authenticate this cluster ("
                                + RemoteFailures.detail(status.getDescription()) + "); " + SECRET
                                + " must contain a token or client certificate that matches a rule in its spec.security.access");
            case "FORBIDDEN" ->
                Optional.of(
                        cluster + " does not allow "
                                + RemoteFailures.detail(info.getMetadataOrDefault("identity", "this cluster"))
                                + " to replicate; add the permission Replicate to that identity's rule in its spec.security.access");
            default -> Optional.empty();
        };
    }

    /** Describes a failed TLS handshake. */
    static Optional<String> handshake(String address, String serverName, List<Throwable> causes) {
        String certificate = "the certificate of " + address;
        if (has(causes, NotSslRecordException.class)) {
            return Optional.of("the server at " + address + NO_TLS);
        }
        // Netty reports a connection that closes during the handshake with a suppressed exception.
        if (causes.stream().anyMatch(cause -> has(List.of(cause.getSuppressed()), SSLException.class))) {
            return Optional.of("the server at " + address
                    + " closed the connection during the TLS handshake, so it is down or" + NO_TLS);
        }
        if (has(causes, CertificateExpiredException.class) || has(causes, CertificateNotYetValidException.class)) {
            return Optional.of(
                    certificate + " has expired or is not valid yet; renew it, and check the clocks of both clusters");
        }
        if (has(causes, CertPathBuilderException.class) || has(causes, CertPathValidatorException.class)) {
            return Optional.of(certificate
                    + " was not issued by a trusted CA; copy the other cluster's current ca.crt into " + SECRET);
        }
        // The JDK has no exception type for a name mismatch.
        if (causes.stream()
                .anyMatch(cause -> cause instanceof CertificateException
                        && String.valueOf(cause.getMessage()).contains("matching " + serverName))) {
            return Optional.of(
                    certificate + " does not have the name " + serverName + "; correct server-name in " + SECRET);
        }
        if (has(causes, SSLException.class)) {
            return Optional.of("TLS with " + address + " failed; check the files in " + SECRET
                    + ", and for a client certificate the other cluster's spec.security.clientCa");
        }
        return Optional.empty();
    }

    private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
        return causes.stream().anyMatch(type::isInstance);
    }

    private static ErrorInfo errorInfo(Status status, Metadata trailers) {
        try {
            for (Any detail :
                    StatusProto.fromStatusAndTrailers(status, trailers).getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    return detail.unpack(ErrorInfo.class);
                }
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            // The status code and description are reported instead.
        }
        return ErrorInfo.getDefaultInstance();
    }
}
