package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.PodAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three node processes, each of which can run a different release. */
final class Members implements AutoCloseable {
    static final int COUNT = 3;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path folder;
    /** Random, because other runs may be in progress on this machine. */
    private final String subnet = "127." + ThreadLocalRandom.current().nextInt(100, 200) + "."
            + ThreadLocalRandom.current().nextInt(1, 255);

    private final Process[] processes = new Process[COUNT];

    /** Further variables for the members that start from now on. */
    final Map<String, String> environment = new HashMap<>();

    Members(Path folder) {
        this.folder = folder;
    }

    NodeClient node(int member) {
        return new NodeClient("member-" + member, PodAddress.of(subnet + "." + (member + 1)));
    }

    List<NodeClient> nodes() {
        return IntStream.range(0, COUNT).mapToObj(this::node).toList();
    }

    KvClient connect() {
        return KvClient.connect(KvClientConfig.of(
                nodes().stream().map(node -> node.address().grpc()).toArray(Address[]::new)));
    }

    String servers() {
        return nodes().stream().map(node -> node.address().grpc().toString()).collect(Collectors.joining(","));
    }

    /** Starts a member on its existing data directory. */
    void start(int member, Release release) throws IOException {
        NodeClient node = node(member);
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx160m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                release.nodeClassPath(),
                "io.kvcluster.node.NodeMain");
        ProcessBuilder program = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(node.name() + ".log").toFile()));
        program.environment()
                .putAll(Map.of(
                        "KV_CLUSTER",
                        "upgraded",
                        "KV_NODE_NAME",
                        node.name(),
                        "KV_ZONE",
                        "zone-" + member,
                        "KV_WARM_UP_SECONDS",
                        "0",
                        "KV_RESP_PORT",
                        "6379",
                        "KV_ADDRESS",
                        hostName(member),
                        "KV_BIND_ADDRESS",
                        node.address().host(),
                        "KV_DATA_DIR",
                        dataDirectory(member).toString(),
                        "KV_PARTITIONS",
                        Integer.toString(RingOperator.PARTITIONS)));
        program.environment().putAll(environment);
        processes[member] = program.start();
    }

    void startAll(Release release) throws IOException {
        for (int member = 0; member < COUNT; member++) {
            start(member, release);
        }
    }

    Path dataDirectory(int member) {
        return folder.resolve(node(member).name());
    }

    /** Returns the member's address in the ring. */
    static String hostName(int member) {
        return "member-" + member + ".upgraded-nodes.default.svc";
    }

    /** Stops a member gracefully. */
    void stop(int member) throws InterruptedException {
        assertThat(processes[member].isAlive())
                .as("%s still runs", node(member).name())
                .isTrue();
        processes[member].destroy();
        awaitExit(member);
    }

    /** Gracefully restarts a member on the same data with another release. */
    void restartWith(int member, Release release) throws IOException, InterruptedException {
        stop(member);
        start(member, release);
        awaitAllUp();
    }

    void kill9(int member) throws InterruptedException {
        processes[member].destroyForcibly();
        awaitExit(member);
    }

    /** Kills a member and gives it an empty data directory. */
    void loseDisk(int member) throws IOException, InterruptedException {
        kill9(member);
        Path data = dataDirectory(member);
        Files.move(data, data.resolveSibling(node(member).name() + ".lost"));
    }

    /** Restarts a member with a release that cannot read its data, waits for it to exit, and returns its log output. */
    String restartExpectingExit(int member, Release release) throws IOException, InterruptedException {
        stop(member);
        Path log = folder.resolve(node(member).name() + ".log");
        long before = Files.size(log);
        start(member, release);
        awaitExit(member);
        byte[] all = Files.readAllBytes(log);
        return new String(all, (int) before, all.length - (int) before, StandardCharsets.UTF_8);
    }

    private void awaitExit(int member) throws InterruptedException {
        assertThat(processes[member].waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("%s ends", node(member).name())
                .isTrue();
    }

    /** Asserts that every node is running and that none has logged an error. */
    void assertRunningWithoutErrors() throws IOException {
        for (int member = 0; member < COUNT; member++) {
            assertThat(processes[member].isAlive())
                    .as("%s still runs", node(member).name())
                    .isTrue();
            try (Stream<String> log = Files.lines(folder.resolve(node(member).name() + ".log"))) {
                assertThat(log.filter(line -> line.contains("level=ERROR")))
                        .as(node(member).name())
                        .isEmpty();
            }
        }
    }

    void awaitAllUp() {
        await("every node serves and sees the others")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .failFast(
                        "a node ended; see " + folder,
                        () -> List.of(processes).stream().anyMatch(process -> !process.isAlive()))
                .until(() -> nodes().stream().allMatch(node -> node.isReady() && node.seesAllUp()));
    }

    @Override
    public void close() throws InterruptedException {
        for (int member = 0; member < COUNT; member++) {
            if (processes[member] != null) {
                kill9(member);
            }
        }
    }
}
