package io.kvcluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import io.kvcluster.proto.kv.WatchRequest;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests clients that request large values and never read them. The node has the memory limits that the image sets for
 * the smallest pod.
 */
@Tag("lengthy")
class SlowReadersIT {
    private static final int CLIENTS = 150;
    private static final ByteString LARGE = ByteString.copyFromUtf8("large");
    private static final ByteString SMALL = ByteString.copyFromUtf8("small");

    @TempDir
    private Path directory;

    private final NodeProcesses nodes = new NodeProcesses("127.23.7");
    private final List<AutoCloseable> open = new ArrayList<>();
    private KvServiceGrpc.KvServiceBlockingStub other;

    @BeforeEach
    void start() throws Exception {
        nodes.start(
                directory,
                1,
                List.of(
                        "-Xms96m",
                        "-Xmx96m",
                        "-XX:MaxDirectMemorySize=64m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Dio.netty.allocator.numDirectArenas=2",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow"));
        other = KvServiceGrpc.newBlockingStub(channel());
        awaitUpToAMinute().until(() -> put(SMALL, ByteString.copyFromUtf8("value")));
        awaitUpToAMinute().until(() -> put(LARGE, ByteString.copyFromUtf8("v".repeat(1024 * 1024))));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        nodes.close();
    }

    @Test
    void unreadGrpcResponsesDoNotStarveOtherClients() throws Exception {
        for (int i = 0; i < CLIENTS; i++) {
            sendWithoutReading(
                    KvServiceGrpc.getGetMethod(),
                    GetRequest.newBuilder().setKey(LARGE).build());
        }
        assertOtherClientsAreServed();
    }

    @Test
    void unreadSessionResponsesDoNotStarveOtherClients() throws Exception {
        SessionRequests.Builder three = SessionRequests.newBuilder();
        for (int id = 1; id <= 3; id++) {
            three.addRequests(SessionRequest.newBuilder()
                    .setId(id)
                    .setGet(GetRequest.newBuilder().setKey(LARGE)));
        }
        for (int i = 0; i < CLIENTS; i++) {
            sendWithoutReading(KvServiceGrpc.getSessionMethod(), three.build());
        }
        assertOtherClientsAreServed();
    }

    @Test
    void unreadHttpResponsesDoNotStarveOtherClients() throws Exception {
        for (int i = 0; i < CLIENTS; i++) {
            Socket socket = new Socket();
            open.add(socket);
            socket.setReceiveBufferSize(4 * 1024);
            socket.connect(new InetSocketAddress(nodes.address(0), 8080));
            socket.getOutputStream()
                    .write("GET /kv/large HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        assertOtherClientsAreServed();
    }

    @Test
    void unreadWatchesDoNotStarveOtherClients() throws Exception {
        for (int i = 0; i < CLIENTS; i++) {
            sendWithoutReading(
                    KvServiceGrpc.getWatchMethod(),
                    WatchRequest.newBuilder()
                            .setPrefix(ByteString.EMPTY)
                            .setList(true)
                            .build());
            Socket socket = new Socket();
            open.add(socket);
            socket.setReceiveBufferSize(4 * 1024);
            socket.connect(new InetSocketAddress(nodes.address(0), 8080));
            socket.getOutputStream()
                    .write("GET /watch?prefix=&list=true HTTP/1.1\r\nHost: localhost\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
        }
        for (int i = 0; i < 20; i++) {
            assertThat(put(ByteString.copyFromUtf8("large-" + i), ByteString.copyFromUtf8("v".repeat(512 * 1024))))
                    .as("write " + i)
                    .isTrue();
        }
        assertOtherClientsAreServed();
    }

    /** Asserts that small reads succeed on the first attempt and that a large read succeeds eventually. */
    private void assertOtherClientsAreServed() throws Exception {
        for (int i = 0; i < 200; i++) {
            assertThat(stubWithDeadline(30)
                            .get(GetRequest.newBuilder().setKey(SMALL).build())
                            .getValue()
                            .toStringUtf8())
                    .as("read " + i)
                    .isEqualTo("value");
        }
        awaitUpToAMinute()
                .ignoreExceptions()
                .until(() -> stubWithDeadline(10)
                                .get(GetRequest.newBuilder().setKey(LARGE).build())
                                .getValue()
                                .size()
                        == 1024 * 1024);
        assertThat(nodes.allAlive())
                .as(Files.readString(directory.resolve("node-0.log")))
                .isTrue();
    }

    private boolean put(ByteString key, ByteString value) {
        try {
            stubWithDeadline(10)
                    .put(PutRequest.newBuilder().setKey(key).setValue(value).build());
            return true;
        } catch (io.grpc.StatusRuntimeException notYet) {
            return false;
        }
    }

    private KvServiceGrpc.KvServiceBlockingStub stubWithDeadline(int seconds) {
        return other.withDeadlineAfter(seconds, TimeUnit.SECONDS);
    }

    /** Sends the request on a new connection and never reads the response. */
    private <Q, A> void sendWithoutReading(MethodDescriptor<Q, A> method, Q request) {
        ClientCall<Q, A> call = channel().newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
    }

    private ManagedChannel channel() {
        ManagedChannel channel = NettyChannelBuilder.forAddress(nodes.address(0), 50051)
                .flowControlWindow(65_535)
                .maxInboundMessageSize(16 * 1024 * 1024)
                .usePlaintext()
                .build();
        open.add(channel::shutdownNow);
        return channel;
    }

    private static org.awaitility.core.ConditionFactory awaitUpToAMinute() {
        return await().atMost(Duration.ofSeconds(60));
    }
}
