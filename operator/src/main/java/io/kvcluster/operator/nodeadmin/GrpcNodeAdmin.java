package io.kvcluster.operator.nodeadmin;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Ports;
import io.kvcluster.proto.admin.FetchRingRequest;
import io.kvcluster.proto.admin.FetchRingResponse;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import io.netty.channel.ChannelOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link NodeAdmin} over gRPC. One thread owns all watches and publishes their states for readers. */
public final class GrpcNodeAdmin implements NodeAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcNodeAdmin.class);
    private static final int MAX_MESSAGE_BYTES = 8 * 1024 * 1024;
    private static final long TICK_MILLIS = 100;
    /** Short, because a dead machine drops connection attempts instead of refusing them. */
    private static final int CONNECT_TIMEOUT_MILLIS = 1500;

    private static final long FETCH_DEADLINE_SECONDS = 2;
    private static final long PUSH_DEADLINE_SECONDS = 5;

    private final ScheduledExecutorService timer;
    private final Executor loop;
    private final BiFunction<NodeTarget, Optional<OperatorTls>, ManagedChannel> opener;
    private final Map<ClusterKey, Map<String, Route>> routes = new ConcurrentHashMap<>();
    private final InstantSource clock;
    private final Map<ClusterKey, Map<NodeTarget, NodeWatch>> watches = new ConcurrentHashMap<>();
    private final Map<ClusterKey, Instant> watchedSince = new ConcurrentHashMap<>();
    private volatile Listener listener = cluster -> {};

    public GrpcNodeAdmin(InstantSource clock) {
        this(clock, (target, tls) -> channel(target.address(), Ports.PEER, tls));
    }

    GrpcNodeAdmin(InstantSource clock, BiFunction<NodeTarget, Optional<OperatorTls>, ManagedChannel> opener) {
        this.clock = clock;
        this.opener = opener;
        this.timer = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name("node-admin").daemon().factory());
        this.loop = task -> {
            try {
                timer.execute(task);
            } catch (RejectedExecutionException _) {
                // Already closed: drop the final messages of terminating streams.
            }
        };
        timer.scheduleAtFixedRate(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void listen(Listener newListener) {
        listener = newListener;
    }

    @Override
    public void route(ClusterKey cluster, Map<String, Route> byUid) {
        routes.put(cluster, Map.copyOf(byUid));
    }

    @Override
    public void watch(ClusterKey cluster, Set<NodeTarget> nodes, Duration downAfter) {
        Set<NodeTarget> wanted = Set.copyOf(nodes);
        watchedSince.computeIfAbsent(cluster, _ -> clock.instant());
        loop.execute(() -> {
            Map<NodeTarget, NodeWatch> current = watches.computeIfAbsent(cluster, _ -> new ConcurrentHashMap<>());
            current.forEach((target, watch) -> {
                if (!wanted.contains(target)) {
                    watch.close();
                    current.remove(target);
                }
            });
            for (NodeTarget target : wanted) {
                NodeWatch watch = current.computeIfAbsent(
                        target,
                        _ -> new NodeWatch(
                                channels(cluster, target), clock, loop, downAfter, () -> listener.changed(cluster)));
                watch.downAfter(downAfter);
                watch.tick();
            }
        });
    }

    @Override
    public void forget(ClusterKey cluster) {
        watchedSince.remove(cluster);
        routes.remove(cluster);
        loop.execute(() -> {
            Map<NodeTarget, NodeWatch> ended = watches.remove(cluster);
            if (ended != null) {
                ended.values().forEach(NodeWatch::close);
            }
        });
    }

    @Override
    public Map<String, WatchState> states(ClusterKey cluster) {
        Map<String, WatchState> states = new HashMap<>();
        watches.getOrDefault(cluster, Map.of()).forEach((target, watch) -> states.put(target.uid(), watch.state()));
        return Map.copyOf(states);
    }

    @Override
    public Optional<Instant> watchedSince(ClusterKey cluster) {
        return Optional.ofNullable(watchedSince.get(cluster));
    }

    @Override
    public Optional<RingCheck> fetchRing(NodeTarget node) {
        Optional<ManagedChannel> channel = open(node);
        if (channel.isEmpty()) {
            return Optional.empty();
        }
        try {
            FetchRingResponse response = NodeAdminServiceGrpc.newBlockingStub(channel.get())
                    .withDeadlineAfter(FETCH_DEADLINE_SECONDS, TimeUnit.SECONDS)
                    .fetchRing(FetchRingRequest.getDefaultInstance());
            return response.hasRing() ? Optional.of(Ring.of(response.getRing())) : Optional.empty();
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        } finally {
            channel.get().shutdownNow();
        }
    }

    @Override
    public PushOutcome push(ClusterKey cluster, NodeTarget node, Publication publication) {
        NodeWatch watch = watches.getOrDefault(cluster, Map.of()).get(node);
        if (watch == null) {
            return new PushOutcome.Failed("the pod is no longer watched");
        }
        Optional<NodeChannels.Channel> channel = watch.channels().forCalls();
        if (channel.isEmpty()) {
            return new PushOutcome.Failed(Route.UNAVAILABLE);
        }
        try {
            PushOutcome outcome = AdminMessages.outcome(
                    NodeAdminServiceGrpc.newBlockingStub(channel.get().grpc())
                            .withDeadlineAfter(PUSH_DEADLINE_SECONDS, TimeUnit.SECONDS)
                            .pushRing(AdminMessages.request(publication)));
            if (outcome instanceof PushOutcome.Acknowledged) {
                loop.execute(() -> watch.acknowledged(publication));
            }
            return outcome;
        } catch (StatusRuntimeException e) {
            return new PushOutcome.Failed(CallFailures.describe(e));
        }
    }

    @Override
    public BackupCalls backupService(NodeTarget node) {
        return new GrpcBackupCalls(() -> open(node));
    }

    @Override
    public void close() {
        timer.execute(() -> watches.values().forEach(nodes -> nodes.values().forEach(NodeWatch::close)));
        timer.shutdown();
    }

    private void tick() {
        try {
            watches.values().forEach(nodes -> nodes.values().forEach(NodeWatch::tick));
        } catch (RuntimeException e) {
            // An exception would cancel the periodic task and freeze every node's state.
            LOG.error("failed to update the node watches; retrying on the next tick", e);
        }
    }

    private NodeChannels channels(ClusterKey cluster, NodeTarget node) {
        return new NodeChannels(
                () -> routes.getOrDefault(cluster, Map.of()).getOrDefault(node.uid(), Route.NONE),
                tls -> opener.apply(node, tls));
    }

    /** Opens a channel that the caller must close, or returns empty if the pod's route allows none. */
    private Optional<ManagedChannel> open(NodeTarget node) {
        return routes.entrySet().stream()
                .filter(cluster -> cluster.getValue().containsKey(node.uid()))
                .findFirst()
                .flatMap(cluster -> channels(cluster.getKey(), node).forCalls())
                .map(NodeChannels.Channel::grpc);
    }

    /** With TLS, verifies the nodes' fixed name instead of the address, which changes. */
    static ManagedChannel channel(String address, int port, Optional<OperatorTls> tls) {
        ChannelCredentials credentials = tls.map(present -> TlsChannelCredentials.newBuilder()
                        .keyManager(TlsManagers.keyManager(present.certificate()))
                        .trustManager(TlsManagers.trustManager(present.trust()))
                        .build())
                .orElseGet(InsecureChannelCredentials::create);
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address, port, credentials);
        if (tls.isPresent()) {
            builder.overrideAuthority(TlsNames.NODE);
        }
        return builder.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .disableRetry()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .build();
    }
}
