package io.kvcluster.security;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Protects an anonymous HTTP port from DNS rebinding (ADR 61). A web page whose name resolves to the port's address has
 * the same origin as the port, and only the Host header shows that the name is foreign.
 *
 * @param names allowed besides IP addresses and reserved names, in lower case; {@code *} allows all
 */
public record AllowedHosts(Set<String> names) {
    public static final String VARIABLE = "KV_ALLOWED_HOSTS";
    public static final AllowedHosts DEFAULT = new AllowedHosts(Set.of());

    private static final Pattern NAME = Pattern.compile("\\*|[a-z0-9_]([-a-z0-9_.]*[a-z0-9_])?");

    /** The public DNS has no names in these domains. */
    private static final List<String> RESERVED = List.of(".localhost", ".svc", ".svc.cluster.local", ".internal");

    private static final List<String> PROXY_HEADERS =
            List.of("Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Proto");

    /** The source address of the requests that Istio's sidecar delivers. */
    private static final InetAddress MESH_SIDECAR = InetAddresses.forString("127.0.0.6");

    public AllowedHosts {
        names = Set.copyOf(names);
    }

    /** @throws IllegalArgumentException if the value of {@link #VARIABLE} is invalid */
    public static AllowedHosts parse(String value) {
        List<String> names = Stream.of(value.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                .filter(name -> !name.isEmpty())
                .toList();
        for (String name : names) {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(VARIABLE + " contains \"" + name
                        + "\": it must be *, or names without a port such as kv.example, separated by commas");
            }
        }
        return DEFAULT.and(names);
    }

    public AllowedHosts and(Collection<String> more) {
        return new AllowedHosts(Stream.concat(names.stream(), more.stream()).collect(Collectors.toSet()));
    }

    /** Returns true for a connection from this machine or a port forward. */
    public static boolean isLocal(InetAddress source, InetAddress destination) {
        return source.isLoopbackAddress() && destination.isLoopbackAddress() && !source.equals(MESH_SIDECAR);
    }

    /**
     * Returns why a request without credentials is refused, or empty if it may proceed. Applications use the names of
     * Ingresses and load balancers, which the server cannot know. A foreign name is therefore refused only on a local
     * connection that no proxy made, and for a web page that has reached the port directly.
     *
     * @param local the result of {@link #isLocal}
     */
    public Optional<String> refusal(boolean local, Function<String, Optional<String>> headers) {
        String host = headers.apply("Host").orElse("localhost").toLowerCase(Locale.ROOT);
        int colon = host.lastIndexOf(':');
        boolean hasPort = colon > host.lastIndexOf(']');
        // A page that an Ingress serves has the default port, but a rebound page must name this one.
        boolean page = hasPort && isSameOriginPage(host, headers);
        if (!local && !(page && isFromBrowser(headers))) {
            return Optional.empty();
        }
        String name = hasPort ? host.substring(0, colon) : host;
        name = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
        if (allows(name) || (!page && isFromProxy(headers))) {
            return Optional.empty();
        }
        return Optional.of("is not allowed without credentials; use an IP address, localhost or a Service name,"
                + " or add the name to " + VARIABLE);
    }

    private boolean allows(String name) {
        return name.equals("localhost")
                || name.startsWith("[")
                || InetAddresses.isInetAddress(name)
                || names.contains(name)
                || names.contains("*")
                || RESERVED.stream().anyMatch(name::endsWith);
    }

    /** A page that was loaded over HTTPS cannot be rebound, because the port has no certificate for its name. */
    private static boolean isSameOriginPage(String host, Function<String, Optional<String>> headers) {
        return headers.apply("Origin")
                .or(() -> headers.apply("Referer"))
                .map(url -> (url.toLowerCase(Locale.ROOT) + "/").startsWith("http://" + host + "/"))
                .orElseGet(() -> headers.apply("Sec-Fetch-Site").equals(Optional.of("same-origin")));
    }

    /** A page cannot change this header of its browser, and proxies do not pass it on. */
    private static boolean isFromBrowser(Function<String, Optional<String>> headers) {
        return headers.apply("Connection").equals(Optional.of("keep-alive"));
    }

    /** A page can add a proxy's headers too. */
    private static boolean isFromProxy(Function<String, Optional<String>> headers) {
        return PROXY_HEADERS.stream().anyMatch(name -> headers.apply(name).isPresent()) && !isFromBrowser(headers);
    }
}
