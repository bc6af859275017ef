package io.kvcluster.e2e.restart;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.Outcome;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.RespClient;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates the callers of one kvcluster Service. The gRPC and Java callers use {@code quorum} for half of the keys, and {@code strong} for the rest. */
final class Clients implements AutoCloseable {
    static final List<String> KINDS = List.of("http-quorum", "http-strong", "redis", "grpc", "java");

    private static final ByteString VALUE = ByteString.copyFromUtf8(Caller.VALUE);
    private static final String COUNTER = "counter";

    private final NodeClient service;
    private final KvClient client;
    private final LongAdder increments = new LongAdder();

    Clients(NodeClient service) {
        this.service = service;
        KvClientConfig config = KvClientConfig.of(service.address().grpc());
        this.client = KvClient.connect(
                service.credentials().map(config::withCredentials).orElse(config));
    }

    Caller caller(String kind) {
        return switch (kind) {
            case "http-quorum" -> HttpCaller.of(service, "quorum", Caller.TIMEOUT);
            case "http-strong" -> HttpCaller.of(service, "strong", Caller.TIMEOUT);
            case "redis" -> new Redis();
            case "grpc" -> new Stub(service.channel());
            case "java" -> new JavaClient(client);
            default -> throw new IllegalArgumentException("the client " + kind + " is not one of " + KINDS);
        };
    }

    long acknowledgedIncrements() {
        return increments.sum();
    }

    /** Returns the sum of the Redis counters. */
    long storedIncrements() throws IOException {
        try (RespClient redis = new RespClient(service.address().resp(), service.credentials())) {
            RespClient.Reply reply = redis.call(Stream.concat(
                            Stream.of("MGET"), IntStream.range(0, Caller.KEYS).mapToObj(i -> Caller.key(COUNTER, i)))
                    .toArray(String[]::new));
            if (reply.isError()) {
                throw new IOException("failed to read the counters: " + reply);
            }
            return reply.items().stream()
                    .mapToLong(item -> item.text() == null ? 0 : Long.parseLong(item.text()))
                    .sum();
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private static Level level(int operation) {
        return operation % 2 == 0 ? Level.QUORUM : Level.STRONG;
    }

    private final class Redis extends SocketCaller<RespClient> {
        @Override
        RespClient connect() throws IOException {
            return new RespClient(service.address().resp(), service.credentials(), TIMEOUT);
        }

        @Override
        void exchange(RespClient open, int operation) throws IOException {
            boolean increment = operation % 2 == 1;
            RespClient.Reply reply = increment
                    ? open.call("INCR", Caller.key(COUNTER, operation))
                    : open.call("SET", Caller.key("session", operation), "v", "EX", "600");
            if (reply.isError()) {
                throw new ErrorResponse(reply.toString());
            }
            increments.add(increment ? 1 : 0);
        }

        @Override
        void disconnect(RespClient open) {
            open.close();
        }
    }

    /** Without a retry policy, gRPC repeats only a call that the server is known not to have received. */
    private record Stub(ManagedChannel channel) implements Caller {
        @Override
        public void call(int operation) throws IOException {
            var stub = KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
            ByteString key = ByteString.copyFromUtf8(Caller.key("grpc", operation));
            Consistency level = Consistency.valueOf(level(operation).name());
            try {
                if (Caller.isRead(operation)) {
                    var _ = stub.get(GetRequest.newBuilder()
                            .setKey(key)
                            .setConsistency(level)
                            .build());
                } else {
                    var _ = stub.put(PutRequest.newBuilder()
                            .setKey(key)
                            .setValue(Clients.VALUE)
                            .setConsistency(level)
                            .build());
                }
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }

    /** The callers share one client with the default options, which resend only a request that had no effect. */
    private record JavaClient(KvClient client) implements Caller {
        @Override
        public void call(int operation) throws IOException {
            ByteString key = ByteString.copyFromUtf8(Caller.key("java", operation));
            RequestOptions options = RequestOptions.DEFAULT.at(level(operation));
            Outcome outcome =
                    Caller.isRead(operation) ? client.get(key, options) : client.put(key, Clients.VALUE, options);
            if (outcome instanceof GetOutcome.Failed
                    || outcome instanceof WriteOutcome.NotApplied
                    || outcome instanceof WriteOutcome.Unknown) {
                throw new IOException(outcome.toString());
            }
        }

        @Override
        public void close() {}
    }
}
