package io.kvcluster.kubeapi.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.kind.Catalog;
import io.kvcluster.kubeapi.resource.Resources;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the Kubernetes API over plain HTTP on the loopback address. {@link ApiAccess} authenticates local
 * programs. Requests with a foreign {@code Origin} or {@code Host} header are rejected to block access from web pages. Each
 * request runs on a virtual thread.
 */
public final class ApiServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);
    private static final Set<String> HOSTS = Set.of("localhost", "127.0.0.1");
    private static final int BACKLOG = 128;

    static {
        // The JDK server reads these properties on first use. Without nodelay, small chunks wait for the peer's ACK.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        System.setProperty("sun.net.httpserver.idleInterval", "300");
        System.setProperty("sun.net.httpserver.maxIdleConnections", "1000");
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("api-", 0).factory());
    private final Resources resources;
    private final ResourceHandler resourceHandler;
    private final ApiAccess access;
    private final RequestAuditor audit;
    private volatile boolean stopping;

    private ApiServer(Resources resources, PodLogs logs, Clock clock, int port, ApiAccess access, RequestAuditor audit)
            throws IOException {
        this.resources = resources;
        this.access = access;
        this.audit = audit;
        this.resourceHandler = new ResourceHandler(resources, logs, clock, () -> stopping);
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port), BACKLOG);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /**
     * Starts a server on the loopback address.
     *
     * @param port 0 selects a free port
     * @throws IOException if the port is in use
     */
    public static ApiServer start(Resources resources, PodLogs logs, Clock clock, int port, ApiAccess access)
            throws IOException {
        return start(resources, logs, clock, port, access, RequestAuditor.NONE);
    }

    /** Starts a server that reports each request to {@code audit}. */
    public static ApiServer start(
            Resources resources, PodLogs logs, Clock clock, int port, ApiAccess access, RequestAuditor audit)
            throws IOException {
        return new ApiServer(resources, logs, clock, port, access, audit);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    public String url() {
        return "http://127.0.0.1:" + port();
    }

    private void handle(HttpExchange exchange) {
        ApiExchange call = new ApiExchange(exchange);
        try {
            audit.received(call.method(), exchange.getRequestURI().getPath(), call.flag("watch"));
            checkCaller(call);
            access.check(call);
            if (call.header("Upgrade").equalsIgnoreCase("websocket")) {
                // An empty 200 response makes clients that prefer WebSocket watches fall back to plain HTTP.
                call.respond(200, "application/json", new byte[0]);
                return;
            }
            route(call);
        } catch (ApiError e) {
            respondWithError(call, e);
        } catch (IOException e) {
            LOG.debug("client disconnected during {} {}: {}", call.method(), call.path(), e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("unexpected error while handling {} {}", call.method(), call.path(), e);
            respondWithError(call, ApiError.internal(String.valueOf(e)));
        } finally {
            call.close();
        }
    }

    private static void checkCaller(ApiExchange call) {
        String host = call.header("Host").replaceFirst(":\\d+$", "");
        if (!HOSTS.contains(host)) {
            throw ApiError.forbiddenRequest("the Host header must be localhost or 127.0.0.1, got \"" + host + "\"");
        }
        String origin = call.header("Origin");
        if (!origin.isEmpty() && !origin.equals("http://" + call.header("Host"))) {
            throw ApiError.forbiddenRequest("cross-origin requests from a browser are not allowed");
        }
    }

    private static void respondWithError(ApiExchange call, ApiError error) {
        try {
            call.respond(error.code(), error.toStatus());
        } catch (IOException e) {
            LOG.debug("client disconnected before the error response was sent: {}", e.getMessage());
        }
    }

    private void route(ApiExchange call) throws IOException {
        List<String> path = call.path();
        Catalog catalog = resources.catalog();
        switch (path.isEmpty() ? "" : path.get(0)) {
            case "version" -> call.respond(200, ApiDiscovery.version());
            case "healthz", "livez", "readyz" -> call.respond(200, "text/plain", "ok".getBytes(StandardCharsets.UTF_8));
            case "openapi" -> openApi(call, catalog, path);
            case "api" -> routeCoreGroup(call, catalog, path);
            case "apis" -> routeNamedGroup(call, catalog, path);
            default -> throw ApiError.noSuchPath();
        }
    }

    private static void openApi(ApiExchange call, Catalog catalog, List<String> path) throws IOException {
        if (path.equals(List.of("openapi", "v2"))) {
            call.respond(200, OpenApi.V2_TYPE, OpenApi.emptyV2());
            return;
        }
        if (path.size() < 2 || !path.get(1).equals("v3")) {
            throw ApiError.noSuchPath();
        }
        switch (path.size()) {
            case 2 -> call.respond(200, OpenApi.index(catalog));
            case 4 -> call.respond(200, OpenApi.document(catalog, "", path.get(3)));
            case 5 -> call.respond(200, OpenApi.document(catalog, path.get(3), path.get(4)));
            default -> throw ApiError.noSuchPath();
        }
    }

    private void routeCoreGroup(ApiExchange call, Catalog catalog, List<String> path) throws IOException {
        if (path.size() == 1) {
            call.respond(200, ApiDiscovery.core());
        } else if (!path.get(1).equals("v1")) {
            throw ApiError.noSuchPath();
        } else if (path.size() == 2) {
            call.respond(200, ApiDiscovery.resources(catalog, "", "v1"));
        } else {
            resourceHandler.handle(call, "", "v1", path.subList(2, path.size()));
        }
    }

    private void routeNamedGroup(ApiExchange call, Catalog catalog, List<String> path) throws IOException {
        if (path.size() == 1) {
            call.respond(200, ApiDiscovery.groups(catalog));
            return;
        }
        if (call.method().equals("POST") && path.equals(SelfSubjectRules.PATH)) {
            call.respond(201, SelfSubjectRules.of(call.object()));
            return;
        }
        String group = path.get(1);
        if (!catalog.groups().contains(group)) {
            throw ApiError.noSuchPath();
        }
        if (path.size() == 2) {
            call.respond(200, ApiDiscovery.group(catalog, group));
        } else if (!catalog.versions(group).contains(path.get(2))) {
            throw ApiError.noSuchPath();
        } else if (path.size() == 3) {
            call.respond(200, ApiDiscovery.resources(catalog, group, path.get(2)));
        } else {
            resourceHandler.handle(call, group, path.get(2), path.subList(3, path.size()));
        }
    }

    /** Stops immediately, ending open watches and closing connections. */
    @Override
    public void close() {
        stopping = true;
        server.stop(0);
        threads.shutdownNow();
    }
}
