package io.kvcluster.node.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.kvcluster.node.rpc.RpcFixture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reflection and health checking, as tools such as grpcurl use them. */
class GrpcToolsTest {
    private static final Duration GRACE = Duration.ofSeconds(10);

    private RpcFixture node;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        node = new RpcFixture(RpcFixture.LONG_TIMEOUT_LIMITS);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", node.grpc.port())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow();
        node.close();
    }

    @ParameterizedTest
    @CsvSource({
        "v1, google.rpc, ErrorInfo",
        "v1alpha, google.rpc, ErrorInfo",
        "v1, google.rpc, Status",
        "v1, grpc.reflection.v1, ServerReflectionRequest",
        "v1alpha, kvcluster.v1, PutRequest"
    })
    void reflectionDescribes(String version, String protoPackage, String message) throws Exception {
        var stream = reflection(version);
        stream.write(ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol(protoPackage + "." + message)
                .build());

        ServerReflectionResponse response = stream.read();

        assertThat(response.hasFileDescriptorResponse()).as("%s", response).isTrue();
        FileDescriptorProto file = FileDescriptorProto.parseFrom(
                response.getFileDescriptorResponse().getFileDescriptorProto(0));
        assertThat(file.getPackage()).isEqualTo(protoPackage);
        assertThat(file.getMessageTypeList())
                .extracting(DescriptorProto::getName)
                .contains(message);
    }

    @Test
    void aHealthWatchReportsNotServingAndEndsAtShutdown() throws Exception {
        var watch = HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .watch(HealthCheckRequest.getDefaultInstance());
        assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);

        assertThat(node.grpc.stop(GRACE)).as("drained").isTrue();

        assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        assertThatThrownBy(watch::next).hasMessageContainingAll("UNAVAILABLE", "shutting down");
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v1alpha"})
    void aReflectionStreamEndsAtShutdown(String version) throws Exception {
        var stream = reflection(version);
        stream.write(ServerReflectionRequest.newBuilder().setListServices("").build());
        assertThat(stream.read().hasListServicesResponse()).isTrue();

        assertThat(node.grpc.stop(GRACE)).as("drained").isTrue();

        assertThatThrownBy(stream::read).hasMessageContainingAll("UNAVAILABLE", "shutting down");
    }

    /** Both versions have the same wire format. */
    private BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> reflection(String version) {
        var method = ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                .setFullMethodName("grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
                .build();
        return ClientCalls.blockingBidiStreamingCall(
                channel, method, CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS));
    }
}
