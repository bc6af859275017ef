package io.kvcluster.node.rpc.http;

import io.helidon.common.socket.SocketOptions;
import io.helidon.webserver.WebServer;
import io.kvcluster.node.rpc.Admission;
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

/** The HTTP port: the same operations as JSON, what the node knows, probes and metrics. Each request has its own virtual thread. */
public final class HttpServer {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final List<WebServer> servers;
    private final Admission admission;
    private final ResponseMemory responses;

    private HttpServer(List<WebServer> servers, Admission admission, ResponseMemory responses) {
        this.servers = servers;
        this.admission = admission;
        this.responses = responses;
    }

    /**
     * Listens when it returns.
     *
     * @throws IOException when the address cannot be bound
     */
    public static HttpServer start(
            ListenAddresses addresses, RpcBackend backend, Clock clock, RpcLimits limits, HttpOrigins origins)
            throws IOException {
        Admission admission = new Admission(limits);
        ResponseMemory responses = new ResponseMemory(limits.httpAnswerBytes(), clock);
        HttpOperations operations =
                new HttpOperations(backend.handler(), new Deadlines(clock), limits.httpAnswerBytes());
        Function<HttpRoutes, HttpGate> gate = routes ->
                new HttpGate(routes, origins, admission, responses, clock, limits.bodyTimeout(), backend.tracing());
        List<WebServer> servers = new ArrayList<>();
        servers.add(listen(addresses.main(), gate.apply(new HttpRoutes(backend, operations))));
        if (addresses.leader().isPresent()) {
            RpcBackend forwarding = backend.forwardingToLeader();
            servers.add(listen(
                    addresses.leader().get(),
                    gate.apply(new HttpRoutes(forwarding, operations.through(forwarding.handler())))));
        }
        return new HttpServer(servers, admission, responses);
    }

    private static WebServer listen(InetSocketAddress address, HttpGate gate) throws IOException {
        WebServer server = WebServer.builder()
                .bindAddress(address)
                // The root stops servers in its own order.
                .shutdownHook(false)
                .featuresDiscoverServices(false)
                .maxTcpConnections(RpcLimits.HTTP_CONNECTIONS)
                .maxPayloadSize(RpcLimits.BODY_BYTES)
                // Bodies are not decompressed: a small one could grow without end.
                .contentEncoding(encodings -> encodings.contentEncodingsDiscoverServices(false))
                .connectionOptions(SocketOptions.builder()
                        .readTimeout(READ_TIMEOUT)
                        .tcpNoDelay(true)
                        .build())
                .protocolsDiscoverServices(false)
                .addConnectionSelector(new HttpConnections(new GateRouting(gate)))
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

    /** Requests under way. Any thread. */
    public int requests() {
        return admission.requests();
    }

    /** Requests refused since start because too many, or too many bytes of them or of answers, were under way. Any thread. */
    public long overloaded() {
        return admission.refused() + responses.refused();
    }

    /**
     * Takes no new requests of clients (503, SHUTTING_DOWN) but still answers probes, waits for those under way, at most so
     * long, then closes. Blocks.
     *
     * @return true when all were answered
     */
    public boolean stop(Duration grace) throws InterruptedException {
        admission.close();
        boolean drained = admission.awaitIdle(grace);
        servers.forEach(WebServer::stop);
        return drained;
    }
}
