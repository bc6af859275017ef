package io.kvcluster.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients without retries see of a complete node that stops. */
@Tag("tier2")
class ShutdownIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String HEAD =
            "PUT /kv/a?consistency=strong HTTP/1.1\r\nHost: localhost\r\nContent-Length: 13\r\n\r\n";
    private static final String BODY = "{\"value\":\"v\"}";

    @Test
    void aStoppingNodeTransfersLeadershipAndServesUntilItsClientsHaveLeft(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("KV_RESP_PORT", "6379", "KV_SHUTDOWN_GRACE_MILLIS", "600000");
        try (ThreeNodes nodes = new ThreeNodes(directory, "127.43.77", settings)) {
            nodes.startAll();
            nodes.pushFirstRing("LastWriterWins");
            KvServiceGrpc.KvServiceBlockingStub stub = nodes.kv(0).withDeadline(null);
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> leaders(stub).contains("three-0"));

            CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
            // Its incomplete request keeps the node in the drain between the steps.
            try (Socket upload = connect(nodes, 8080);
                    Socket keepAlive = connect(nodes, 8080);
                    Socket redis = connect(nodes, 6379)) {
                send(upload, HEAD);
                send(redis, "INCR n\r\n");
                assertThat(redis.getInputStream().readNBytes(4)).asString().isEqualTo(":1\r\n");
                stopped = CompletableFuture.runAsync(() -> nodes.stop(0), Thread::startVirtualThread);
                await().atMost(PATIENCE).until(() -> nodes.status(0).getPhase() == NodeStatus.Phase.DRAINING);

                await().atMost(PATIENCE).until(() -> !leaders(stub).contains("three-0"));
                assertLastResponse(keepAlive);
                try (Socket late = connect(nodes, 8080)) {
                    assertLastResponse(late);
                }
                int[] count = {1};
                await().atMost(PATIENCE).until(() -> {
                    send(redis, "INCR n\r\n");
                    String expected = ":" + ++count[0] + "\r\n";
                    String reply = new String(redis.getInputStream().readNBytes(expected.length()), US_ASCII);
                    assertThat(reply).isIn(expected, "");
                    return reply.isEmpty();
                });
                assertThat(count[0]).as("served during the drain").isGreaterThan(2);
                try (Socket late = connect(nodes, 6379)) {
                    send(late, "INCR n\r\nQUIT\r\n");
                    assertThat(late.getInputStream().readAllBytes())
                            .asString()
                            .as("the command without a reply was not applied")
                            .isEqualTo(":" + count[0] + "\r\n+OK\r\n");
                }
            } finally {
                stopped.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    /** Writes keys of several partitions, and returns the nodes that led the writes. */
    private static List<String> leaders(KvServiceGrpc.KvServiceBlockingStub stub) {
        return IntStream.range(0, 16)
                .mapToObj(key -> stub.put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k" + key))
                                .setConsistency(Consistency.STRONG)
                                .build())
                        .getServedBy()
                        .getNode())
                .toList();
    }

    private static Socket connect(ThreeNodes nodes, int port) throws IOException {
        Socket socket = new Socket(nodes.address(0), port);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(US_ASCII));
    }

    private static void assertLastResponse(Socket socket) throws IOException {
        send(socket, HEAD + BODY);
        assertThat(socket.getInputStream().readAllBytes())
                .asString()
                .startsWith("HTTP/1.1 200")
                .contains("Connection: close");
    }
}
