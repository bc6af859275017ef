package io.kvcluster.node.rpc.http;

import io.helidon.common.socket.SocketOptions;
import io.helidon.webserver.WebServer;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.ListenAddresses;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The HTTP server for the JSON API, cluster information, probes and metrics. Each request runs on its own virtual
 * thread.
 */
public final class HttpServer {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final List<WebServer> servers;
    private final AdmissionControl admission;
    private final ResponseMemory responses;

    private HttpServer(List<WebServer> servers, AdmissionControl admission, ResponseMemory responses) {
        this.servers = servers;
        this.admission = admission;
        this.responses = responses;
    }

    /**
     * Starts the server, and returns when it is listening.
     *
     * @throws IOException if the address cannot be bound
     */
    public static HttpServer start(
            ListenAddresses addresses, RpcBackend backend, Clock clock, RpcLimits limits, HttpOrigins origins)
            throws IOException {
        AdmissionControl admission = new AdmissionControl(limits);
        ResponseMemory responses = new ResponseMemory(limits.httpResponseBytes(), clock);
        HttpOperations operations =
                new HttpOperations(backend.handler(), new Deadlines(clock), limits.httpResponseBytes());
        Function<HttpRoutes, HttpRequestHandler> gate = routes -> new HttpRequestHandler(
                routes, origins, admission, responses, clock, limits.bodyTimeout(), backend.tracing());
        List<WebServer> servers = new ArrayList<>();
        servers.add(listen(addresses.main(), gate.apply(new HttpRoutes(backend, operations))));
        if (addresses.leader().isPresent()) {
            RpcBackend forwarding = backend.forwardingToLeader();
            servers.add(listen(
                    addresses.leader().get(),
                    gate.apply(new HttpRoutes(forwarding, operations.withHandler(forwarding.handler())))));
        }
        return new HttpServer(servers, admission, responses);
    }

    private static WebServer listen(InetSocketAddress address, HttpRequestHandler gate) throws IOException {
        WebServer server = WebServer.builder()
                .bindAddress(address)
                // The node controls the shutdown order.
                .shutdownHook(false)
                .featuresDiscoverServices(false)
                .maxTcpConnections(RpcLimits.HTTP_CONNECTIONS)
                .maxPayloadSize(RpcLimits.BODY_BYTES)
                // Request decompression is disabled, because a small body could expand without limit.
                .contentEncoding(encodings -> encodings.contentEncodingsDiscoverServices(false))
                .connectionOptions(SocketOptions.builder()
                        .readTimeout(READ_TIMEOUT)
                        .tcpNoDelay(true)
                        .build())
                .protocolsDiscoverServices(false)
                .addConnectionSelector(new HttpConnections(new DirectRouting(gate)))
                .directHandlers(HttpTransportProblems.handlers())
                .build();
        try {
            server.start();
        } catch (UncheckedIOException e) {
            throw new IOException("cannot listen for HTTP on " + address, e.getCause());
        }
        return server;
    }

    public int port() {
        return servers.getFirst().port();
    }

    /** Returns the number of in-flight requests. Thread-safe. */
    public int inFlightRequests() {
        return admission.inFlightRequests();
    }

    /**
     * Returns the number of requests rejected by admission control or the response memory limit since startup.
     * Thread-safe.
     */
    public long overloadRejections() {
        return admission.rejections() + responses.rejections();
    }

    /**
     * Shuts down gracefully. Rejects new client requests (503, SHUTTING_DOWN) while still serving probes, blocks for up
     * to the grace period until in-flight requests complete, then closes.
     *
     * @return true if every request received a response
     */
    public boolean stop(Duration grace) throws InterruptedException {
        admission.close();
        boolean drained = admission.awaitIdle(grace);
        servers.forEach(WebServer::stop);
        return drained;
    }
}
