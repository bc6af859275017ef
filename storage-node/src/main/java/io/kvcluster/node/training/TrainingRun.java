package io.kvcluster.node.training;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.node.NodeMain;
import io.kvcluster.node.telemetry.Logging;
import io.kvcluster.proto.admin.AddressHint;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.PushRingRequest;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.change.RingChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trains the AOT cache. It starts one node in a child process and two in this process, runs every kind of client
 * against them, and shuts them down. With {@code -XX:AOTCacheOutput}, the child saves its loaded and linked classes and
 * its method profiles (JEP 483 and 515), so later starts compile hot methods immediately and only once. The child runs
 * only a node, to keep client code out of the profiles.
 *
 * <p>Arguments: an empty data directory, the first three octets of the loopback addresses (such as 127.1.1), and the
 * command that starts the node. The node is configured through environment variables. The exit code is 0 only if every
 * operation succeeded and the node exited.
 */
public final class TrainingRun implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TrainingRun.class);
    private static final int EXIT_FAILED = 1;
    private static final int NODES = 3;
    private static final int CLIENT_PORT = 50051;
    private static final int PEER_PORT = 50052;
    private static final int HTTP_PORT = 8080;
    /** The JVM writes the AOT cache on exit, which takes longer than the node's shutdown. */
    private static final int EXIT_TIMEOUT_SECONDS = 150;

    private static final int START_SECONDS = 60;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    /** Shutdown actions of the in-process nodes. */
    private final List<Runnable> inProcessNodes = new ArrayList<>();

    private final Process trainedNode;

    /**
     * A node in the training cluster.
     *
     * @param host the address to which all its ports are bound
     */
    private record Member(String name, String host, Map<String, String> environment) {}

    private TrainingRun(Path folder, String addresses, List<String> command) throws Exception {
        ProcessBuilder program = new ProcessBuilder(command).inheritIO();
        for (int i = 0; i < NODES; i++) {
            String name = "training-" + i;
            String host = addresses + "." + (i + 1);
            members.add(new Member(
                    name,
                    host,
                    Map.of(
                            "KV_CLUSTER",
                            "training",
                            "KV_NODE_NAME",
                            name,
                            "KV_ADDRESS",
                            name,
                            "KV_BIND_ADDRESS",
                            host,
                            "KV_DATA_DIR",
                            folder.resolve(name).toString(),
                            "KV_CLIENT_PORT",
                            Integer.toString(CLIENT_PORT),
                            "KV_PEER_PORT",
                            Integer.toString(PEER_PORT),
                            "KV_HTTP_PORT",
                            Integer.toString(HTTP_PORT))));
        }
        program.environment().putAll(members.getFirst().environment());
        trainedNode = program.start();
        Runtime.getRuntime().addShutdownHook(new Thread(trainedNode::destroyForcibly, "no-node-left-behind"));
        for (Member partner : members.subList(1, NODES)) {
            inProcessNodes.add(NodeMain.start(partner.environment()));
        }
    }

    public static void main(String[] args) {
        Logging.install();
        int code = EXIT_FAILED;
        try (TrainingRun training =
                new TrainingRun(Path.of(args[0]), args[1], List.of(args).subList(2, args.length))) {
            training.formCluster();
            training.runClients();
            code = training.stopTrainedNode() ? 0 : EXIT_FAILED;
        } catch (Exception e) {
            LOG.error("event=training-failed", e);
        }
        System.exit(code); // a node that failed to start may have left threads running
    }

    /** Acts as the operator: pushes the first ring and waits until all nodes are serving. */
    private void formCluster() throws InterruptedException, IOException {
        List<NodeAdminServiceGrpc.NodeAdminServiceBlockingStub> admins = new ArrayList<>();
        List<RingChange.NewMember> stores = new ArrayList<>();
        PushRingRequest.Builder push = PushRingRequest.newBuilder();
        for (Member member : members) {
            var admin = NodeAdminServiceGrpc.newBlockingStub(channel(member.host(), PEER_PORT));
            NodeStatus status = firstStatus(admin);
            admins.add(admin);
            stores.add(new RingChange.NewMember(
                    status.getName(),
                    status.getStoreId(),
                    status.getIncarnation(),
                    member.name(),
                    "zone-" + stores.size()));
            push.addHints(
                    AddressHint.newBuilder().setStoreId(status.getStoreId()).setAddress(member.host()));
        }
        Defaults defaults = Defaults.newBuilder()
                .setConsistency("quorum")
                .setConflictResolution("LastWriterWins")
                .setDurability("Fsync")
                .build();
        RingChange.Result first = RingChange.first(new RingChange.InitialRing(
                "training", "11111111-1111-4111-8111-111111111111", stores, 3, 2, 2, 64, defaults));
        if (!(first instanceof RingChange.Created made)) {
            throw new IllegalStateException("failed to create the first ring: " + first);
        }
        push.setRing(made.ring().table());
        for (var admin : admins) {
            Object _ = admin.withDeadlineAfter(START_SECONDS, TimeUnit.SECONDS).pushRing(push.build());
        }
        for (var admin : admins) {
            Iterator<NodeStatus> statuses = statuses(admin);
            while (!isJoined(statuses.next())) {
                // next() blocks until the next status report
            }
        }
    }

    /** Waits until the node is listening, and returns its first status. */
    private NodeStatus firstStatus(NodeAdminServiceGrpc.NodeAdminServiceBlockingStub admin)
            throws InterruptedException, IOException {
        if (trainedNode.waitFor(0, TimeUnit.MILLISECONDS)) {
            throw new IOException("the node exited with code " + trainedNode.exitValue());
        }
        return statuses(admin).next();
    }

    private static Iterator<NodeStatus> statuses(NodeAdminServiceGrpc.NodeAdminServiceBlockingStub admin) {
        return admin.withWaitForReady()
                .withDeadlineAfter(START_SECONDS, TimeUnit.SECONDS)
                .watchStatus(WatchStatusRequest.getDefaultInstance());
    }

    private static boolean isJoined(NodeStatus status) {
        return status.getPhase() == NodeStatus.Phase.SERVING
                && status.getPeersCount() == NODES - 1
                && status.getPeersList().stream().allMatch(peer -> peer.getUp());
    }

    /** Runs clients against all nodes concurrently, so that the trained node acts as both coordinator and replica. */
    private void runClients() throws Exception {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> all = new ArrayList<>();
            for (Member member : members) {
                ManagedChannel channel = channel(member.host(), CLIENT_PORT);
                String http = "http://" + member.host() + ":" + HTTP_PORT;
                all.add(clients.submit(() -> {
                    new TrainingClient(member.name(), channel, http).run();
                    return true;
                }));
            }
            for (Future<?> each : all) {
                each.get();
            }
        }
    }

    /**
     * Stops the trained node gracefully, so that its JVM writes the AOT cache. The other nodes stop in the meantime.
     */
    private boolean stopTrainedNode() throws InterruptedException {
        trainedNode.toHandle().destroy();
        stopInProcessNodes();
        return trainedNode.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        stopInProcessNodes();
        trainedNode.destroyForcibly();
    }

    private void stopInProcessNodes() {
        channels.forEach(ManagedChannel::shutdownNow);
        inProcessNodes.forEach(Runnable::run);
        inProcessNodes.clear();
    }

    private ManagedChannel channel(String host, int port) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(host, port).usePlaintext().build();
        channels.add(channel);
        return channel;
    }
}
