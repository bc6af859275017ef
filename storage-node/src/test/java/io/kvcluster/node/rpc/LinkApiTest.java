package io.kvcluster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.wire.ForwardCodec;
import io.kvcluster.node.wire.SessionCodec;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.GetRingRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.Replication;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.proto.ring.LinkRole;
import io.kvcluster.proto.ring.Loading;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.RingJson;
import io.kvcluster.ring.change.RingChange;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The replication option, the errors of linked clusters and the ring's link, in gRPC and HTTP. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinkApiTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final String KEY_AND_VALUE = "{\"key\":\"k\",\"value\":\"v\"}";

    private record Write(String method, String path, String body) {}

    private static final List<Write> HTTP_WRITES = List.of(
            new Write("PUT", "/kv/k", "{\"value\":\"v\"}"),
            new Write("DELETE", "/kv/k", ""),
            new Write("PUT", "/kv", KEY_AND_VALUE),
            new Write("POST", "/write", KEY_AND_VALUE),
            new Write("POST", "/batch", """
                    {"operations": [{"type": "PUT", "key": "a", "value": "v", "ifVersion": 0}, {"type": "DELETE", "key": "b"}]}"""));

    private final RpcFixture node = new RpcFixture(RpcFixture.LONG_TIMEOUT_LIMITS);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", node.grpc.port())
            .usePlaintext()
            .build();
    private final KvServiceGrpc.KvServiceBlockingStub kv = KvServiceGrpc.newBlockingStub(channel);

    LinkApiTest() throws Exception {}

    @BeforeEach
    void reset() {
        node.reset();
    }

    @AfterAll
    void stop() throws Exception {
        channel.shutdownNow();
        http.close();
        node.close();
    }

    private HttpResponse<String> send(String method, String target, String body) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.http.port() + target))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static PutRequest put(int replication) {
        return PutRequest.newBuilder()
                .setKey(KEY)
                .setReplicationValue(replication)
                .build();
    }

    private static DeleteRequest delete(int replication) {
        return DeleteRequest.newBuilder()
                .setKey(KEY)
                .setReplicationValue(replication)
                .build();
    }

    private static BatchRequest batch(int replication) {
        BatchRequest.Builder batch = BatchRequest.newBuilder().setReplicationValue(replication);
        batch.addOperationsBuilder().getPutBuilder().setKey(KEY).setIfVersion(0);
        batch.addOperationsBuilder().getDeleteBuilder().setKey(KEY);
        return batch.build();
    }

    private List<@Nullable ReplicationMode> receivedModes() {
        return node.store.receivedCommands.stream()
                .map(command -> command.request().replication())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"'',", "?replication=async,ASYNC", "?replication=sync,SYNC", "?replication=Sync,SYNC"})
    void everyHttpWriteCarriesTheOption(String query, @Nullable ReplicationMode expected) throws Exception {
        for (Write write : HTTP_WRITES) {
            send(write.method(), write.path() + query, write.body());
        }
        assertThat(receivedModes()).hasSize(6).containsOnly(expected);
    }

    @ParameterizedTest
    @CsvSource({"0,", "1,ASYNC", "2,SYNC"})
    void everyGrpcWriteCarriesTheOptionAlsoWhenItIsForwarded(int number, @Nullable ReplicationMode expected) {
        kv.put(put(number));
        kv.delete(delete(number));
        kv.batch(batch(number));
        assertThat(receivedModes()).hasSize(4).containsOnly(expected);

        List<Command> commands = new ArrayList<>(node.store.receivedCommands);
        commands.add(SessionCodec.decode(
                SessionRequest.newBuilder().setPut(put(number)).build(), 0));
        commands.add(SessionCodec.decode(
                SessionRequest.newBuilder().setDelete(delete(number)).build(), 0));
        for (Command command : commands) {
            assertThat(List.of(
                            ForwardCodec.encode(command), ForwardCodec.toLeader(command.forwardingToLeader(), false)))
                    .extracting(
                            forward -> ForwardCodec.decode(forward, 0).request().replication())
                    .containsOnly(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "synchronous", "true"})
    void anUnknownNameIsRefused(String name) throws Exception {
        for (Write write : HTTP_WRITES) {
            HttpResponse<String> response = send(write.method(), write.path() + "?replication=" + name, write.body());
            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body())
                    .contains("INVALID_PARAMETER", "replication '" + name + "' is invalid; it must be async or sync");
        }
        assertThat(node.store.receivedCommands).isEmpty();
    }

    @Test
    void anUnknownNumberIsRefused() {
        String message = "replication '3' is invalid; it must be async or sync";
        assertThatThrownBy(() -> kv.put(put(3))).hasMessage("INVALID_ARGUMENT: " + message);
        assertThatThrownBy(() -> kv.delete(delete(3))).hasMessage("INVALID_ARGUMENT: " + message);
        assertThatThrownBy(() -> kv.batch(batch(3))).hasMessage("INVALID_ARGUMENT: " + message);
        assertThatThrownBy(() -> SessionCodec.decode(
                        SessionRequest.newBuilder().setPut(put(3)).build(), 0))
                .hasMessage(message);
        assertThat(node.store.receivedCommands).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/kv/k?", "/read/k?", "/kv?key=k&"})
    void aReadRefusesTheOption(String target) throws Exception {
        HttpResponse<String> response = send("GET", target + "replication=sync", "");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("'replication' is not supported by this endpoint");
    }

    @Test
    void theReadsOfABatchDoNotCarryTheOption() throws Exception {
        BatchRequest.Builder batch = BatchRequest.newBuilder().setReplication(Replication.SYNC);
        batch.addOperationsBuilder().getGetBuilder().setKey(KEY);
        kv.batch(batch.build());
        send("POST", "/batch?replication=sync", "{\"operations\": [{\"type\": \"GET\", \"key\": \"k\"}]}");

        assertThat(receivedModes()).hasSize(2).containsOnlyNulls();
    }

    @ParameterizedTest
    @CsvSource({
        "READ_ONLY,403,FAILED_PRECONDITION",
        "MULTI_WRITER_KEY,409,FAILED_PRECONDITION",
        "LINK_DOWN,503,UNAVAILABLE"
    })
    void refusalsHaveTheirStatusCodes(Reason reason, int httpStatus, Status.Code grpcStatus) throws Exception {
        node.store.respondWith(new Outcome.NotApplied(reason, reason == Reason.LINK_DOWN, "refused"));

        assertThat(send("DELETE", "/kv/k", "").statusCode()).isEqualTo(httpStatus);
        assertThatThrownBy(() -> kv.put(put(0))).hasMessage(grpcStatus + ": refused");
    }

    @Test
    void aLinkThatFailsAfterTheLocalWriteIsAnUnknownOutcome() throws Exception {
        node.store.respondWith(new Outcome.Unknown(Reason.LINK_DOWN, "no response from the other cluster"));

        HttpResponse<String> response = send("DELETE", "/kv/k?replication=sync", "");
        assertThat(response.statusCode()).isEqualTo(504);
        assertThat(response.body()).contains("\"mayHaveBeenApplied\":true");
        assertThatThrownBy(() -> kv.put(put(Replication.SYNC_VALUE))).hasMessageStartingWith("UNKNOWN");
    }

    @Test
    void theRingHasItsLinkOnlyOnRequest() throws Exception {
        var cluster = ClusterServiceGrpc.newBlockingStub(channel);
        RingTable plain =
                RingChange.withHash(cluster.getRing(GetRingRequest.getDefaultInstance()).getRing().toBuilder());
        RingTable linked = RingChange.withHash(plain.toBuilder()
                .setLoading(Loading.getDefaultInstance())
                .setLink(ClusterLink.newBuilder().setRole(LinkRole.SECONDARY))
                .setReadOnly(true));
        node.ringEdit = _ -> linked.toBuilder();

        assertThat(cluster.getRing(GetRingRequest.getDefaultInstance()).getRing())
                .isEqualTo(plain);
        assertThat(cluster.getRing(GetRingRequest.newBuilder()
                                .setIncludeRecovery(true)
                                .build())
                        .getRing())
                .isEqualTo(plain);
        assertThat(cluster.getRing(
                                GetRingRequest.newBuilder().setIncludeLink(true).build())
                        .getRing())
                .isEqualTo(linked);
        assertThat(send("GET", "/ring", "").body()).isEqualTo(RingJson.write(plain));
        assertThat(send("GET", "/ring?include=recovery", "").body()).isEqualTo(RingJson.write(plain));
        assertThat(send("GET", "/ring?include=link", "").body()).isEqualTo(RingJson.write(linked));
        assertThat(send("GET", "/ring?include=recovery,link", "").body()).isEqualTo(RingJson.write(linked));
    }
}
