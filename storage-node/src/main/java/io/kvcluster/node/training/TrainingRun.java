package io.kvcluster.node.training;

import io.grpc.ManagedChannel;
import io.kvcluster.node.NodeMain;
import io.kvcluster.node.telemetry.Logging;
import io.kvcluster.proto.admin.AddressHint;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.PushRingRequest;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.ring.change.RingChange;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trains the AOT cache. It starts one node in a child process and two in this process, runs every kind of client
 * against them, and shuts them down. With {@code -XX:AOTCacheOutput}, the child saves its loaded and linked classes and
 * its method profiles (JEP 483 and 515), so later starts compile hot methods immediately and only once. The child runs
 * only a node, to keep client code out of the profiles.
 *
 * <p>The nodes use mutual TLS. They first require client authentication, and serve an API token and a ServiceAccount
 * token. Then they reload their security volume and serve plaintext clients.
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
    /** The share of the client workload that each kind of token gets. Plaintext clients run the rest. */
    private static final int TOKEN_PERCENT = 20;
    /** The JVM writes the AOT cache on exit, which takes longer than the node's shutdown. */
    private static final int EXIT_TIMEOUT_SECONDS = 150;

    private static final int START_SECONDS = 60;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    /** Shutdown actions of the in-process nodes. */
    private final List<Runnable> inProcessNodes = new ArrayList<>();

    private final Process trainedNode;
    private final TrainingSecurity security;
    private final List<NodeAdminServiceGrpc.NodeAdminServiceBlockingStub> admins = new ArrayList<>();

    /**
     * A node in the training cluster.
     *
     * @param host the address to which all its ports are bound
     */
    private record Member(String name, String host, Map<String, String> environment) {}

    private TrainingRun(Path folder, String addresses, List<String> command) throws Exception {
        ProcessBuilder program = new ProcessBuilder(command).inheritIO();
        List<String> hosts = IntStream.rangeClosed(1, NODES)
                .mapToObj(i -> addresses + "." + i)
                .toList();
        security = new TrainingSecurity(folder.resolve("security"), hosts);
        security.publish(ClientAuthMode.REQUIRED);
        for (String host : hosts) {
            String name = "training-" + members.size();
            members.add(new Member(
                    name,
                    host,
                    Map.ofEntries(
                            Map.entry("KV_CLUSTER", "training"),
                            Map.entry("KV_NODE_NAME", name),
                            Map.entry("KV_ADDRESS", name),
                            Map.entry("KV_BIND_ADDRESS", host),
                            Map.entry("KV_DATA_DIR", folder.resolve(name).toString()),
                            Map.entry("KV_SECURITY_DIR", security.directory().toString()),
                            Map.entry("KV_CLIENT_PORT", Integer.toString(CLIENT_PORT)),
                            Map.entry("KV_PEER_PORT", Integer.toString(PEER_PORT)),
                            Map.entry("KV_HTTP_PORT", Integer.toString(TrainingConnector.HTTP_PORT)),
                            Map.entry("KV_HTTPS_PORT", Integer.toString(TrainingConnector.HTTPS_PORT)))));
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
    private void formCluster() throws InterruptedException, IOException, GeneralSecurityException {
        TrainingConnector operator = new TrainingConnector.Tls(security.operator());
        List<RingChange.NewMember> stores = new ArrayList<>();
        PushRingRequest.Builder push = PushRingRequest.newBuilder();
        for (Member member : members) {
            var admin = NodeAdminServiceGrpc.newBlockingStub(channel(operator, member.host(), PEER_PORT));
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
        awaitAll(TrainingRun::isJoined);
    }

    private void awaitAll(Predicate<NodeStatus> condition) {
        for (var admin : admins) {
            Iterator<NodeStatus> statuses = statuses(admin);
            while (!condition.test(statuses.next())) {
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

    private void runClients() throws Exception {
        runClients("admin", new TrainingConnector.Tls(security.admin()), TOKEN_PERCENT, true);
        runClients("pod", new TrainingConnector.Tls(security.serviceAccount()), TOKEN_PERCENT, false);
        long revision = security.publish(ClientAuthMode.DISABLED);
        awaitAll(status -> status.getSecurity().getRevision() == revision);
        runClients("anonymous", new TrainingConnector.Plaintext(), 100 - 2 * TOKEN_PERCENT, false);
    }

    /** Runs clients against all nodes concurrently, so that the trained node acts as both coordinator and replica. */
    private void runClients(String caller, TrainingConnector connector, int percent, boolean repair) throws Exception {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> all = new ArrayList<>();
            for (Member member : members) {
                TrainingClient client = new TrainingClient(
                        member.name() + "-" + caller,
                        channel(connector, member.host(), CLIENT_PORT),
                        connector,
                        member.host(),
                        percent);
                all.add(clients.submit(() -> {
                    if (repair) {
                        client.startRepair();
                    }
                    client.run();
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

    private ManagedChannel channel(TrainingConnector connector, String host, int port) {
        ManagedChannel channel = connector.grpc(host, port);
        channels.add(channel);
        return channel;
    }
}
