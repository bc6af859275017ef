package io.kvcluster.client;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Describes why a connection failed, without the text of the library that noticed it. */
public final class NetworkErrors {
    private static final int MAX_CAUSES = 16;

    private NetworkErrors() {}

    /** Returns a clause that follows the server's address, such as "the connection was refused". */
    public static String describe(@Nullable Throwable error) {
        List<Throwable> causes = causes(error);
        if (has(causes, UnknownHostException.class) || has(causes, UnresolvedAddressException.class)) {
            return "the host name is unknown";
        }
        if (has(causes, NoRouteToHostException.class)) {
            return "there is no route to the host";
        }
        // Netty, sockets and the JDK's HTTP client have no common type for timeouts.
        if (causes.stream().anyMatch(cause -> cause.getClass().getName().endsWith("TimeoutException"))) {
            return "the connection timed out";
        }
        if (has(causes, ConnectException.class)) {
            return "the connection was refused";
        }
        if (has(causes, CertificateException.class)) {
            return "its certificate is not trusted, or is not valid for this host name";
        }
        return has(causes, SSLException.class)
                ? "the connection was closed during the TLS handshake"
                : "the connection was closed";
    }

    /** Returns the error, its causes, and the errors that they suppressed. */
    static List<Throwable> causes(@Nullable Throwable error) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = error; cause != null && causes.size() < MAX_CAUSES; cause = cause.getCause()) {
            causes.add(cause);
            causes.addAll(List.of(cause.getSuppressed()));
        }
        return causes;
    }

    private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
        return causes.stream().anyMatch(type::isInstance);
    }
}
