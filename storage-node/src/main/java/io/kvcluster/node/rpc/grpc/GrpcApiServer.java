package io.kvcluster.node.rpc.grpc;

import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.kvcluster.node.link.ReplicationEndpoint;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.ArchiveAccess;
import io.kvcluster.node.rpc.ClientSecurity;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.ListenAddresses;
import io.kvcluster.node.rpc.RepairAccess;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.security.HandshakePacer;
import io.kvcluster.node.security.TlsDetection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;

/**
 * The gRPC server for clients: KvService, ClusterService, RepairService, ArchiveService, RelayService, grpc.health.v1 and reflection. It also serves ReplicationService to a linked cluster.
 */
public final class GrpcApiServer {
    /** At shutdown, the time for a client to read the end of its watches. */
    private static final Duration WATCH_DRAIN = Duration.ofSeconds(1);

    /** gRPC logs a stack trace for each call that a client cancels before it has the whole response. */
    private static final Logger HANDLER_LOG = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    static {
        HANDLER_LOG.setFilter(line -> !"Stream Error".equals(line.getMessage()));
    }

    private record Listener(Server server, GrpcSessions sessions) {}

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final GrpcHealth health;
    private final AdmissionControl admission;

    private final GrpcConnections connections;
    private final GrpcRelay relay;
    private final EventLoops eventLoops;
    private final Clock clock;
    private final AccessInterceptor access;
    private final ServerCredentials credentials;

    private GrpcApiServer(
            EventLoops eventLoops, RpcBackend backend, Clock clock, RpcLimits limits, ClientSecurity security) {
        this.access = new AccessInterceptor(security.access(), eventLoops);
        this.credentials = TlsDetection.credentials(
                security.volume().derive(GrpcTls::server), HandshakePacer.onEach(eventLoops.loops(1), clock));
        this.health = new GrpcHealth(backend.health());
        this.admission = new AdmissionControl(limits);
        this.connections = new GrpcConnections(limits, admission, eventLoops, clock);
        this.relay = new GrpcRelay(
                backend.cluster(),
                new MemberChannels(eventLoops, this::port, security.volume()),
                eventLoops.group().next());
        this.eventLoops = eventLoops;
        this.clock = clock;
    }

    /**
     * Starts the server, and returns when it is listening.
     *
     * @param eventLoops the loops that serve connections; the caller closes them
     * @param replication serves the nodes of a linked cluster; if empty, their calls fail with UNIMPLEMENTED
     * @throws IOException if the address cannot be bound
     */
    public static GrpcApiServer start(
            ListenAddresses addresses,
            EventLoops eventLoops,
            RpcBackend backend,
            RepairAccess repairs,
            ArchiveAccess archive,
            Optional<ReplicationEndpoint> replication,
            Clock clock,
            RpcLimits limits,
            ClientSecurity security)
            throws IOException {
        GrpcApiServer started = new GrpcApiServer(eventLoops, backend, clock, limits, security);
        List<ServerServiceDefinition> linkServices =
                replication.map(endpoint -> new GrpcReplication(endpoint, security.volume()).bindService()).stream()
                        .toList();
        started.listen(addresses.main(), backend, repairs, archive, linkServices);
        if (addresses.leader().isPresent()) {
            started.listen(addresses.leader().get(), backend.forwardingToLeader(), repairs, archive, linkServices);
        }
        return started;
    }

    private void listen(
            InetSocketAddress address,
            RpcBackend backend,
            RepairAccess repairs,
            ArchiveAccess archive,
            List<ServerServiceDefinition> linkServices)
            throws IOException {

        Deadlines deadlines = new Deadlines(clock);
        GrpcSessions sessions = new GrpcSessions(admission, backend, deadlines, eventLoops);
        AdmissionInterceptor gate = new AdmissionInterceptor(admission);
        Server server = NettyServerBuilder.forAddress(address, credentials)
                .channelFactory(() -> connections.newServerChannel(eventLoops.serverChannel()))
                .addTransportFilter(connections)
                .addTransportFilter(access)
                .intercept(access)
                .intercept(connections)
                .flowControlWindow(GrpcConnection.STREAM_WINDOW_BYTES)
                .bossEventLoopGroup(eventLoops.group())
                .workerEventLoopGroup(eventLoops.group())
                // Handlers only decode and dispatch, which is cheaper than a handoff to a thread pool.
                .directExecutor()
                .addService(sessions.bindInto(gate.guard(new GrpcKv(backend, deadlines, eventLoops).bindService())))
                .addService(gate.guard(new GrpcCluster(backend.info(), backend.cluster()).bindService()))
                .addService(gate.guard(new GrpcRepair(repairs).bindService()))
                .addService(gate.guard(new GrpcArchive(archive).bindService()))
                .addService(gate.guard(relay.bindService()))
                .addServices(linkServices)
                .addServices(health.withReflection())
                .addStreamTracerFactory(new UnsampledHealthChecks())
                .maxInboundMessageSize(RpcLimits.TRANSPORT_MESSAGE_BYTES)
                .maxInboundMetadataSize(RpcLimits.METADATA_BYTES)
                .maxConcurrentCallsPerConnection(RpcLimits.GRPC_CALLS_PER_CONNECTION)
                // Clients send a keepalive ping on idle connections every 10 s.
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(30, TimeUnit.SECONDS)
                .keepAliveTimeout(10, TimeUnit.SECONDS)
                .build();
        GrpcPermissions.requireDeclared(server.getServices());
        listeners.add(new Listener(server.start(), sessions));
    }

    public int port() {
        return listeners.getFirst().server().getPort();
    }

    List<ServerServiceDefinition> services() {
        return listeners.getFirst().server().getServices();
    }

    /** Notifies health watchers that the node's health has changed. Thread-safe. */
    public void healthChanged() {
        health.refresh();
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
        return admission.rejections() + connections.rejections();
    }

    /** Asks clients to close their sessions and connections. The ports stay open, and all requests are served. */
    public void beginDrain() {
        listeners.forEach(listener -> listener.sessions().close());
        connections.beginDrain();
    }

    /** Closes the ports, and asks the remaining clients to close their sessions and connections. */
    public void beginStop() {
        if (stopping.getAndSet(true)) {
            return;
        }
        health.close();
        for (Listener listener : listeners) {
            listener.sessions().close();
            listener.server().shutdown();
        }
    }

    /**
     * Calls {@link #beginStop}, blocks for up to the grace period until requests complete and clients acknowledge the
     * shutdown, and closes the remaining connections. Requests are rejected only in the last quarter of that period.
     *
     * @return true if every request received a response
     */
    public boolean stop(Duration grace) throws InterruptedException {
        long deadlineNanos = clock.nanos() + grace.toNanos();
        long lastRequestNanos = deadlineNanos - grace.toNanos() / 4;
        beginStop();
        if (admission.awaitIdle(until(lastRequestNanos))) {
            closeStalledWatches(lastRequestNanos);
        }
        // A client that has not seen the shutdown yet may have a request in transit. gRPC closes each connection once
        // its client has acknowledged the shutdown and has no open calls.
        var _ = awaitTermination(lastRequestNanos);
        // A rejection lets a client retry on another node, whereas a closed connection leaves the outcome unknown.
        admission.close();
        boolean drained = admission.awaitIdle(until(deadlineNanos));
        drained &= awaitTermination(deadlineNanos);
        for (Listener listener : listeners) {
            listener.server().shutdownNow();
            listener.server().awaitTermination(5, TimeUnit.SECONDS);
        }
        relay.close();
        return drained;
    }

    /** gRPC keeps an ended call open until the client has read its messages. */
    private void closeStalledWatches(long latestNanos) throws InterruptedException {
        long now = clock.nanos();
        if (!awaitTermination(now + Math.min(WATCH_DRAIN.toNanos(), latestNanos - now))
                && admission.awaitIdle(until(latestNanos))) {
            connections.closeWatching();
        }
    }

    private boolean awaitTermination(long deadlineNanos) throws InterruptedException {
        boolean terminated = true;
        for (Listener listener : listeners) {
            terminated &=
                    listener.server().awaitTermination(until(deadlineNanos).toNanos(), TimeUnit.NANOSECONDS);
        }
        return terminated;
    }

    private Duration until(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - clock.nanos()));
    }
}
