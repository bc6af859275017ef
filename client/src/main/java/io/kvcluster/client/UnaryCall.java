package io.kvcluster.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One attempt as a unary RPC. The request is sent at most once, because gRPC's own retries are disabled. */
final class UnaryCall<Q, R> extends ClientCall.Listener<R> {
    private static final Metadata.Key<String> TRACEPARENT =
            Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    /** The result of an attempt. */
    sealed interface CallResult<R> {
        record Success<R>(R response, Node node) implements CallResult<R> {}

        record Failed<R>(CallFailure failure, Node node) implements CallResult<R> {}
    }

    private final Node node;
    private final Consumer<CallResult<R>> callback;
    private volatile boolean streamCreated;
    private volatile boolean headersSent;
    private @Nullable R response;

    private UnaryCall(Node node, Consumer<CallResult<R>> callback) {
        this.node = node;
        this.callback = callback;
    }

    /** @param callback called exactly once, on a network thread or on the calling thread */
    static <Q, R> void send(
            Node node,
            ManagedChannel channel,
            MethodDescriptor<Q, R> method,
            Q request,
            long timeoutNanos,
            String traceparent,
            Consumer<CallResult<R>> callback) {
        UnaryCall<Q, R> listener = new UnaryCall<>(node, callback);
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(listener.new TransportWatch());
        ClientCall<Q, R> call = traceparent.equals(CallerTrace.UNSAMPLED)
                ? CallerTrace.withoutSampling(() -> channel.newCall(method, options))
                : channel.newCall(method, options);
        Metadata headers = new Metadata();
        if (!traceparent.isEmpty()) {
            headers.put(TRACEPARENT, traceparent);
        }
        node.onRequestStarted();
        call.start(listener, headers);
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
    }

    @Override
    public void onMessage(R message) {
        response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        R message = response;
        if (status.isOk() && message != null) {
            node.onRequestFinished(true);
            callback.accept(new CallResult.Success<>(message, node));
        } else {
            Status error = status.isOk() ? Status.INTERNAL : status;
            CallFailure failure = CallFailure.of(error, trailers, mayHaveBeenSent(error), node.toString());
            node.onRequestFinished(!failure.nodeSuspect());
            callback.accept(new CallResult.Failed<>(failure, node));
        }
    }

    /**
     * Returns false only if the request cannot have reached a server: either no connection accepted it, or the
     * connection failed before its headers were sent. A cancelled or timed-out call gives no such guarantee, because
     * its headers may still be sent.
     */
    private boolean mayHaveBeenSent(Status error) {
        return error.getCode() == Status.Code.UNAVAILABLE ? headersSent : streamCreated;
    }

    private final class TransportWatch extends ClientStreamTracer.Factory {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transportAttributes, Metadata streamHeaders) {
                    streamCreated = true;
                }

                @Override
                public void outboundHeaders() {
                    headersSent = true;
                }
            };
        }
    }
}
