package io.kvcluster.node;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.node.security.TestVolumes;
import io.kvcluster.proto.admin.AddressHint;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.PushRingRequest;
import io.kvcluster.proto.admin.PushRingResponse;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.ring.ProtocolLevel;
import io.kvcluster.ring.change.RingChange;
import io.kvcluster.security.CertificateAuthority;
import io.kvcluster.security.TlsManagers;
import io.kvcluster.security.TlsNames;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs storage nodes as separate processes without Kubernetes, for benchmarks and tests. The main method starts them on
 * loopback addresses, pushes the first ring as the operator would, prints "ready", and stops them when standard input
 * is closed. Each line of input kills and restarts the first node. These nodes require peer TLS, as those of a default
 * KvCluster do, unless the environment has {@code PEER_TLS=0}.
 */
final class NodeProcesses implements AutoCloseable {
    /** System property that selects single-leader mode. Its value is the write quorum. */
    private static final String WRITE_QUORUM_PROPERTY = "kvcluster.bench.copies";

    private static final int PARTITIONS = 64;
    private static final int START_SECONDS = 180;
    private static final String SECURITY_FOLDER = "security";

    private final String subnet;
    private final List<Process> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Null if the nodes use plaintext. */
    private @Nullable CertificateAuthority ca;

    /** @param subnet the first three octets of the nodes' addresses, "127.x.y" */
    NodeProcesses(String subnet) {
        this.subnet = subnet;
    }

    /**
     * Arguments: directory, number of nodes (1..9), subnet "127.x.y", then the JVM flags of the nodes. "{node}" in a
     * flag is replaced with the node's index. With -Dprogram=FILE, each node runs that executable instead and takes its
     * flags from JAVA_OPTS.
     */
    public static void main(String... args) throws Exception {
        try (NodeProcesses all = new NodeProcesses(args[2])) {
            if (!"0".equals(System.getenv("PEER_TLS"))) {
                all.requirePeerTls(Path.of(args[0]));
            }
            all.start(Path.of(args[0]), Integer.parseInt(args[1]), List.of(args).subList(3, args.length));
            System.out.println("ready "
                    + String.join(
                            ",",
                            all.processes.stream()
                                    .map(process -> Long.toString(process.pid()))
                                    .toList()));
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (int restarts = 1; commands.readLine() != null; restarts++) {
                all.killAndStart(Path.of(args[0]), 0, List.of(args).subList(3, args.length));
                System.out.println("restarted " + restarts);
            }
        }
    }

    private void requirePeerTls(Path directory) throws IOException {
        ca = TestVolumes.newCa();
        TestVolumes.write(
                TestVolumes.volume(ca, PeerTlsStage.STRICT, ClientAuthMode.DISABLED),
                directory.resolve(SECURITY_FOLDER));
    }

    /**
     * Starts the nodes and pushes the first ring.
     *
     * @param flags JVM flags for each node
     */
    void start(Path directory, int nodes, List<String> flags) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        for (int node = 0; node < nodes; node++) {
            processes.add(startOne(directory, node, flags));
        }
        pushFirstRing(nodes);
    }

    /** Kills the node with SIGKILL and starts a new process on the same data directory. */
    void killAndStart(Path directory, int node, List<String> flags) throws IOException, InterruptedException {
        processes.get(node).destroyForcibly().waitFor();
        processes.set(node, startOne(directory, node, flags));
    }

    boolean allAlive() {
        return processes.stream().allMatch(Process::isAlive);
    }

    String address(int node) {
        return subnet + "." + (node + 1);
    }

    private static String name(int node) {
        return "bench-" + node;
    }

    private Process startOne(Path directory, int node, List<String> flags) throws IOException {
        List<String> command = new ArrayList<>();
        @Nullable String program = System.getProperty("program");
        if (program == null) {
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            flags.forEach(flag -> command.add(flag.replace("{node}", Integer.toString(node))));
            command.addAll(List.of("-cp", nodeClassPath(), "io.kvcluster.node.NodeMain"));
        } else {
            command.add(program);
        }
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("node-" + node + ".log").toFile()));
        builder.environment().putIfAbsent("KV_WARM_UP_SECONDS", "0");
        builder.environment()
                .putAll(Map.of(
                        "KV_CLUSTER",
                        "bench",
                        "KV_NODE_NAME",
                        name(node),
                        "KV_ZONE",
                        "zone-" + node % 3,
                        "KV_ADDRESS",
                        name(node) + ".bench-nodes.default.svc",
                        "KV_BIND_ADDRESS",
                        address(node),
                        "KV_DATA_DIR",
                        directory.resolve("node-" + node).toString(),
                        "KV_PARTITIONS",
                        Integer.toString(PARTITIONS)));
        if (ca != null) {
            builder.environment()
                    .put("KV_SECURITY_DIR", directory.resolve(SECURITY_FOLDER).toString());
        }
        return builder.start();
    }

    /**
     * Returns this class path as in the image: without the test classes, and without the operator's libraries, which
     * issue the certificates. The property nodes.classpath selects another build instead.
     */
    private static String nodeClassPath() {
        String other = System.getProperty("nodes.classpath", "");
        if (!other.isEmpty()) {
            return other;
        }
        String tests = File.separator + "test-classes";
        return String.join(
                File.pathSeparator,
                List.of(System.getProperty("java.class.path").split(File.pathSeparator)).stream()
                        .filter(entry -> !entry.endsWith(tests) && !entry.contains("operator/target/lib/"))
                        .toList());
    }

    private void pushFirstRing(int nodes) throws InterruptedException {
        List<RingChange.NewMember> members = new ArrayList<>();
        PushRingRequest.Builder push = PushRingRequest.newBuilder();
        for (int node = 0; node < nodes; node++) {
            NodeStatus status = status(node);
            members.add(new RingChange.NewMember(
                    status.getName(),
                    status.getStoreId(),
                    status.getIncarnation(),
                    name(node) + ".bench-nodes.default.svc",
                    "zone-" + node % 3));
            push.addHints(
                    AddressHint.newBuilder().setStoreId(status.getStoreId()).setAddress(address(node)));
        }
        int replicationFactor = Math.min(3, nodes);
        int writeQuorum = Integer.getInteger(WRITE_QUORUM_PROPERTY, replicationFactor / 2 + 1);
        RingChange.Result made = RingChange.first(new RingChange.InitialRing(
                "bench",
                "11111111-1111-4111-8111-111111111111",
                members,
                replicationFactor,
                replicationFactor / 2 + 1,
                writeQuorum,
                PARTITIONS,
                Defaults.newBuilder()
                        .setConsistency("eventual")
                        .setConflictResolution("LastWriterWins")
                        .setDurability("Fsync")
                        .build(),
                Integer.getInteger(WRITE_QUORUM_PROPERTY) != null,
                ProtocolLevel.NEWEST));
        push.setRing(
                RingChange.withSharedLogs(((RingChange.Created) made).ring()).table());
        for (int node = 0; node < nodes; node++) {
            PushRingResponse response = admin(node).pushRing(push.build());
            if (response.getVerdict() != PushRingResponse.Verdict.ACCEPTED) {
                throw new IllegalStateException(name(node) + " refused the ring: " + response);
            }
        }
    }

    private NodeStatus status(int node) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        while (true) {
            try {
                return admin(node)
                        .watchStatus(WatchStatusRequest.getDefaultInstance())
                        .next();
            } catch (StatusRuntimeException notYet) {
                if (System.nanoTime() > deadline) {
                    throw notYet;
                }
                TimeUnit.MILLISECONDS.sleep(200);
            }
        }
    }

    private NodeAdminServiceGrpc.NodeAdminServiceBlockingStub admin(int node) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(address(node), 50052, operatorCredentials())
                .overrideAuthority(TlsNames.NODE)
                .build();
        channels.add(channel);
        return NodeAdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    private ChannelCredentials operatorCredentials() {
        if (ca == null) {
            return InsecureChannelCredentials.create();
        }
        return TlsChannelCredentials.newBuilder()
                .keyManager(TlsManagers.keyManager(TestVolumes.issue(ca, "operator", TlsNames.OPERATOR)))
                .trustManager(TlsManagers.trustManager(List.of(ca.certificate())))
                .build();
    }

    @Override
    public void close() throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        processes.forEach(Process::destroy);
        for (Process process : processes) {
            if (!process.waitFor(START_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        }
    }
}
