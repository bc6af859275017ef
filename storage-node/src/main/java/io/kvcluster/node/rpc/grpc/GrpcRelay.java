package io.kvcluster.node.rpc.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.access.Caller;
import io.kvcluster.node.access.KeyAccess;
import io.kvcluster.node.access.Requirement;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.ClusterView;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.proto.archive.ArchiveServiceGrpc;
import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.kv.RelayRequest;
import io.kvcluster.proto.kv.RelayResponse;
import io.kvcluster.proto.kv.RelayServiceGrpc;
import io.kvcluster.proto.repair.RepairServiceGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements RelayService, which proxies an idempotent call to a member that the client cannot reach. */
final class GrpcRelay extends RelayServiceGrpc.RelayServiceImplBase {
    /** Limits the memory for incoming responses, each of which has at most {@link RpcLimits#MESSAGE_BYTES}. */
    private static final int CONCURRENT_CALLS = 4;

    /** Deadline of a relayed call, so that an unresponsive member cannot hold a slot indefinitely. */
    private static final int CALL_SECONDS = 5;

    private static final Map<String, MethodDescriptor<ByteString, ByteString>> METHODS = Stream.of(
                    KvServiceGrpc.getGetMethod(),
                    KvServiceGrpc.getListKeysMethod(),
                    RepairServiceGrpc.getStartRepairMethod(),
                    RepairServiceGrpc.getGetRepairMethod(),
                    ArchiveServiceGrpc.getReadArchiveMethod())
            .collect(Collectors.toMap(
                    MethodDescriptor::getFullMethodName, GrpcRelay::serialized, (first, _) -> first, TreeMap::new));

    private final ClusterView cluster;
    private final MemberChannels channels;

    /** The only thread that accesses the channels, the queue and the counter. */
    private final Executor loop;

    /** Calls waiting for a free slot. Admission control limits their number and size. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private int running;

    GrpcRelay(ClusterView cluster, MemberChannels channels, Executor loop) {
        this.loop = loop;
        this.cluster = cluster;
        this.channels = channels;
    }

    @Override
    public void relay(RelayRequest request, StreamObserver<RelayResponse> client) {
        MethodDescriptor<ByteString, ByteString> method = METHODS.get(request.getMethod());
        if (method == null) {
            String value = InvalidRequest.shorten(request.getMethod());
            String rule = "one of " + String.join(", ", METHODS.keySet());
            throw new InvalidRequest(
                            Reason.INVALID_PARAMETER,
                            "method",
                            value,
                            rule,
                            "method is \"" + value + "\", but must be " + rule)
                    .toException();
        }
        Outcome.NotApplied denial = authorize(request, AccessInterceptor.caller());
        if (denial != null) {
            client.onError(GrpcProblems.exception(Problem.of(denial)));
            return;
        }
        List<NodeView> members = cluster.nodes();
        Optional<NodeView> member = members.stream()
                .filter(each -> each.getStoreId().equals(request.getStoreId()))
                .findFirst();
        if (member.isEmpty()) {
            client.onError(unreachable("no member has store id " + InvalidRequest.shorten(request.getStoreId())));
        } else if (!member.get().getUp()) {
            client.onError(unreachable("member " + member.get().getName() + " is down"));
        } else {
            Response response = new Response(member.get().getName(), client);
            Runnable call = Context.current()
                    .wrap(() -> ClientCalls.asyncUnaryCall(
                            channels.channelTo(member.get(), members)
                                    .newCall(
                                            method,
                                            CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)),
                            request.getRequest(),
                            response));
            loop.execute(() -> {
                waiting.add(call);
                startWaiting();
            });
        }
    }

    /** The member sees this node as the caller, so the client's permission for the relayed call is checked here. */
    private static Outcome.@Nullable NotApplied authorize(RelayRequest request, Caller caller) {
        String method = request.getMethod();
        if (method.equals(KvServiceGrpc.getGetMethod().getFullMethodName())) {
            return new KeyAccess(caller)
                    .checkGet(parse(request, GetRequest.parser(), "GetRequest")
                            .getKey()
                            .toByteArray());
        }
        if (method.equals(ArchiveServiceGrpc.getReadArchiveMethod().getFullMethodName())) {
            return GrpcArchive.authorize(parse(request, ReadArchiveRequest.parser(), "ReadArchiveRequest"), caller);
        }
        if (method.equals(KvServiceGrpc.getListKeysMethod().getFullMethodName())) {
            return new KeyAccess(caller).checkListPartition();
        }
        Requirement requirement = GrpcPermissions.of(Objects.requireNonNull(METHODS.get(method)));
        if (requirement == Requirement.KEYS) {
            throw new IllegalStateException("the keys of a relayed " + method + " must be checked");
        }
        return caller.check(requirement, method);
    }

    private static <T> T parse(RelayRequest request, Parser<T> parser, String type) {
        try {
            return parser.parseFrom(request.getRequest());
        } catch (InvalidProtocolBufferException malformed) {
            throw new InvalidRequest(
                            Reason.INVALID_BODY,
                            "request",
                            "",
                            "",
                            "request is not a valid protobuf encoding of " + type)
                    .toException();
        }
    }

    private void startWaiting() {
        while (running < CONCURRENT_CALLS && !waiting.isEmpty()) {
            running++;
            waiting.remove().run();
        }
    }

    private void callEnded() {
        loop.execute(() -> {
            running--;
            startWaiting();
        });
    }

    void close() {
        loop.execute(() -> {
            waiting.clear();
            channels.close();
        });
    }

    private static StatusException unreachable(String message) {
        return GrpcProblems.exception(
                new Problem(Reason.PEER_LOST, Problem.Effect.READ_INCOMPLETE, true, message, Map.of()));
    }

    private static MethodDescriptor<ByteString, ByteString> serialized(MethodDescriptor<?, ?> method) {
        return method.toBuilder(SerializedMarshaller.INSTANCE, SerializedMarshaller.INSTANCE)
                .build();
    }

    private final class Response implements StreamObserver<ByteString> {
        private final String member;
        private final StreamObserver<RelayResponse> client;
        private ByteString message = ByteString.EMPTY;

        Response(String member, StreamObserver<RelayResponse> client) {
            this.member = member;
            this.client = client;
        }

        @Override
        public void onNext(ByteString received) {
            message = received;
        }

        @Override
        public void onError(Throwable error) {
            callEnded();
            com.google.rpc.Status status = StatusProto.fromThrowable(error);
            client.onError(
                    status != null && status.getDetailsCount() > 0
                            ? StatusProto.toStatusException(status)
                            : unreachable("no response from member " + member));
        }

        @Override
        public void onCompleted() {
            callEnded();
            client.onNext(RelayResponse.newBuilder().setResponse(message).build());
            client.onCompleted();
        }
    }

    enum SerializedMarshaller implements MethodDescriptor.Marshaller<ByteString> {
        INSTANCE;

        @Override
        public InputStream stream(ByteString message) {
            return message.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            try {
                return ByteString.readFrom(stream);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
