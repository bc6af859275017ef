package io.kvcluster.node.rpc.http;

import io.kvcluster.node.access.Evidence;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The credentials of one request. A browser adds a remembered Basic password and a client certificate to requests from any
 * web page, so a cross-origin request is authenticated only by a Bearer token, which the page itself must know.
 */
record HttpCredentials(HttpConnection connection, HttpHeaders headers) {
    private static final String FETCH_SITE = "Sec-Fetch-Site";
    private static final String BEARER = "Bearer ";
    private static final String BEARER_CHALLENGE = "Bearer realm=\"kvcluster\"";
    private static final String BASIC_CHALLENGE = "Basic realm=\"kvcluster\"";

    Evidence evidence() {
        String authorization = authorization();
        if (!isCrossOrigin()) {
            return evidence(connection.clientCertificates(), authorization);
        }
        return evidence(List.of(), isBearer(authorization) ? authorization : null);
    }

    /** For endpoints that need no identity, so that a probe never waits for the verification of a token. */
    Evidence ignored() {
        return evidence(List.of(), null);
    }

    private Evidence evidence(List<X509Certificate> certificates, @Nullable String authorization) {
        return new Evidence(connection.isSecure(), certificates, authorization, connection.remoteHost());
    }

    /** The values of WWW-Authenticate. Basic opens a browser's password dialog, which other sites must not be able to do. */
    List<String> challenges() {
        return isCrossOrigin() || isBearer(authorization())
                ? List.of(BEARER_CHALLENGE)
                : List.of(BEARER_CHALLENGE, BASIC_CHALLENGE);
    }

    /** Browsers omit Origin from links, images and scripts. Older ones do not send Sec-Fetch-Site. */
    boolean isCrossOrigin() {
        Optional<String> site = Optional.ofNullable(headers.get(FETCH_SITE));
        if (site.isPresent()) {
            return !site.get().equals("same-origin") && !site.get().equals("none");
        }
        return Optional.ofNullable(headers.get(HttpHeaderNames.ORIGIN))
                .filter(origin -> !origin.equalsIgnoreCase(
                        (connection.isSecure() ? "https://" : "http://") + headers.get(HttpHeaderNames.HOST)))
                .isPresent();
    }

    /** Repeated headers are joined, which makes them invalid. */
    private @Nullable String authorization() {
        return headers.contains(HttpHeaderNames.AUTHORIZATION)
                ? String.join(",", headers.getAll(HttpHeaderNames.AUTHORIZATION))
                : null;
    }

    private static boolean isBearer(@Nullable String authorization) {
        return authorization != null && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length());
    }

    @Override
    public String toString() {
        return "(credentials)";
    }
}
