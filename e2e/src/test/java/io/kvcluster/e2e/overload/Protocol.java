package io.kvcluster.e2e.overload;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** The ways in which callers reach a cluster. Only the Java client retries. */
enum Protocol {
    JAVA,
    GRPC,
    HTTP;

    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Thread-safe. */
    interface Caller {
        /** Puts the value, or gets the key and expects the value. Returns the name of the outcome. */
        String call(boolean put, ByteString key, ByteString value);
    }

    /** Returns one caller per node. */
    List<Caller> connect(Cluster cluster, Level level, Load load) {
        return cluster.nodes().stream()
                .map(node -> switch (this) {
                    case JAVA -> javaClient(load.own(cluster.connect()), level);
                    case GRPC -> stub(load.channel(node), Consistency.valueOf(level.name()));
                    case HTTP -> load.own(new HttpsCaller(node, level));
                })
                .toList();
    }

    private static Caller javaClient(KvClient client, Level level) {
        RequestOptions options = RequestOptions.DEFAULT.at(level).within(TIMEOUT);
        return (put, key, value) ->
                Outcomes.of(put ? client.put(key, value, options) : client.get(key, options), value);
    }

    private static Caller stub(ManagedChannel channel, Consistency level) {
        return (put, key, value) -> {
            var stub = KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
            try {
                if (put) {
                    var _ = stub.put(PutRequest.newBuilder()
                            .setKey(key)
                            .setValue(value)
                            .setConsistency(level)
                            .build());
                    return Outcomes.OK;
                }
                return Outcomes.ofValue(
                        stub.get(GetRequest.newBuilder()
                                        .setKey(key)
                                        .setConsistency(level)
                                        .build())
                                .getValue(),
                        value);
            } catch (StatusRuntimeException e) {
                return reason(e);
            }
        };
    }

    private static String reason(StatusRuntimeException error) {
        var details = StatusProto.fromStatusAndTrailers(error.getStatus(), error.getTrailers())
                .getDetailsList();
        try {
            return details.isEmpty()
                    ? summary(error)
                    : details.getFirst().unpack(ErrorInfo.class).getReason();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the first detail of " + error + " is not an ErrorInfo", e);
        }
    }

    /** Names a transport error. Numbers are left out, so that equal causes are counted together. */
    static String summary(Throwable error) {
        String message =
                Objects.requireNonNullElse(error.getMessage(), error.getClass().getSimpleName());
        return Ascii.truncate(message.replaceAll("-?[0-9][0-9.]*", "N").replace('\n', ' '), 60, "...");
    }
}
