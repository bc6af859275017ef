package io.kvcluster.operator.console;

import io.kvcluster.operator.console.Problem.Reason;
import io.kvcluster.operator.resources.ClusterKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The routing table. */
final class Routes {
    interface Endpoint {
        ConsoleResponse handle(Call call);
    }

    /**
     * A request that matched a route.
     *
     * @param cluster the cluster in the path; empty for short paths
     * @param accept the Accept header, or an empty string
     */
    record Call(Optional<ClusterKey> cluster, Query query, String accept) {}

    /**
     * A path and its endpoint. {namespace} and {cluster} match any segment.
     *
     * @param parameters the allowed query parameters
     */
    record Route(String path, String about, List<String> parameters, Endpoint endpoint) {
        private static final String NAMESPACE = "{namespace}";
        private static final String CLUSTER = "{cluster}";

        /** Returns empty if the path does not match. Otherwise the inner value is the cluster in the path, if any. */
        Optional<Optional<ClusterKey>> match(String asked) {
            String[] mine = path.split("/", -1);
            String[] theirs = asked.split("/", -1);
            if (mine.length != theirs.length) {
                return Optional.empty();
            }
            String namespace = "";
            String cluster = "";
            for (int i = 0; i < mine.length; i++) {
                switch (mine[i]) {
                    case NAMESPACE -> namespace = theirs[i];
                    case CLUSTER -> cluster = theirs[i];
                    default -> {
                        if (!mine[i].equals(theirs[i])) {
                            return Optional.empty();
                        }
                    }
                }
            }
            return Optional.of(
                    path.contains(NAMESPACE) ? Optional.of(new ClusterKey(namespace, cluster)) : Optional.empty());
        }
    }

    private static final List<String> KEY = List.of("key", "keyEncoding");
    static final List<String> CHANGE = List.of("replicas", "replicationFactor", "zones", "replace");

    private static final String CLUSTER_PATH = "/clusters/{namespace}/{cluster}";

    private final List<Route> routes;

    Routes(List<Route> routes) {
        this.routes = routes;
    }

    static List<Route> ofClusters(ClusterViews views, TrafficMonitor monitor) {
        Endpoint nodes = call -> views.nodes(call.cluster());
        Endpoint mapping = call -> views.mapping(call.cluster(), call.query());
        Endpoint ring = call -> views.ring(call.cluster());
        Endpoint plan = call -> views.plan(call.cluster(), call.query());
        return List.of(
                route("/clusters", "list the clusters that this operator manages", _ -> views.clusters()),
                route(CLUSTER_PATH, "get a cluster's state, without its ring", call -> views.cluster(call.cluster())),
                route(CLUSTER_PATH + "/nodes", "list a cluster's members", nodes),
                route(
                        CLUSTER_PATH + "/traffic",
                        "get a cluster's recent requests, errors, latency and recovery point",
                        call -> views.traffic(call.cluster(), monitor)),
                new Route(CLUSTER_PATH + "/mapping", "get the partition and replicas of a key (?key=)", KEY, mapping),
                route(CLUSTER_PATH + "/ring", "get a cluster's ring in canonical form", ring),
                new Route(CLUSTER_PATH + "/plan", "preview the moves of a spec change (?replicas=)", CHANGE, plan),
                route("/nodes", "list the members of the only cluster", nodes),
                new Route(
                        "/mapping",
                        "get the partition and replicas of a key in the only cluster (?key=)",
                        KEY,
                        mapping),
                route("/ring", "get the ring of the only cluster", ring),
                new Route(
                        "/plan", "preview the moves of a spec change in the only cluster (?replicas=)", CHANGE, plan));
    }

    /** Creates a route without query parameters. */
    static Route route(String path, String about, Endpoint endpoint) {
        return new Route(path, about, List.of(), endpoint);
    }

    ConsoleResponse dispatch(String method, String path, @Nullable String rawQuery, String accept) {
        for (Route route : routes) {
            Optional<Optional<ClusterKey>> match = route.match(path);
            if (match.isPresent()) {
                if (!method.equals("GET") && !method.equals("HEAD")) {
                    return Problem.of(Reason.METHOD_NOT_ALLOWED, "method", method, "GET or HEAD")
                            .toResponse()
                            .with("Allow", "GET, HEAD");
                }
                Query query = Query.of(rawQuery, route.parameters());
                return route.endpoint().handle(new Call(match.get(), query, accept));
            }
        }
        String known = routes.stream().map(Route::path).collect(Collectors.joining(", "));
        return Problem.of(Reason.UNKNOWN_PATH, "path", path, "one of " + known).toResponse();
    }

    /** Returns the endpoint list served at the root path. */
    List<Listed> list() {
        return routes.stream()
                .map(route -> new Listed("GET", route.path(), route.about()))
                .toList();
    }

    record Listed(String method, String path, String about) {}
}
