package io.kvcluster.node.rpc.http;

import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.ClientListener;
import io.kvcluster.node.rpc.ClientSecurity;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.ListenAddresses;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.TlsAcceptor;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.memory.MemoryUse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The HTTP and HTTPS server for the JSON API, cluster information, probes and metrics. Its connections share the
 * core loops (ADR 41).
 */
public final class HttpServer {
    /** The heap of an idle connection. */
    private static final int CONNECTION_BYTES = 3 * 1024;

    private static final int TLS_CONNECTION_BYTES = 16 * 1024;

    private final EventLoops loops;
    private final Clock clock;
    private final RpcLimits limits;
    private final HttpOrigins origins;
    private final AdmissionControl admission;
    private final ResponseMemory responses;
    private final ResponseMemory watchEvents;
    private final HttpOperations operations;
    private final List<ClientListener> plaintext = new ArrayList<>();
    private final List<ClientListener> stopping = new ArrayList<>();
    private Optional<HttpsPorts> https = Optional.empty();

    private HttpServer(EventLoops loops, RpcBackend backend, Clock clock, RpcLimits limits, HttpOrigins origins) {
        this.loops = loops;
        this.clock = clock;
        this.limits = limits;
        this.origins = origins;
        admission = new AdmissionControl(limits);
        responses = ResponseMemory.start(limits.memory().account(MemoryUse.RESPONSES), clock, loops);
        watchEvents = ResponseMemory.start(limits.memory().account(MemoryUse.WATCH_EVENTS), clock, loops);
        operations = new HttpOperations(backend.keys(), new Deadlines(clock), limits.memory());
    }

    /**
     * Starts the server, and returns when it is listening. An HTTPS port that cannot be bound is logged and retried.
     *
     * @param httpsAddresses open while clientAuth is PERMISSIVE or REQUIRED
     * @throws IOException if a plaintext address cannot be bound
     */
    public static HttpServer start(
            ListenAddresses addresses,
            ListenAddresses httpsAddresses,
            EventLoops loops,
            ClientSecurity security,
            RpcBackend backend,
            Clock clock,
            RpcLimits limits,
            HttpOrigins origins)
            throws IOException {
        return start(
                addresses,
                httpsAddresses,
                loops,
                security,
                backend,
                clock,
                limits,
                origins,
                new TlsAcceptor(),
                HttpsPorts.RETRY_INTERVAL);
    }

    static HttpServer start(
            ListenAddresses addresses,
            ListenAddresses httpsAddresses,
            EventLoops loops,
            ClientSecurity security,
            RpcBackend backend,
            Clock clock,
            RpcLimits limits,
            HttpOrigins origins,
            TlsAcceptor tls,
            Duration retryInterval)
            throws IOException {
        HttpServer server = new HttpServer(loops, backend, clock, limits, origins);
        HttpRequestHandler main = server.handler(backend, security.access(), false);
        HttpRequestHandler leader = server.handler(backend.forwardingToLeader(), security.access(), false);
        server.plaintext.add(server.listen(addresses.main(), main, Optional.empty()));
        if (addresses.leader().isPresent()) {
            server.plaintext.add(server.listen(addresses.leader().get(), leader, Optional.empty()));
        }
        if (security.volume().current().isPresent()) {
            List<HttpsPorts.Port> ports = new ArrayList<>();
            ports.add(server.httpsPort(httpsAddresses.main(), main, tls));
            httpsAddresses.leader().ifPresent(address -> ports.add(server.httpsPort(address, leader, tls)));
            HttpsPorts https = new HttpsPorts(ports, tls, retryInterval);
            server.https = Optional.of(https);
            security.volume().listen(https::apply);
        }
        return server;
    }

    /**
     * Serves only health checks and metrics, for a node that cannot load its security volume. Other requests get 503.
     *
     * @throws IOException if the address cannot be bound
     */
    public static HttpServer startProbesOnly(
            InetSocketAddress address, EventLoops loops, RpcBackend backend, Clock clock, RpcLimits limits)
            throws IOException {
        HttpServer server = new HttpServer(loops, backend, clock, limits, HttpOrigins.SAME_ORIGIN_ONLY);
        server.plaintext.add(
                server.listen(address, server.handler(backend, AccessControl.NONE, true), Optional.empty()));
        return server;
    }

    private HttpRequestHandler handler(RpcBackend backend, AccessControl access, boolean probesOnly) {
        return new HttpRequestHandler(
                new HttpDispatcher(backend, operations, access, probesOnly),
                origins,
                admission,
                clock,
                limits,
                backend.tracing());
    }

    private HttpsPorts.Port httpsPort(InetSocketAddress address, HttpRequestHandler handler, TlsAcceptor tls) {
        return new HttpsPorts.Port(address, () -> listen(address, handler, Optional.of(tls)));
    }

    private ClientListener listen(InetSocketAddress address, HttpRequestHandler handler, Optional<TlsAcceptor> tls)
            throws IOException {
        return new ClientListener("HTTP", address, loops, clock, accepted -> {
            ClientConnections.Connection tracked =
                    limits.connections().add(accepted, tls.isPresent() ? TLS_CONNECTION_BYTES : CONNECTION_BYTES);
            return new ProtocolDetector(
                    tls,
                    (channel, connection) ->
                            new HttpChannel(channel, connection, tracked, handler, responses, watchEvents, clock));
        });
    }

    public int port() {
        return plaintext.getFirst().port();
    }

    /** Returns the HTTPS ports that are open, the main port first. Thread-safe. */
    public List<Integer> httpsPorts() {
        return https.map(HttpsPorts::openPorts).orElse(List.of());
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
        return admission.rejections() + responses.rejections() + watchEvents.rejections();
    }

    /** Returns the connections of all client ports. */
    public ClientConnections connections() {
        return limits.connections();
    }

    /** Closes the ports and the idle connections. Every other connection ends after its next response. */
    public void beginStop() {
        if (stopping.isEmpty()) {
            stopping.addAll(plaintext);
            https.ifPresent(ports -> stopping.addAll(ports.detach()));
            stopping.forEach(ClientListener::beginStop);
        }
    }

    /**
     * Calls {@link #beginStop}, blocks for up to the grace period until the connections have ended, and closes the rest.
     *
     * @return true if every request received a response
     */
    public boolean stop(Duration grace) {
        long deadlineNanos = clock.nanos() + grace.toNanos();
        beginStop();
        boolean drained = true;
        for (ClientListener listener : stopping) {
            drained &= listener.finishStop(Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanos())));
        }
        admission.close();
        return drained;
    }

    /** Closes the ports, after a brief wait for responses that are being written. */
    public void close() {
        https.ifPresent(ports -> ports.detach().forEach(ClientListener::stop));
        plaintext.forEach(ClientListener::stop);
    }
}
