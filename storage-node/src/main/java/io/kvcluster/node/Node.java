package io.kvcluster.node;

import io.kvcluster.node.access.ScriptGrants;
import io.kvcluster.node.admin.BackupService;
import io.kvcluster.node.admin.NodeAdminService;
import io.kvcluster.node.admin.NodeStatusReport;
import io.kvcluster.node.admin.RepairService;
import io.kvcluster.node.backup.Archiver;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.config.ArchiveLocation;
import io.kvcluster.node.config.BackupConfig;
import io.kvcluster.node.config.NodeConfig;
import io.kvcluster.node.config.RespConfig;
import io.kvcluster.node.consensus.GroupEvents;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.coordinator.OperationSettings;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.link.LinkSettings;
import io.kvcluster.node.membership.Membership;
import io.kvcluster.node.membership.MountedRing;
import io.kvcluster.node.peer.GrpcTransport;
import io.kvcluster.node.peer.PeerConfig;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.repair.RepairConfig;
import io.kvcluster.node.rpc.EntriesAsJson;
import io.kvcluster.node.rpc.ListenAddresses;
import io.kvcluster.node.rpc.MetricsView;
import io.kvcluster.node.rpc.NodeInfo;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.rpc.grpc.GrpcApiServer;
import io.kvcluster.node.rpc.grpc.GrpcRemoteCluster;
import io.kvcluster.node.rpc.http.HttpOrigins;
import io.kvcluster.node.rpc.http.HttpServer;
import io.kvcluster.node.rpc.resp.RespServer;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.storage.RecoveryProgress;
import io.kvcluster.node.storage.StoreConfig;
import io.kvcluster.node.storage.StoreListener;
import io.kvcluster.node.storage.StoredMembership;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.node.telemetry.ConsistencyViolation;
import io.kvcluster.node.telemetry.NodeMetrics;
import io.kvcluster.node.telemetry.OperationTelemetry;
import io.kvcluster.node.telemetry.RepairTelemetry;
import io.kvcluster.node.telemetry.Tracing;
import io.kvcluster.node.warmup.WarmUp;
import io.kvcluster.node.warmup.WarmUpRun;
import io.kvcluster.proto.admin.NodeStatus.Phase;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingJson;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link NodeCore} as a process. Startup order: probes, store recovery, client server, peer and admin server.
 * {@link NodeShutdown} stops them.
 */
final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private static final Duration MOUNTED_RING_POLL = Duration.ofSeconds(5);
    private static final Duration CLOCK_POLL = Duration.ofMillis(50);
    private static final int DISCARD_SECONDS = 10;

    private final NodeConfig config;
    private final NodeHealth health;
    private final SystemEnvironment environment;
    private final HttpServer http;
    private final GrpcApiServer clients;
    private final Optional<RespServer> resp;
    private final GrpcTransport transport;
    private final GrpcRemoteCluster remoteCluster;
    private final NodeCore core;
    private final NodeMetrics metrics;
    private final SecurityComponents security;
    private final WarmUpHost warmUpHost;
    private volatile @Nullable WarmUpRun warmUpRun;

    /**
     * Starts the node and blocks while the log is recovered. Probes are served immediately, clients once the node has a
     * ring.
     */
    static Node start(NodeConfig config) throws StoreException, IOException {
        return new Node(config, NodeSeams.of(config));
    }

    Node(NodeConfig config, NodeSeams seams) throws StoreException, IOException {
        this.config = config;
        environment = seams.environment();
        MemoryBudget memory = environment.memory();
        long heap = memory.heapBytes();
        long cacheBytes = memory.account(MemoryUse.RECORD_CACHE).max();
        long indexBytes = memory.account(MemoryUse.INDEX).max();
        LOG.info(
                "event=starting config={} heapMiB={} cacheMiB={} indexMiB={}",
                config,
                heap >> 20,
                cacheBytes >> 20,
                indexBytes >> 20);

        // 1. probes and metrics

        long startedMillis = environment.clock().wallMillis();
        Optional<StoredMembership> stored = StoredMembership.of(environment.disk());
        if (stored.isPresent()) {
            Standalone.requireSameKind(stored.get(), config);
        }
        boolean standalone = config.standalone().isPresent();
        int partitions = stored.map(StoredMembership::partitions).orElse(config.partitions());
        if (partitions != config.partitions()) {
            LOG.warn(
                    "event=partitions asked={} stored={}: using the partition count of the existing store",
                    config.partitions(),
                    partitions);
        }
        health = new NodeHealth(config.warmUpSeconds() > 0);
        NodeInfo info = new NodeInfo(config.cluster(), config.name(), NodeVersion.text());
        NodeMetrics own = new NodeMetrics(info.cluster(), info.name(), info.version());
        metrics = seams.isScratch() ? own : own.withJvmMetrics();
        metrics.warmUp()
                .init(
                        health.warmingUp(),
                        Stream.of(WarmUp.Result.values())
                                .map(WarmUp.Result::label)
                                .toList());
        MetricsView page = accept -> page(metrics.render(accept));
        ClientAccess access = new ClientAccess();
        RpcLimits rpcLimits = RpcLimits.of(memory, environment.clock());
        Tracing tracing =
                new Tracing(seams.isScratch() ? OpenTelemetry.noop() : GlobalOpenTelemetry.get(), info.name());
        RpcBackend httpBackend = new RpcBackend(
                info,
                metrics.requests().counting(new EntriesAsJson(access)),
                access,
                health::forClients,
                page,
                tracing.requests());
        EventLoops eventLoops = environment.network(config.loops());
        if (seams.isScratch()) {
            eventLoops.group().forEach(Tracing::suppressOn);
        }
        ListenAddresses httpAddresses = listenAddresses(config.httpPort(), config.leaderHttpPort());
        security = loadSecurity(
                seams,
                () -> HttpServer.startProbesOnly(
                        httpAddresses.main(), eventLoops, httpBackend, environment.clock(), rpcLimits)::close);
        ClientAuthMarkerWriter.requireProtection(security.volume(), environment.disk(), config.dataDir());
        http = HttpServer.start(
                httpAddresses,
                listenAddresses(config.httpsPort(), config.leaderHttpsPort()),
                eventLoops,
                security.clients(),
                httpBackend,
                environment.clock(),
                rpcLimits,
                new HttpOrigins(config.allowedOrigins(), config.allowedHosts().and(config.ownNames())));

        // 2. store recovery, stored ring, peers and replicas
        OperationTelemetry operations = new OperationTelemetry(metrics, tracing);
        transport = new GrpcTransport(
                new GrpcTransport.Config(config.bindAddress(), config.peerPort(), config.peerPort()),
                eventLoops,
                security.volume(),
                environment.clock());
        Optional<Archiver.Target> backup = config.backup().map(settings -> settings.target(heap, metrics.archive()));
        LinkSettings link = LinkSettings.forHeap(heap);
        // The change feed and synchronous writes each have the link's budget, which one large record may exceed.
        remoteCluster = new GrpcRemoteCluster(
                eventLoops, environment.clock(), 2 * link.memoryBytes() + Limits.PEER_MESSAGE_BYTES, security.volume());
        ScriptThreads scripts = config.resp()
                .map(port -> port.settings().scripts()
                        ? ScriptThreads.start(environment)
                        : ScriptThreads.onDemand(environment, ScriptGrants.exist(security.volume())))
                .orElse(ScriptThreads.OFF);
        StoreConfig store = StoreConfig.of(partitions, config.durability(), cacheBytes);
        core = new NodeCore(
                new NodeCore.Dependencies(
                        environment,
                        IndexFactory.withHeap(indexBytes / config.loops()),
                        seams.network(transport),
                        ResolverJars.load(config.resolverDir()),
                        backup,
                        config.restore().map(ArchiveLocation::open),
                        remoteCluster,
                        scripts),
                new NodeCore.Settings(
                        config.name(),
                        config.address(),
                        config.loops(),
                        seams.isScratch()
                                ? store.forScratch()
                                : store.forDiskSize(environment.disk().totalBytes()),
                        PeerConfig.withSuspectAfter(Duration.ofMillis(config.suspectAfterMillis())),
                        OperationSettings.DEFAULT,
                        RepairConfig.defaults(),
                        GroupSettings.DEFAULT
                                .withMemory(memory.account(MemoryUse.RAFT).max())
                                .withElectionTimeout(config.electionTimeoutMillis())
                                .withReceiptMillis(1_000L * config.idempotencyPeriodSeconds()),
                        FeedSettings.forHeap(heap),
                        link),
                NodeComponents.PRODUCTION,
                new NodeCore.Listeners(
                        new StoreEvents(),
                        operations,
                        operations,
                        new RepairTelemetry(metrics.repair(), metrics.replication()),
                        GroupEvents.NONE,
                        this::onMembershipChange),
                health);
        if (seams.isScratch()) {
            Tracing.suppressOn(core.peerLoop()::post); // it opens the calls to the peers
        }
        warmUpHost = new WarmUpHost(core, health, config.restore().isPresent());
        health.reportData(warmUpHost::hasData);
        LOG.info(
                "event=recovered store={} {}",
                core.store().identity(),
                core.store().recovery());
        ClientAuthMarkerWriter.follow(security.volume(), core.store(), core.ringLoop());
        access.open(core);
        RepairService repairs = new RepairService(info.name(), core.store(), core.repair(), metrics.repair());
        clients = GrpcApiServer.start(
                listenAddresses(config.clientPort(), config.leaderGrpcPort()),
                eventLoops,
                new RpcBackend(
                        info,
                        metrics.requests().counting(new EntriesAsJson(core.clients())),
                        access,
                        health::forClients,
                        page,
                        tracing.requests()),
                repairs,
                core.backups()::read,
                Optional.of(core.links()),
                environment.clock(),
                rpcLimits,
                security.clients());
        RespConfig redis = config.resp().orElse(null);
        resp = redis == null
                ? Optional.empty()
                : Optional.of(new RespServer(
                        new InetSocketAddress(config.bindAddress(), redis.port()),
                        eventLoops,
                        security.clients(),
                        new RpcBackend(info, core.clients(), access, health::forClients, page),
                        environment.clock(),
                        rpcLimits,
                        new RespServer.Setup(
                                redis.settings(),
                                scripts,
                                core.lookups(),
                                core.clusterState(),
                                environment.newRandom("resp"),
                                standalone ? core::forgetIdempotencyKeys : () -> {})));
        resp.ifPresent(server -> metrics.registerRedis(server.stats(), scripts));

        // 3. start serving peers and the operator
        metrics.registerGauges(new ComponentGauges(
                core,
                health,
                repairs,
                operations,
                clients,
                http,
                resp,
                rpcLimits.connections(),
                environment.clock(),
                config.backup().map(BackupConfig::rpo).orElse(Duration.ZERO)));
        health.enter(Phase.WAITING_FOR_RING, "no ring yet");
        Optional<MountedRing> mounted = Optional.ofNullable(config.ringFile())
                .map(file -> new MountedRing(() -> read(file), core.keeper(), core.ringLoop(), MOUNTED_RING_POLL));
        core.start(mounted.flatMap(MountedRing::read));
        if (standalone) {
            // The peer port stays closed, because it would bypass the token.
            Standalone.publishRing(core, partitions, config.durability());
        } else {
            openPeerPort(info, startedMillis, repairs);
        }
        mounted.ifPresent(MountedRing::start);
        security.follow();
        memory.window().follow(core.loops());
        core.peerLoop().post(this::awaitClockComparison);
        LOG.info("event=started httpPort={} clientPort={} peerPort={}", http.port(), clients.port(), peerPort());
    }

    private SecurityComponents loadSecurity(NodeSeams seams, SecurityComponents.Probes probes) throws IOException {
        if (seams.isScratch()) {
            return SecurityComponents.of(seams.scratchSecurity().orElseThrow(), environment, metrics.security());
        }
        return config.standalone().isPresent()
                ? SecurityComponents.of(config.standalone().get(), environment, metrics.security())
                : SecurityComponents.load(config.securityDir(), environment, metrics.security(), health, probes);
    }

    private void openPeerPort(NodeInfo info, long startedMillis, RepairService repairs) throws IOException {
        NodeStatusReport status = new NodeStatusReport(
                info,
                environment.clock(),
                startedMillis,
                new NodeStatusReport.Components(
                        health,
                        health,
                        core.store(),
                        core.keeper(),
                        core.members(),
                        core.peers(),
                        repairs,
                        core.moves(),
                        core.backups(),
                        core.links(),
                        core.siblings(),
                        () -> security.status(transport),
                        () -> resp.map(RespServer::recentRefusals).orElse(List.of())));
        transport.start(
                List.of(
                        new NodeAdminService(
                                core.keeper(),
                                core.addresses(),
                                core.peerLoop(),
                                status,
                                core.moves()::progress,
                                repairs::startRepair),
                        new BackupService(core.backups())),
                security.peerPortAudit());
    }

    private void awaitClockComparison() {
        Ring ring = core.keeper().current();
        if (ring != null && (ring.members().size() == 1 || core.peers().hasComparedClocks())) {
            health.clocksCompared();
            clients.healthChanged();
            if (health.warmingUp()) {
                warmUp();
            } else if (config.standalone().isPresent()) {
                LOG.info("event=ready grpcPort={} httpPort={} redisPort={}", clientPort(), httpPort(), redisPort());
            }
        } else {
            core.peerLoop().schedule(CLOCK_POLL.toNanos(), this::awaitClockComparison);
        }
    }

    private void warmUp() {
        Duration limit = Duration.ofSeconds(config.warmUpSeconds());
        WarmUp.start(
                core.peerLoop(),
                environment.clock(),
                limit,
                warmUpHost,
                () -> startWarmUpRun(limit),
                (result, duration) -> {
                    metrics.warmUp().ended(result.label(), duration);
                    health.warmedUp();
                    clients.healthChanged();
                });
    }

    private WarmUpRun startWarmUpRun(Duration limit) {
        Optional<RedisSettings> redis = config.resp().map(RespConfig::settings);
        WarmUpRun run = WarmUpRun.start(
                core.store().identity().storeIdText(),
                ScratchMember.starter(config.loops(), redis),
                security.volume().current(),
                redis,
                environment.memory(),
                limit);
        warmUpRun = run;
        return run;
    }

    private void onMembershipChange(Membership membership) {
        if (health.current().phase() == Phase.DRAINING) {
            return;
        }
        switch (membership) {
            case Membership.Waiting _ -> health.enter(Phase.WAITING_FOR_RING, "no ring yet");
            case Membership.Member _ -> health.enter(Phase.SERVING, "");
            case Membership.NotInRing notNamed -> health.enter(Phase.WAITING_FOR_RING, notNamed.reason());
            case Membership.Forked forked -> {
                metrics.replication().recordViolation(ConsistencyViolation.RING_FORK);
                health.enter(Phase.SERVING, forked.reason());
            }
        }
        LOG.info(
                "event=membership phase={} message=\"{}\"",
                health.current().phase(),
                health.current().message());
        clients.healthChanged();
    }

    private static Optional<String> read(Path mounted) throws IOException {
        try {
            if (Files.size(mounted) > RingJson.MAX_BYTES) {
                throw new IOException(mounted + " is larger than the limit of " + RingJson.MAX_BYTES + " bytes");
            }
            return Optional.of(Files.readString(mounted));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        }
    }

    private static MetricsView.Page page(NodeMetrics.Page page) {
        return new MetricsView.Page(page.contentType(), page.body());
    }

    private ListenAddresses listenAddresses(int port, int leaderPort) {
        return new ListenAddresses(
                new InetSocketAddress(config.bindAddress(), port),
                leaderPort == 0
                        ? Optional.empty()
                        : Optional.of(new InetSocketAddress(config.bindAddress(), leaderPort)));
    }

    /** Shuts down gracefully, and blocks until the store is closed. Call once. */
    void stop() {
        new NodeShutdown(health, http, clients, resp, core, transport, remoteCluster)
                .run(Duration.ofMillis(config.shutdownGraceMillis()));
        environment.close();
        // A quick shutdown ends before WarmUp notices it, and the process must not exit before the files are deleted.
        Optional.ofNullable(warmUpRun).ifPresent(WarmUpRun::stop);
    }

    /** Stops a scratch node. Its clients and peers are stopping too, so nothing is drained. */
    void discard() throws InterruptedException {
        try {
            var _ = clients.stop(Duration.ZERO);
            http.close();
            core.stopServing();
            remoteCluster.close();
            transport.close();
            CountDownLatch closed = new CountDownLatch(1);
            core.close(closed::countDown);
            var _ = closed.await(DISCARD_SECONDS, TimeUnit.SECONDS);
        } finally {
            environment.close();
        }
    }

    NodeCore core() {
        return core;
    }

    boolean takesClients() {
        return health.forClients().ready();
    }

    /** Returns 0 if the port is closed. */
    int httpsPort() {
        return http.httpsPorts().stream().findFirst().orElse(0);
    }

    /** Returns 0 if the port is closed. */
    int redisPort() {
        return resp.map(RespServer::port).orElse(0);
    }

    int clientPort() {
        return clients.port();
    }

    int httpPort() {
        return http.port();
    }

    /** Returns 0 if the port is closed. */
    int peerPort() {
        return config.standalone().isPresent() ? 0 : transport.port();
    }

    private final class StoreEvents implements StoreListener {
        @Override
        public void progress(RecoveryProgress progress) {
            LOG.info("event=recovering {}", progress);
            health.recovering(progress.toString());
        }

        @Override
        public void partitionAvailable(int partition) {}

        @Override
        public void onFsync(int records, long nanos) {
            metrics.log().synced(records, nanos);
        }
    }
}
