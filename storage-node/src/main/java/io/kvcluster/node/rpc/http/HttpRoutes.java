package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.wire.InvalidRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routing table. A new endpoint needs an entry here, a handler, and an entry in openapi.json. Every GET route also
 * serves HEAD.
 */
final class HttpRoutes {
    interface Endpoint {
        HttpReply handle(HttpCall call);
    }

    /** @param path an exact path, or a prefix followed by {key} */
    private record Route(String method, String path, String summary, Endpoint endpoint) {
        boolean matchesPath(String rawPath) {
            return path.endsWith(KEY)
                    ? rawPath.startsWith(path.substring(0, path.length() - KEY.length()))
                    : rawPath.equals(path);
        }

        boolean matchesMethod(String askedMethod) {
            return method.equals(askedMethod) || (method.equals("GET") && askedMethod.equals("HEAD"));
        }
    }

    private static final String KEY = "{key}";

    private final List<Route> routes;

    HttpRoutes(RpcBackend backend, HttpOperations operations) {
        DeleteWarning deleteWarning = new DeleteWarning(backend.cluster());
        HttpKv kv = new HttpKv(operations, deleteWarning);
        HttpCompatEndpoints forms = new HttpCompatEndpoints(operations);
        HttpBatch batch = new HttpBatch(operations, deleteWarning);
        HttpKeys keys = new HttpKeys(backend.keys(), backend.finder(), operations);
        HttpWatch watch = new HttpWatch(backend.watcher(), operations);
        HttpCluster cluster = new HttpCluster(backend.info(), backend.cluster());
        HttpNode node = new HttpNode(backend);
        HttpOpenApi openApi = new HttpOpenApi();
        routes = List.of(
                new Route("GET", "/kv/{key}", "read a value", kv::get),
                new Route("PUT", "/kv/{key}", "write a value", kv::put),
                new Route("DELETE", "/kv/{key}", "delete a value", kv::delete),
                new Route("GET", "/kv", "read a value by ?key=; the response includes a found field", forms::find),
                new Route("PUT", "/kv", "write a value, with the key in the body", forms::write),
                new Route("POST", "/write", "write a value, with the key in the body", forms::write),
                new Route("GET", "/read/{key}", "read a value; the response includes a found field", forms::read),
                new Route("POST", "/batch", "run independent operations (not a transaction)", batch::post),
                new Route(
                        "GET",
                        "/keys",
                        "list the cluster's keys by ?prefix=, or the keys in this node's replica of a ?partition=",
                        keys::get),
                new Route(
                        "GET",
                        HttpWatch.PATH,
                        "stream the changes of a ?key= or ?prefix= as server-sent events",
                        watch::get),
                new Route("GET", "/mapping", "get the partition and replicas of a ?key=", cluster::mapping),
                new Route("GET", "/nodes", "list the members and their status as seen by this node", cluster::nodes),
                new Route("GET", "/ring", "get this node's current ring", cluster::ring),
                new Route("GET", "/health", "check node health; 503 if the node is not ready", node::ready),
                new Route("GET", "/health/live", "liveness probe; 503 if the node needs a restart", node::live),
                new Route(
                        "GET", "/health/ready", "readiness probe; 503 if clients should use another node", node::ready),
                new Route("GET", "/status", "get node health and replication settings", node::status),
                new Route("GET", "/metrics", "get metrics in Prometheus or OpenMetrics format", node::metrics),
                new Route("GET", "/openapi", "get the OpenAPI 3.1 document", openApi::document),
                new Route(
                        "GET",
                        "/",
                        "get the node's identity and the list of endpoints",
                        call -> node.index(call, this)));
    }

    HttpReply dispatch(HttpCall call) {
        if (call.method().equals("OPTIONS") && call.path().equals("*")) {
            return new HttpReply(
                    204,
                    "application/json",
                    new byte[0],
                    Map.of("Allow", "GET, HEAD, PUT, DELETE, POST, OPTIONS"),
                    false);
        }
        List<Route> matchingRoutes =
                routes.stream().filter(route -> route.matchesPath(call.path())).toList();
        if (matchingRoutes.isEmpty()) {
            return unknownPath(call);
        }
        return matchingRoutes.stream()
                .filter(route -> route.matchesMethod(call.method()))
                .findFirst()
                .map(route -> route.endpoint().handle(call))
                .or(() -> HttpWatch.preflight(call))
                .orElseGet(() -> wrongMethod(call, matchingRoutes));
    }

    /** The template of the route that serves the path, such as {@code /kv/{key}}; null if there is none. */
    @Nullable String template(String rawPath) {
        return routes.stream()
                .filter(route -> route.matchesPath(rawPath))
                .map(Route::path)
                .findFirst()
                .orElse(null);
    }

    /** Returns true for probe, status and metrics paths, which bypass admission control. */
    static boolean isMonitoringPath(String path) {
        return path.startsWith("/health") || path.equals("/metrics") || path.equals("/status");
    }

    void list(ArrayNode json) {
        for (Route route : routes) {
            ObjectNode each = json.addObject();
            each.put("method", route.method());
            each.put("path", route.path());
            each.put("about", route.summary());
        }
    }

    private HttpReply unknownPath(HttpCall call) {
        String paths = routes.stream().map(Route::path).distinct().collect(Collectors.joining(", "));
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
