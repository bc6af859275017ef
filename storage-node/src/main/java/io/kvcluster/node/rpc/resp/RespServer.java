package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.lookup.Lookups;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.redis.RedisStats;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.ClientListener;
import io.kvcluster.node.rpc.ClientSecurity;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.TlsAcceptor;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.proto.admin.RefusedRedisCommand;
import io.kvcluster.security.SecurityVolume;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Redis port. Its connections share the core loops (ADR 41). Thread-safe. */
public final class RespServer {
    static final int MAX_CONNECTIONS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(RespServer.class);

    /**
     * What the port needs besides the backend of the other client ports.
     *
     * @param flushedAll runs on any thread when FLUSHALL has deleted all keys
     */
    public record Setup(
            RedisSettings settings,
            ScriptThreads scripts,
            Lookups lookups,
            ClusterState cluster,
            RandomGenerator random,
            Runnable flushedAll) {}

    private final RespServices services;
    private final TlsAcceptor acceptor = new TlsAcceptor();
    private final ClientListener listener;
    private volatile boolean offersTls;
    private volatile long lastCommandNanos;
    private volatile long closeNanos;

    /**
     * Returns when the server is listening.
     *
     * @throws IOException if the address cannot be bound
     */
    public RespServer(
            InetSocketAddress address,
            EventLoops loops,
            ClientSecurity security,
            RpcBackend backend,
            Clock clock,
            RpcLimits limits,
            Setup setup)
            throws IOException {
        ResponseMemory responses = ResponseMemory.start(limits.memory().account(MemoryUse.RESPONSES), clock, loops);
        services = services(backend, security.access(), clock, limits, responses, setup);
        security.volume().listen(this::useCertificates);
        listener = new ClientListener(
                "Redis clients", address, loops, clock, channel -> accept(channel, limits.connections()));
    }

    static RespServices services(
            RpcBackend backend,
            AccessControl access,
            Clock clock,
            RpcLimits limits,
            ResponseMemory responses,
            Setup setup) {
        return new RespServices(
                backend,
                access,
                setup.settings(),
                setup.scripts(),
                setup.lookups(),
                new RedisStats(),
                new AdmissionControl(limits),
                responses,
                clock,
                setup.cluster(),
                new Identifiers(setup.random()),
                new ScriptTurns(),
                new KeyCounts(backend.keys(), clock),
                new AtomicBoolean(),
                new PipelinedWriters(clock),
                setup.flushedAll());
    }

    private void useCertificates(SecurityVolume volume) {
        try {
            if (TlsAcceptor.isOffered(volume)) {
                acceptor.use(volume);
            }
            offersTls = TlsAcceptor.isOffered(volume);
        } catch (GeneralSecurityException | RuntimeException failure) {
            LOG.error(
                    "event=resp_certificates_failed revision={}: keeping the previous certificates",
                    volume.settings().getRevision(),
                    failure);
        }
    }

    private RespChannel accept(Channel channel, ClientConnections connections) {
        RespChannel handler =
                new RespChannel(channel, this, services, connections.add(channel, RespChannel.CONNECTION_BYTES));
        RedisStats stats = services.stats();
        if (stats.connections.incrementAndGet() > MAX_CONNECTIONS) {
            stats.connections.decrementAndGet();
            stats.rejected.increment();
            handler.refuse("ERR max number of clients reached: each node accepts " + MAX_CONNECTIONS + " connections");
        } else {
            var _ = channel.closeFuture().addListener(_ -> stats.connections.decrementAndGet());
        }
        return handler;
    }

    Optional<TlsAcceptor> tls() {
        return offersTls ? Optional.of(acceptor) : Optional.empty();
    }

    long nanosUntilLastCommand() {
        return lastCommandNanos - services.clock().nanos();
    }

    public int port() {
        return listener.port();
    }

    public RedisStats stats() {
        return services.stats();
    }

    /** For the node's status. */
    public List<RefusedRedisCommand> recentRefusals() {
        return stats().refusals.recent(services.clock().nanos()).stream()
                .map(kind -> RefusedRedisCommand.newBuilder()
                        .setCommand(kind.command())
                        .setCause(kind.cause().label)
                        .build())
                .toList();
    }

    public int inFlightRequests() {
        return services.admission().inFlightRequests();
    }

    public long overloadRejections() {
        return services.admission().rejections() + services.responses().rejections();
    }

    /** Closes the port, and ends each connection when it is idle. After half of the grace period, no further command starts. */
    public void beginStop(Duration grace) {
        lastCommandNanos = services.clock().nanos() + grace.toNanos() / 2;
        closeNanos = services.clock().nanos() + grace.toNanos();
        listener.beginStop();
    }

    /** Blocks until the connections have ended or the grace period has passed. Returns true if none was left. */
    public boolean finishStop() {
        return listener.finishStop(Math.max(
                0, TimeUnit.NANOSECONDS.toMillis(closeNanos - services.clock().nanos())));
    }
}
