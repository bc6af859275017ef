package io.kvcluster.client;

import com.google.common.base.Throwables;
import io.grpc.Status;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Classifies and describes the errors that come from gRPC or a proxy, and not from a kvcluster node. */
final class TransportFailures {
    private static final Logger LOG = LoggerFactory.getLogger(TransportFailures.class);

    /** Netty reports the first bytes of a response that is not HTTP/2 only in this text. */
    private static final Pattern FIRST_BYTES = Pattern.compile("Hex dump for first \\d+ bytes: (\\p{XDigit}+)");

    private static final Pattern HTTP_STATUS = Pattern.compile("HTTP status code (\\d{3})");

    private TransportFailures() {}

    /** @param sent whether a connection accepted the request; if not, it cannot have been applied */
    static CallFailure of(Status status, boolean sent, String node) {
        LOG.debug("a call to {} failed: {}", node, status);
        if (Throwables.getRootCause(status.asException()) instanceof LinkageError conflict) {
            return new CallFailure(
                    ClientReason.PROTOCOL.name(),
                    "a library on the class path, such as protobuf or gRPC, is incompatible with this client: "
                            + conflict,
                    !sent,
                    false,
                    false);
        }
        Optional<CallFailure> lasting = sent ? Optional.empty() : misconfiguration(status, node);
        return lasting.orElseGet(() -> switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> CallFailure.ofTimeout(sent, node);
            case UNAVAILABLE, CANCELLED -> CallFailure.unanswered(sent, node, describe(status));
            case UNIMPLEMENTED ->
                new CallFailure(
                        ClientReason.PROTOCOL.name(),
                        node
                                + " does not implement this service; check that the address is the gRPC port of a kvcluster node",
                        true,
                        false,
                        true);
            default ->
                new CallFailure(
                        ClientReason.PROTOCOL.name(),
                        "the request to " + node + " failed: " + describe(status),
                        !sent,
                        true,
                        true);
        });
    }

    private static Optional<CallFailure> misconfiguration(Status status, String node) {
        return TlsFailures.explain(status)
                .map(cause ->
                        CallFailure.of(ClientReason.TLS_FAILED, "the TLS handshake with " + node + " failed: " + cause))
                .or(() -> NetworkErrors.causes(status.getCause()).stream()
                        .map(cause -> FIRST_BYTES.matcher(String.valueOf(cause.getMessage())))
                        .filter(Matcher::find)
                        .findFirst()
                        .map(bytes -> CallFailure.of(
                                ClientReason.WRONG_PORT,
                                node + " is " + kindOfPort(bytes.group(1))
                                        + ", but this client needs the gRPC port, which is 50051 by default")));
    }

    private static String kindOfPort(String hex) {
        if (hex.startsWith("48545450")) { // HTTP
            return "an HTTP port";
        }
        if (hex.startsWith("2d")) { // the minus sign of an error reply
            return "a Redis port";
        }
        return hex.startsWith("1503") ? "a port that accepts only TLS" : "the port of another protocol";
    }

    private static String describe(Status status) {
        String description = String.valueOf(status.getDescription());
        Matcher http = HTTP_STATUS.matcher(description);
        if (http.find()) {
            return "a proxy or another server responded with HTTP status " + http.group(1);
        }
        if (description.startsWith("Keepalive failed")) {
            return "the connection stopped responding";
        }
        return switch (status.getCode()) {
            case UNAVAILABLE, CANCELLED -> NetworkErrors.describe(status.getCause());
            case RESOURCE_EXHAUSTED -> "a message is too large, or a proxy limits the requests";
            case INTERNAL, UNKNOWN -> "the connection broke, or the response is not valid";
            default ->
                "a proxy or another server refused it ("
                        + status.getCode().name().toLowerCase(Locale.ROOT).replace('_', ' ') + ")";
        };
    }
}
