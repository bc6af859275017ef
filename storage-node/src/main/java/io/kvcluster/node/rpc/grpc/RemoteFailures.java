package io.kvcluster.node.rpc.grpc;

import com.google.common.base.Throwables;
import io.grpc.Metadata;
import io.grpc.Status;
import io.kvcluster.security.Credentials;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes the failures of calls to another cluster for the link's status. Each text names the address. */
final class RemoteFailures {
    private static final int DETAIL_CHARACTERS = 200;

    /** The decoration that Netty adds to the system's error text: the system call before it, and the IP address after. */
    private static final Pattern DECORATION = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: |: \\S*/\\S+$");

    private RemoteFailures() {}

    /** @param credentials those of the connection; empty for plaintext */
    static String describe(
            String address, Optional<Credentials> credentials, Status status, Metadata trailers, long timeoutNanos) {
        Throwable failure = status.getCause();
        List<Throwable> causes = failure == null ? List.of() : Throwables.getCausalChain(failure);
        return RemoteSecurityFailures.refusal(address, status, trailers)
                .or(() -> credentials.flatMap(
                        used -> RemoteSecurityFailures.handshake(address, used.serverName(), causes)))
                .orElseGet(() -> describe(address, status, causes, timeoutNanos));
    }

    private static String describe(String address, Status status, List<Throwable> causes, long timeoutNanos) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "no response from " + address + " within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms";
        }
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return address + " does not serve links; correct the address, which must be a client port";
        }
        for (Throwable cause : causes) {
            if (cause instanceof UnknownHostException) {
                return "cannot resolve the host name in " + address;
            }
            if (cause instanceof ConnectTimeoutException) {
                return "cannot connect to " + address + ": the attempt timed out";
            }
            if (cause instanceof IOException) {
                return "no connection to " + address + ": " + detail(cause.getMessage());
            }
            if (cause instanceof Http2Exception) {
                return "the server at " + address
                        + " does not speak gRPC; the address must name the cluster's client port";
            }
        }
        return "a request to " + address + " failed with " + status.getCode() + ": "
                + (causes.isEmpty() ? detail(status.getDescription()) : "the connection broke");
    }

    static String detail(@Nullable String text) {
        String line = text == null ? "" : text.lines().findFirst().orElse("");
        String shortened = line.substring(0, Math.min(line.length(), DETAIL_CHARACTERS));
        return line.isEmpty() ? "no details" : DECORATION.matcher(shortened).replaceAll("");
    }
}
