package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.node.command.Limits;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.TxnGet;
import io.kvcluster.proto.kv.TxnRequest;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends nodes with the memory of a 512Mi pod, and eight event loops, far more than that memory holds. */
@Tag("tier2")
class MemoryPressureIT {
    private static final ByteString LARGE = ByteString.copyFrom(new byte[Limits.VALUE_BYTES]);
    private static final int CALLERS = 256;
    private static final Pattern IN_FLIGHT = Pattern.compile(
            "kvstore_memory_used_bytes\\{[^}]*component=\"(requests|large_requests|listings|json|responses|peer_\\w+)\"[^}]*} (\\S+)");

    @TempDir
    private Path directory;

    private final NodeProcesses nodes = new NodeProcesses("127.23.11");
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<ManagedChannel> channels = new ArrayList<>();

    private void start(int count) throws Exception {
        nodes.start(
                directory,
                count,
                List.of(
                        "-Xmx204m",
                        "-XX:MaxDirectMemorySize=76m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:ActiveProcessorCount=16",
                        "-XX:TieredStopAtLevel=1",
                        "-Dio.netty.allocator.numDirectArenas=2",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow"));
        for (int node = 0; node < count; node++) {
            channels.add(NettyChannelBuilder.forAddress(nodes.address(node), 50051)
                    .usePlaintext()
                    .disableRetry()
                    .maxInboundMessageSize(16 << 20)
                    .build());
            awaitService(node);
        }
    }

    @AfterEach
    void theNodesSurviveAndReturnTheirMemory() throws Exception {
        try (nodes) {
            for (int node = 0; node < channels.size(); node++) {
                assertThat(Files.readAllLines(directory.resolve("node-" + node + ".log")).stream()
                                .filter(line -> line.matches(".*(OutOf\\w*MemoryError|LEAK:).*"))
                                .limit(1))
                        .isEmpty();
            }
            assertThat(nodes.allAlive()).isTrue();
            for (int node = 0; node < channels.size(); node++) {
                awaitService(node);
                HttpRequest.Builder metrics = request(node, "/metrics");
                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(IN_FLIGHT
                                        .matcher(send(metrics).body())
                                        .results()
                                        .map(MatchResult::group))
                                .hasSize(8)
                                .allMatch(line -> line.endsWith(" 0.0")));
            }
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
            http.shutdownNow();
        }
    }

    /** The fourth node lacks some keys, and so does not know their size before it reads them. */
    @Test
    @Tag("lengthy")
    void manyCallersWithLargeValues() throws Exception {
        start(4);
        for (Consistency level : List.of(Consistency.EVENTUAL, Consistency.QUORUM, Consistency.STRONG)) {
            assertThat(concurrently(CALLERS, caller -> () -> put(0, "large/" + caller % 32, LARGE, level)))
                    .as("writes at " + level)
                    .isPositive();
            assertThat(concurrently(
                            CALLERS,
                            caller -> () -> kv(caller % 2)
                                    .get(get("large/" + caller % 32, level))
                                    .getValue()
                                    .equals(LARGE)))
                    .as("reads at " + level)
                    .isPositive();
        }
    }

    @Test
    void smallRequestsWithLargeResults() throws Exception {
        start(1);
        BatchRequest.Builder reads = BatchRequest.newBuilder();
        for (int i = 0; i < 3; i++) {
            reads.addOperationsBuilder().getGetBuilder().setKey(ByteString.copyFromUtf8("probe"));
        }
        assertThat(concurrently(
                        1_000, key -> () -> put(0, key + "k".repeat(4_000), ByteString.EMPTY, Consistency.QUORUM)))
                .isGreaterThan(500);

        assertThat(concurrently(
                        CALLERS,
                        _ -> () -> kv(0).batch(reads.build()).getResults(0).hasGot()))
                .isPositive();
        assertThat(concurrently(
                        CALLERS,
                        _ -> () -> kv(0).findKeys(FindKeysRequest.getDefaultInstance())
                                        .getKeysCount()
                                > 0))
                .isPositive();
        // Each zero byte takes six in JSON.
        assertThat(concurrently(
                        CALLERS,
                        _ -> () -> http.send(request(0, "/kv/probe").build(), HttpResponse.BodyHandlers.discarding())
                                        .statusCode()
                                == 200))
                .isPositive();
    }

    @Test
    @Tag("lengthy")
    void transactionsThatReadOneValueManyTimes() throws Exception {
        start(2);
        ByteString key = ByteString.copyFromUtf8("repeated");
        assertThat(put(0, "repeated", LARGE.substring(0, Limits.TXN_BYTES / Limits.TXN_ITEMS), Consistency.STRONG))
                .isTrue();
        TxnRequest.Builder reads = TxnRequest.newBuilder();
        for (int i = 1; i < Limits.TXN_ITEMS; i++) {
            reads.addOperationsBuilder().setKey(key).setGet(TxnGet.getDefaultInstance());
        }
        TxnRequest readOnly = reads.build();
        reads.addOperationsBuilder().setKey(key).getExpireBuilder().setPersist(true);

        for (TxnRequest txn : List.of(readOnly, reads.build())) {
            assertThat(concurrently(
                            CALLERS,
                            caller ->
                                    () -> kv(caller % 2).txn(txn).getResults(0).getFound()))
                    .isPositive();
        }
    }

    @Test
    void requestsThatGrowWhenTheyAreDecoded() throws Exception {
        start(1);
        BatchRequest.Builder empty = BatchRequest.newBuilder();
        empty.addAllOperations(
                Collections.nCopies(4_000_000, empty.addOperationsBuilder().build()));
        String objects = "{\"operations\":[" + "{},".repeat(2_700_000) + "{}]}";
        String text = "{\"value\":\"\u20ac" + "v".repeat(8_000_000) + "\"}";

        assertThatThrownBy(() -> kv(0).batch(empty.build())).hasMessageContaining("too many fields");
        assertThat(send(request(0, "/batch").POST(HttpRequest.BodyPublishers.ofString(objects)))
                        .body())
                .contains("BATCH_TOO_MANY_OPERATIONS");
        assertThat(send(request(0, "/kv/a").PUT(HttpRequest.BodyPublishers.ofString(text)))
                        .body())
                .contains("VALUE_TOO_LARGE");
    }

    /** The abandoned bytes are many times the node's direct memory. */
    @Test
    void abandonedRequestsReturnTheirBuffers() throws Exception {
        start(1);
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("abandoned"))
                .setValue(LARGE)
                .build();
        byte[] head =
                ("PUT /kv/abandoned HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/octet-stream\r\nContent-Length: "
                                + LARGE.size() + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII);
        int rounds = 40;
        int callers = 32;
        long completed = 0;
        for (int round = 0; round < rounds; round++) {
            completed += concurrently(
                    callers,
                    caller -> () -> kv(0).withDeadlineAfter(1 + 2L * caller, TimeUnit.MILLISECONDS)
                                    .put(put)
                                    .getVersion()
                            != 0);
            for (int i = 0; i < 10; i++) {
                try (Socket socket = new Socket(nodes.address(0), 8080)) {
                    socket.getOutputStream().write(head);
                    LARGE.substring(1).writeTo(socket.getOutputStream());
                }
            }
        }
        assertThat(completed).as("calls that were not abandoned").isLessThan((long) rounds * callers);
    }

    @Test
    void idleConnectionsDoNotBlockTheProbes() throws Exception {
        start(1);
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 4_200; i++) {
                idle.add(new Socket(nodes.address(0), 8080));
            }
            assertThat(send(request(0, "/health/live")).statusCode()).isEqualTo(200);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    /** Returns the number of calls that succeeded. */
    private static long concurrently(int callers, IntFunction<Callable<Boolean>> call) throws InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAll(IntStream.range(0, callers).mapToObj(call).toList()).stream()
                    .filter(result -> result.state() == Future.State.SUCCESS && result.resultNow())
                    .count();
        }
    }

    private void awaitService(int node) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> put(node, "probe", LARGE, Consistency.QUORUM)
                        && kv(node).get(get("probe", Consistency.QUORUM))
                                .getValue()
                                .equals(LARGE));
    }

    private boolean put(int node, String key, ByteString value, Consistency level) {
        return kv(node).put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(value)
                                .setConsistency(level)
                                .build())
                        .getVersion()
                != 0;
    }

    private static GetRequest get(String key, Consistency level) {
        return GetRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setConsistency(level)
                .build();
    }

    private KvServiceGrpc.KvServiceBlockingStub kv(int node) {
        return KvServiceGrpc.newBlockingStub(channels.get(node)).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private HttpRequest.Builder request(int node, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + nodes.address(node) + ":8080" + path))
                .timeout(Duration.ofSeconds(30));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
