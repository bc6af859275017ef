package io.kvcluster.node.rpc.http;

import static io.kvcluster.node.access.Requirement.ANONYMOUS;
import static io.kvcluster.node.access.Requirement.IDENTITY;
import static io.kvcluster.node.access.Requirement.KEYS;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.access.Requirement;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.wire.InvalidRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routing table. A new endpoint needs an entry here, a handler, an entry in openapi.json, and expectations in HttpAccessMatrixTest. Every GET route also
 * serves HEAD.
 */
final class HttpRoutes {
    interface Endpoint {
        HttpReply handle(HttpEndpoints api, HttpCall call);

        default CompletableFuture<HttpReply> start(HttpEndpoints api, HttpCall call) {
            return CompletableFuture.completedFuture(handle(api, call));
        }
    }

    /** An endpoint that can run on an event loop. */
    interface AsyncEndpoint extends Endpoint {
        @Override
        CompletableFuture<HttpReply> start(HttpEndpoints api, HttpCall call);

        @Override
        default HttpReply handle(HttpEndpoints api, HttpCall call) {
            return start(api, call).join();
        }
    }

    /** @param path an exact path, or a prefix followed by {key} */
    record Route(String method, String path, Requirement requirement, String summary, Endpoint endpoint) {
        /** The operation in the audit log. It contains no text from the request. */
        String name() {
            return method + " " + path;
        }

        boolean matchesPath(String rawPath) {
            return path.endsWith(KEY)
                    ? rawPath.regionMatches(0, path, 0, path.length() - KEY.length())
                    : rawPath.equals(path);
        }

        boolean matchesMethod(String askedMethod) {
            return method.equals(askedMethod) || (method.equals("GET") && askedMethod.equals("HEAD"));
        }
    }

    private static final String KEY = "{key}";

    private static final HttpOpenApi OPEN_API = new HttpOpenApi();

    static final List<Route> ROUTES = List.of(
            new Route("GET", "/kv/{key}", KEYS, "read a value", (AsyncEndpoint)
                    (api, call) -> api.kv().get(call)),
            new Route("PUT", "/kv/{key}", KEYS, "write a value", (AsyncEndpoint)
                    (api, call) -> api.kv().put(call)),
            new Route("DELETE", "/kv/{key}", KEYS, "delete a value", (AsyncEndpoint)
                    (api, call) -> api.kv().delete(call)),
            new Route(
                    "GET",
                    "/kv",
                    KEYS,
                    "read a value by ?key=; the response includes a found field",
                    (api, call) -> api.compat().find(call)),
            new Route(
                    "PUT",
                    "/kv",
                    KEYS,
                    "write a value, with the key in the body",
                    (api, call) -> api.compat().write(call)),
            new Route(
                    "POST",
                    "/write",
                    KEYS,
                    "write a value, with the key in the body",
                    (api, call) -> api.compat().write(call)),
            new Route(
                    "GET",
                    "/read/{key}",
                    KEYS,
                    "read a value; the response includes a found field",
                    (api, call) -> api.compat().read(call)),
            new Route(
                    "POST",
                    "/batch",
                    KEYS,
                    "run independent operations (not a transaction)",
                    (api, call) -> api.batch().post(call)),
            new Route(
                    "POST",
                    "/txn",
                    KEYS,
                    "check conditions and run operations atomically",
                    (api, call) -> api.txn().post(call)),
            new Route(
                    "POST",
                    "/increment/{key}",
                    KEYS,
                    "add to a counter",
                    (api, call) -> api.txn().increment(call)),
            new Route(
                    "GET",
                    "/keys",
                    KEYS,
                    "list the cluster's keys by ?prefix=, or the keys in this node's replica of a ?partition=",
                    (api, call) -> api.keys().get(call)),
            new Route(
                    "GET",
                    HttpWatch.PATH,
                    KEYS,
                    "stream the changes of a ?key= or ?prefix= as server-sent events",
                    (api, call) -> api.watch().get(call)),
            new Route(
                    "GET",
                    "/mapping",
                    IDENTITY,
                    "get the partition and replicas of a ?key=",
                    (api, call) -> api.cluster().mapping(call)),
            new Route(
                    "GET",
                    "/nodes",
                    IDENTITY,
                    "list the members and their status as seen by this node",
                    (api, call) -> api.cluster().nodes(call)),
            new Route(
                    "GET",
                    "/ring",
                    IDENTITY,
                    "get this node's current ring",
                    (api, call) -> api.cluster().ring(call)),
            new Route(
                    "GET",
                    "/health",
                    ANONYMOUS,
                    "check node health; 503 if the node is not ready",
                    (api, call) -> api.node().ready(call)),
            new Route(
                    "GET",
                    "/health/live",
                    ANONYMOUS,
                    "liveness probe; 503 if the node needs a restart",
                    (api, call) -> api.node().live(call)),
            new Route(
                    "GET",
                    "/health/ready",
                    ANONYMOUS,
                    "readiness probe; 503 if clients should use another node",
                    (api, call) -> api.node().ready(call)),
            new Route(
                    "GET",
                    "/status",
                    IDENTITY,
                    "get node health and replication settings",
                    (api, call) -> api.node().status(call)),
            new Route(
                    "GET",
                    "/metrics",
                    ANONYMOUS,
                    "get metrics in Prometheus or OpenMetrics format",
                    (api, call) -> api.node().metrics(call)),
            new Route(
                    "GET", "/openapi", IDENTITY, "get the OpenAPI 3.1 document", (_, call) -> OPEN_API.document(call)),
            new Route(
                    "GET",
                    "/",
                    IDENTITY,
                    "get the node's identity and the list of endpoints",
                    (api, call) -> api.node().index(call)));

    /** Its responses list the API, so they need an identity. */
    private static final Route NO_MATCH = new Route("ANY", "(no route)", IDENTITY, "", (_, call) -> noMatch(call));

    /** Browsers send a preflight request without credentials. */
    private static final Route PREFLIGHT =
            new Route("OPTIONS", HttpWatch.PATH, ANONYMOUS, "", (_, _) -> HttpWatch.preflight());

    /** If this succeeded where TLS is required, the browser would go on to send its token in plaintext. */
    private static final Route PLAINTEXT_PREFLIGHT =
            new Route("OPTIONS", HttpWatch.PATH, IDENTITY, "", PREFLIGHT.endpoint());

    private HttpRoutes() {}

    /** Returns a route for every request. */
    static Route find(HttpCall call, boolean tls) {
        for (Route route : ROUTES) {
            if (route.matchesMethod(call.method()) && route.matchesPath(call.path())) {
                return route;
            }
        }
        if (HttpWatch.isPreflight(call)) {
            return tls ? PREFLIGHT : PLAINTEXT_PREFLIGHT;
        }
        return NO_MATCH;
    }

    private static HttpReply noMatch(HttpCall call) {
        if (call.method().equals("OPTIONS") && call.path().equals("*")) {
            return new HttpReply(
                    204,
                    "application/json",
                    new byte[0],
                    Map.of("Allow", "GET, HEAD, PUT, DELETE, POST, OPTIONS"),
                    false);
        }
        List<Route> matchingRoutes =
                ROUTES.stream().filter(route -> route.matchesPath(call.path())).toList();
        return matchingRoutes.isEmpty() ? unknownPath(call) : wrongMethod(call, matchingRoutes);
    }

    /** The template of the route that serves the path, such as {@code /kv/{key}}; null if there is none. */
    static @Nullable String template(String rawPath) {
        return ROUTES.stream()
                .filter(route -> route.matchesPath(rawPath))
                .map(Route::path)
                .findFirst()
                .orElse(null);
    }

    /** Returns true for probe, status and metrics paths, which bypass admission control. */
    static boolean isMonitoringPath(String path) {
        return path.startsWith("/health") || path.equals("/metrics") || path.equals("/status");
    }

    static void list(ArrayNode json) {
        for (Route route : ROUTES) {
            ObjectNode each = json.addObject();
            each.put("method", route.method());
            each.put("path", route.path());
            each.put("about", route.summary());
        }
    }

    private static HttpReply unknownPath(HttpCall call) {
        String paths = ROUTES.stream().map(Route::path).distinct().collect(Collectors.joining(", "));
        InvalidRequest refusal = new InvalidRequest(
                Reason.UNKNOWN_PATH,
                "path",
                call.path(),
                paths,
                "path '" + InvalidRequest.shorten(call.path()) + "' does not exist; the available paths are " + paths);
        ObjectNode more = HttpJson.newObject();
        list(more.putArray("endpoints"));
        return HttpProblems.toResponse(Problem.of(refusal), more);
    }

    private static HttpReply wrongMethod(HttpCall call, List<Route> matchingRoutes) {
        String allowed = matchingRoutes.stream()
                .map(Route::method)
                .flatMap(method -> method.equals("GET") ? Stream.of("GET", "HEAD") : Stream.of(method))
                .collect(Collectors.joining(", "));
        InvalidRequest refusal = new InvalidRequest(
                Reason.METHOD_NOT_ALLOWED,
                "method",
                call.method(),
                allowed,
                "method '" + InvalidRequest.shorten(call.method())
                        + "' is not allowed for this path; it must be one of " + allowed);
        return HttpProblems.toResponse(Problem.of(refusal)).withHeader("Allow", allowed);
    }
}
