package io.kvcluster.client;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.RelayRequest;
import io.kvcluster.proto.kv.RelayResponse;
import io.kvcluster.proto.kv.RelayServiceGrpc;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Targets one member of the ring. While the client has no connection to it, another node relays the request, which must
 * therefore be idempotent.
 */
final class MemberTarget implements RetryingCall.Target {
    private final NodePool nodes;
    private final String storeId;
    private final Node initial;

    /** @param initial the member's node when the request started; used if the member is removed from the ring */
    MemberTarget(NodePool nodes, String storeId, Node initial) {
        this.nodes = nodes;
        this.storeId = storeId;
        this.initial = initial;
    }

    /** A member's address can change between attempts. */
    @Override
    public Node choose(Set<Node> tried) {
        return nodes.member(storeId).orElse(initial);
    }

    @Override
    public boolean hasAlternatives() {
        return false;
    }

    @Override
    public <Q, R> void send(
            Set<Node> tried,
            MethodDescriptor<Q, R> method,
            Q request,
            long timeoutNanos,
            String traceparent,
            Consumer<UnaryCall.CallResult<R>> callback) {
        Node member = choose(tried);
        Node relay = member.isReady() ? member : nodes.chooseAny(Set.of());
        // A member that was never connected is probably on another network, so the request waits for the relay.
        if (relay.equals(member) || (!relay.isReady() && member.wasConnected())) {
            member.send(method, request, timeoutNanos, traceparent, callback);
            return;
        }
        RelayRequest relayed = RelayRequest.newBuilder()
                .setStoreId(storeId)
                .setMethod(method.getFullMethodName())
                .setRequest(((MessageLite) request).toByteString())
                .build();
        relay.send(RelayServiceGrpc.getRelayMethod(), relayed, timeoutNanos, traceparent, answer -> {
            switch (answer) {
                case UnaryCall.CallResult.Success(RelayResponse response, Node unused) ->
                    callback.accept(parsed(method, response, member));
                case UnaryCall.CallResult.Failed(CallFailure failure, Node unused) ->
                    callback.accept(new UnaryCall.CallResult.Failed<>(toMemberFailure(failure, member, relay), member));
            }
        });
    }

    private static <R> UnaryCall.CallResult<R> parsed(
            MethodDescriptor<?, R> method, RelayResponse response, Node member) {
        try {
            return new UnaryCall.CallResult.Success<>(
                    method.parseResponse(response.getResponse().newInput()), member);
        } catch (StatusRuntimeException malformed) {
            return new UnaryCall.CallResult.Failed<>(
                    CallFailure.of(ClientReason.PROTOCOL, "the relayed response of " + member + " is malformed"),
                    member);
        }
    }

    private static CallFailure toMemberFailure(CallFailure failure, Node member, Node relay) {
        return failure.reason().equals(Reason.PEER_LOST.name())
                ? new CallFailure(
                        ClientReason.NODE_UNREACHABLE.name(),
                        "cannot reach " + member + " directly or through " + relay + ": " + failure.message(),
                        true,
                        true,
                        true)
                : failure;
    }
}
