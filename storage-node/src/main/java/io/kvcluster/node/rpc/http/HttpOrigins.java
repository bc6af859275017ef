package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.security.AllowedHosts;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Rejects cross-origin browser requests. A web page can send requests to any address that the browser can reach, and
 * the browser identifies the site in {@code Origin}. Other clients do not send this header. A page whose DNS name was
 * rebound is not cross-origin, and is recognized by {@code Host}.
 *
 * @param allowed additional allowed origins, in lower case; {@code *} allows all
 */
public record HttpOrigins(Set<String> allowed, AllowedHosts hosts) {
    public static final HttpOrigins SAME_ORIGIN_ONLY = new HttpOrigins(Set.of(), AllowedHosts.DEFAULT);

    public HttpOrigins {
        allowed = Set.copyOf(allowed);
    }

    boolean allows(String origin, String host) {
        String from = origin.toLowerCase(Locale.ROOT);
        String own = host.toLowerCase(Locale.ROOT);
        // A proxy in front of the node may terminate TLS.
        return from.equals("http://" + own)
                || from.equals("https://" + own)
                || allowed.contains("*")
                || allowed.contains(from);
    }

    /** Only an origin that is listed by name may read responses. With {@code *}, every web page could read all values. */
    boolean mayRead(String origin) {
        return !origin.equals("*") && allowed.contains(origin.toLowerCase(Locale.ROOT));
    }

    /** Returns the error for this request if it turns out to have no valid credentials. */
    Optional<InvalidRequest> foreignHost(HttpConnection connection, RequestHead request) {
        return hosts.refusal(connection.local(), request::header).map(refusal -> {
            String host = request.header("Host").orElseThrow();
            return new InvalidRequest(
                    Reason.FOREIGN_ORIGIN, "Host", host, "", "Host '" + InvalidRequest.shorten(host) + "' " + refusal);
        });
    }

    void requireAllowed(String origin, String host) {
        if (!allows(origin, host)) {
            throw new InvalidRequest(
                            Reason.FOREIGN_ORIGIN,
                            "Origin",
                            origin,
                            "",
                            "Origin '" + InvalidRequest.shorten(origin)
                                    + "' is not allowed; add it to KV_ALLOWED_ORIGINS to accept cross-origin requests from it")
                    .toException();
        }
    }
}
