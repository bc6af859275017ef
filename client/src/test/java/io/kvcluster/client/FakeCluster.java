package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Loading;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberState;
import io.kvcluster.proto.ring.Mode;
import io.kvcluster.proto.ring.Move;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import io.kvcluster.ring.change.DesiredLink;
import io.kvcluster.ring.change.LinkChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A cluster of fake nodes that behaves as a replicated map: a write immediately reaches every replica of its partition.
 * Tests can make the nodes fail as real nodes do. The cluster runs in-process or on loopback ports.
 */
public final class FakeCluster implements AutoCloseable {
    private final String id = UUID.randomUUID().toString();
    private final boolean loopback;
    private final AtomicLong versions = new AtomicLong(1000);
    private final List<FakeNode> nodes = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final FakeRelay relay = new FakeRelay(this);
    private final FakeArchive archive = new FakeArchive();
    private final FakeWatches watches = new FakeWatches();
    private final Map<Integer, String> relocated = new ConcurrentHashMap<>();
    private final int replicationFactor;
    private final Optional<FakeAccess> access;
    private volatile Ring ring;

    private FakeCluster(int size, int replicationFactor, boolean loopback) {
        this(size, replicationFactor, loopback, Optional.empty());
    }

    private FakeCluster(int size, int replicationFactor, boolean loopback, Optional<FakeAccess> access) {
        this.access = access;
        this.loopback = loopback;
        this.replicationFactor = replicationFactor;
        for (int i = 0; i < size; i++) {
            nodes.add(new FakeNode(this, i));
            servers.add(null);
        }
        for (int i = 0; i < size; i++) {
            start(i);
        }
        this.ring = Ring.require(table(1, "", 0));
    }

    public static FakeCluster inProcess(int size) {
        return new FakeCluster(size, size, false);
    }

    public static FakeCluster inProcess(int size, int factor) {
        return new FakeCluster(size, factor, false);
    }

    public static FakeCluster onLoopback(int size) {
        return onLoopback(size, size);
    }

    public static FakeCluster onLoopback(int size, int factor) {
        return new FakeCluster(size, factor, true);
    }

    /** Starts a cluster on loopback ports that serves only the callers that the rules admit. */
    public static FakeCluster protectedBy(FakeAccess access, int size) {
        return new FakeCluster(size, size, true, Optional.of(access));
    }

    /** Opens an in-process channel. An address that belongs to no fake node behaves as an unreachable host. */
    ManagedChannel connect(Address address) {
        return InProcessChannelBuilder.forName(id + "/" + address.host())
                .directExecutor()
                .build();
    }

    KvClient client() {
        return client(seed(0));
    }

    KvClient client(Address... seeds) {
        return KvClient.connect(KvClientConfig.of(seeds), this::connect);
    }

    public Address seed(int node) {
        return Address.parse(address(node), KvClientConfig.DEFAULT_PORT);
    }

    public FakeNode node(int index) {
        return nodes.get(index);
    }

    public List<FakeNode> nodes() {
        return nodes;
    }

    boolean isRunning(int node) {
        return !servers.get(node).isShutdown();
    }

    public FakeWatches watches() {
        return watches;
    }

    public FakeArchive archive() {
        return archive;
    }

    /** Makes all nodes report another address for this node, which keeps serving at the old one until it restarts. */
    public void relocate(int node, String address) {
        relocated.put(node, address);
    }

    public Ring ring() {
        return ring;
    }

    public FakeNode primaryOf(String key) {
        return nodes.get(ring.primary(ring.partitionOf(bytes(key))).getIndex());
    }

    List<FakeNode> replicasOf(ByteString key) {
        return ring.replicas(ring.partitionOf(key.toByteArray())).stream()
                .map(member -> nodes.get(member.getIndex()))
                .toList();
    }

    /** Advances the epoch and rotates the replicas of each partition by one position. */
    void rotateReplicas() {
        ring = Ring.require(table(ring.epoch() + 1, ring.hash(), (int) ring.epoch()));
    }

    /** Advances the epoch and starts moving a partition to larger quorums and a different primary. */
    public void move(int partition) {
        RingTable.Builder table =
                ring.table().toBuilder().setEpoch(ring.epoch() + 1).setPreviousHash(ring.hash());
        Partition.Builder moving = table.getPartitionsBuilder(partition).setChangedEpoch(table.getEpoch());
        moving.setMove(Move.newBuilder()
                .addAllReplicas(moving.getReplicasList().reversed())
                .setRead(replicationFactor)
                .setWrite(replicationFactor)
                .setPhase(MovePhase.COPY)
                .setCopyEpoch(table.getEpoch()));
        ring = Ring.require(
                table.clearHash().setHash(RingJson.hash(table.build())).build());
    }

    /** Advances the epoch and switches every partition to single-leader mode with the given write quorum. */
    public void useSingleLeader(int write) {
        RingTable.Builder table = ring.table().toBuilder()
                .setEpoch(ring.epoch() + 1)
                .setPreviousHash(ring.hash())
                .setMode(Mode.SINGLE_LEADER);
        table.getPartitionsBuilderList()
                .forEach(partition ->
                        partition.setSingleLeader(true).setWrite(write).setChangedEpoch(table.getEpoch()));
        ring = Ring.require(
                table.clearHash().setHash(RingJson.hash(table.build())).build());
    }

    /** Makes the cluster the primary of a link in the next epoch. */
    public void link() {
        DesiredLink link = new DesiredLink("west.invalid:50051", List.of(), false, 1 << 20, false);
        ring = ((RingCheck.Valid) LinkChange.create(ring, link, "0123456789abcdef")).ring();
    }

    /** Replaces the ring with the first ring of a restore. */
    public void startLoading() {
        editRing(table -> table.setLoading(Loading.newBuilder().setPlanSha256("a".repeat(64))));
    }

    /** Replaces the ring with one of the same epoch. */
    public void editRing(Consumer<RingTable.Builder> edit) {
        RingTable.Builder table = ring.table().toBuilder().clearHash();
        edit.accept(table);
        ring = Ring.require(table.setHash(RingJson.hash(table.build())).build());
    }

    /** Switches to the Siblings policy in the next epoch. A delete without a context then removes nothing. */
    public void useSiblings() {
        RingTable.Builder table =
                ring.table().toBuilder().setEpoch(ring.epoch() + 1).setPreviousHash(ring.hash());
        table.getDefaultsBuilder().setConflictResolution("Siblings");
        ring = Ring.require(
                table.clearHash().setHash(RingJson.hash(table.build())).build());
    }

    /** Stores a value as another client would, or deletes the key if the value is empty. */
    public void write(String key, String value) {
        Optional<ByteString> bytes = value.isEmpty() ? Optional.empty() : Optional.of(ByteString.copyFromUtf8(value));
        primaryOf(key).write(ByteString.copyFromUtf8(key), bytes, Consistency.QUORUM, 0);
    }

    /** Simulates {@code kill -9}: connections break and in-flight requests get no response. The node keeps its data. */
    public void kill(int node) {
        servers.get(node).shutdownNow();
        await(servers.get(node));
    }

    public void start(int node) {
        FakeNode fake = nodes.get(node);
        try {
            ServerBuilder<?> builder = loopback
                    ? NettyServerBuilder.forAddress(
                            new InetSocketAddress("127.0.0.1", fake.port),
                            access.map(FakeAccess::serverCredentials).orElseGet(InsecureServerCredentials::create))
                    : InProcessServerBuilder.forName(id + "/" + address(node));
            access.ifPresent(builder::intercept);
            Server server = builder.addService(fake.kv)
                    .addService(fake.cluster)
                    .addService(fake.repair)
                    .addService(archive)
                    .addService(fake.health())
                    .addService(relay)
                    .directExecutor()
                    .build();
            servers.set(node, server.start());
            fake.port = loopback ? server.getPort() : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long nextVersion() {
        return versions.incrementAndGet();
    }

    /** Returns the node's current address. */
    String address(int node) {
        return relocated.getOrDefault(
                node,
                loopback ? "127.0.0.1:" + nodes.get(node).port : nodes.get(node).name());
    }

    private RingTable table(long epoch, String previousHash, int rotation) {
        RingTable.Builder table = RingTable.newBuilder()
                .setCluster("fake")
                .setClusterId("6f1d2c3b-0000-4000-8000-" + id.substring(24))
                .setEpoch(epoch)
                .setPreviousHash(previousHash)
                .setMode(Mode.LEADERLESS)
                .setDefaults(Defaults.newBuilder()
                        .setConsistency("eventual")
                        .setConflictResolution("LastWriterWins")
                        .setDurability("Fsync"));
        for (FakeNode node : nodes) {
            table.addMembers(Member.newBuilder()
                    .setIndex(node.index)
                    .setName(node.name())
                    .setStoreId(node.storeId())
                    .setIncarnation(1)
                    .setAddress(node.name())
                    .setZone("zone-" + node.index)
                    .setState(MemberState.NORMAL));
        }
        for (int p = 0; p < 16; p++) {
            Partition.Builder partition = Partition.newBuilder().setChangedEpoch(epoch);
            for (int r = 0; r < replicationFactor; r++) {
                partition.addReplicas((p + rotation + r) % nodes.size());
            }
            table.addPartitions(partition.setRead(replicationFactor / 2 + 1).setWrite(replicationFactor / 2 + 1));
        }
        return table.setHash(RingJson.hash(table.build())).build();
    }

    private static byte[] bytes(String key) {
        return ByteString.copyFromUtf8(key).toByteArray();
    }

    private static void await(Server server) {
        try {
            server.awaitTermination();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        servers.forEach(Server::shutdownNow);
        servers.forEach(FakeCluster::await);
        nodes.forEach(FakeNode::failHangingCalls);
    }
}
