package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.rpc.grpc.GrpcApiServer;
import io.kvcluster.node.rpc.http.HttpOrigins;
import io.kvcluster.node.rpc.http.HttpServer;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.SystemClock;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.MovingTo;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.repair.GetRepairRequest;
import io.kvcluster.proto.repair.GetRepairResponse;
import io.kvcluster.proto.repair.PartitionRepair;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairResponse;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.security.AllowedHosts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the gRPC and HTTP servers on free loopback ports, backed by a {@link MapHandler}. Tests change the node's state
 * through the public fields.
 */
public final class RpcFixture implements AutoCloseable {
    /** Limits with a body timeout that is long enough for a busy machine. */
    public static final RpcLimits LONG_TIMEOUT_LIMITS = limits(64, Duration.ofSeconds(10));

    /** Limits with a short body timeout, for tests of bodies that never arrive. */
    public static final RpcLimits SHORT_TIMEOUT_LIMITS = limits(64, Duration.ofMillis(300));

    public static final Clock CLOCK = new SystemClock();

    public static final NodeView NODE = NodeView.newBuilder()
            .setName("demo-0")
            .setStoreId("00000000000000a0")
            .setZone("zone-a")
            .setAddress("127.0.0.10")
            .setState("NORMAL")
            .setUp(true)
            .setSinceEpochMillis(1_700_000_000_000L)
            .setLastHeartbeatEpochMillis(1_700_000_001_500L)
            .setPartitions(64)
            .setPrimaryPartitions(22)
            .setRingEpoch(7)
            .build();

    public final MapHandler store = new MapHandler();
    public final ScriptedWatcher watcher = new ScriptedWatcher();
    public final ScriptedEndpoint replication = new ScriptedEndpoint();
    public final List<ReadArchiveRequest> archiveReads = new CopyOnWriteArrayList<>();
    public volatile UnaryOperator<RingTable.Builder> ringEdit = table -> table;
    public volatile boolean hasRing = true;
    public volatile boolean moving;
    /** The leader's name in single-leader mode, or null in leaderless mode. */
    public volatile @Nullable String leader;

    public volatile HealthView.Health health = new HealthView.Health(NodeStatus.Phase.SERVING, "");
    private final EventLoops eventLoops = new EventLoops("client-io", 1, Throwable::printStackTrace);
    public final GrpcApiServer grpc;
    public final HttpServer http;

    public RpcFixture() throws Exception {
        this(SHORT_TIMEOUT_LIMITS);
    }

    public RpcFixture(RpcLimits limits) throws Exception {
        this(limits, ClientSecurity.none());
    }

    public RpcFixture(RpcLimits limits, ClientSecurity security) throws Exception {
        RpcBackend backend = new RpcBackend(
                new NodeInfo("demo", "demo-0", "0.1.0"),
                KeyService.of(store, store, store, watcher),
                new FixedCluster(),
                () -> health,
                accept -> new MetricsView.Page("text/plain", ("accept=" + accept).getBytes(StandardCharsets.UTF_8)));
        InetSocketAddress free = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        grpc = GrpcApiServer.start(
                ListenAddresses.of(free),
                eventLoops,
                backend,
                new FixedRepair(),
                (request, done) -> {
                    archiveReads.add(request);
                    done.accept(ReadArchiveResponse.getDefaultInstance());
                },
                Optional.of(replication),
                CLOCK,
                limits,
                security);
        http = HttpServer.start(
                ListenAddresses.of(free),
                ListenAddresses.of(free),
                eventLoops,
                ClientSecurity.none(),
                backend,
                CLOCK,
                limits,
                new HttpOrigins(Set.of("https://shop.example"), AllowedHosts.DEFAULT));
    }

    /** Returns limits with the heap of a 1Gi pod. */
    public static RpcLimits limits(int requests, Duration bodyTimeout) {
        return limits(requests, TestMemory.ofHeap(400L << 20), bodyTimeout);
    }

    public static RpcLimits limits(int requests, MemoryBudget memory, Duration bodyTimeout) {
        return new RpcLimits(requests, memory, new ClientConnections(memory, new SystemClock()), bodyTimeout);
    }

    public void reset() {
        store.reset();
        watcher.reset();
        ringEdit = table -> table;
        hasRing = true;
        moving = false;
        health = new HealthView.Health(NodeStatus.Phase.SERVING, "");
    }

    @Override
    public void close() throws Exception {
        grpc.stop(Duration.ZERO);
        http.stop(Duration.ZERO);
        eventLoops.close();
    }

    /** A stub with partitions 0 and 1. */
    private static final class FixedRepair implements RepairAccess {
        @Override
        public RepairResponse startRepair(RepairRequest request) {
            return request.getPartitionsList().stream().allMatch(partition -> partition < 2)
                    ? RepairResponse.newBuilder().setPartitions(2).build()
                    : RepairResponse.newBuilder()
                            .setRefused("partitions contains 2, but each entry must be 0..1")
                            .build();
        }

        @Override
        public void getRepair(GetRepairRequest request, Consumer<GetRepairResponse> done) {
            GetRepairResponse.Builder response = GetRepairResponse.newBuilder().setNode("demo-0");
            if (request.getWithPartitions()) {
                response.addPartitions(PartitionRepair.newBuilder().setPartition(1));
            }
            done.accept(response.build());
        }
    }

    private final class FixedCluster implements ClusterView {
        @Override
        public Optional<RingTable> ring() {
            return hasRing
                    ? Optional.of(ringEdit.apply(RingTable.newBuilder()
                                    .setCluster("demo")
                                    .setEpoch(7)
                                    .setMode(leader == null ? Mode.LEADERLESS : Mode.SINGLE_LEADER)
                                    .addMembers(Member.newBuilder().setIndex(1).setName("demo-0"))
                                    .addPartitions(Partition.newBuilder()
                                            .addReplicas(1)
                                            .setRead(1)
                                            .setWrite(1))
                                    .setDefaults(Defaults.newBuilder().setConsistency("eventual")))
                            .build())
                    : Optional.empty();
        }

        @Override
        public List<NodeView> nodes() {
            return hasRing ? List.of(NODE) : List.of();
        }

        @Override
        public Optional<String> leader() {
            return Optional.ofNullable(leader);
        }

        @Override
        public Optional<GetMappingResponse> mapping(Key key) {
            if (!hasRing) {
                return Optional.empty();
            }
            GetMappingResponse.Builder mapping = GetMappingResponse.newBuilder()
                    .setPartition(key.bytes().length)
                    .setRingEpoch(7)
                    .addReplicas(NODE);
            if (moving) {
                mapping.setMove(MovingTo.newBuilder()
                        .setPhase("READ_NEW")
                        .setCopyEpoch(6)
                        .addReplicas(NODE.toBuilder().setName("demo-3").setState("JOINING")));
            }
            return Optional.of(mapping.build());
        }
    }
}
