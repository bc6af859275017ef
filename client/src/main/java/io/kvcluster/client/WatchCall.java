package io.kvcluster.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One Watch RPC to one node. It requests a message only after the previous one was taken, so a slow consumer holds at
 * most one message and the stream's flow-control window here. Any thread may cancel the call.
 */
final class WatchCall {
    sealed interface Result {
        record Message(WatchResponse response) implements Result {}

        record Ended(CallFailure failure) implements Result {}
    }

    private final Node node;
    private final ClientCall<WatchRequest, WatchResponse> call;
    /** Has space for the one requested message, the end of the call and a cancellation. */
    private final BlockingQueue<Result> results = new ArrayBlockingQueue<>(3);

    private final AtomicBoolean cancelled = new AtomicBoolean();
    private volatile boolean headersSent;

    private WatchCall(Node node) {
        this.node = node;
        this.call = node.newStream(
                KvServiceGrpc.getWatchMethod(), CallOptions.DEFAULT.withStreamTracerFactory(new SendTracer()));
    }

    static WatchCall start(Node node, WatchOptions options) {
        WatchRequest.Builder request = WatchRequest.newBuilder()
                .setList(options.list())
                .setResume(options.resume())
                .setOmitValues(!options.values());
        if (options.isPrefix()) {
            request.setPrefix(options.target());
        } else {
            request.setKey(options.target());
        }
        WatchCall started = new WatchCall(node);
        started.call.start(started.new Listener(), new Metadata());
        started.call.request(1);
        started.call.sendMessage(request.build());
        started.call.halfClose();
        return started;
    }

    Node node() {
        return node;
    }

    /** Returns the next result, or null if none arrives in time. */
    @Nullable Result poll(long timeoutNanos) throws InterruptedException {
        Result result = results.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        if (result instanceof Result.Message) {
            call.request(1);
        }
        return result;
    }

    /** Ends the call and wakes a thread that waits in {@link #poll}. */
    void cancel() {
        if (cancelled.compareAndSet(false, true)) {
            results.add(new Result.Ended(CallFailure.of(ClientReason.CLIENT_CLOSED, "the watch was closed")));
            call.cancel("the client left the watch", null);
        }
    }

    /** Describes a call that has been silent for too long. */
    CallFailure timedOut(long waitedNanos) {
        String waited = String.format(Locale.ROOT, "no message for %.1f s", waitedNanos / 1e9);
        return CallFailure.unanswered(headersSent, node.toString(), headersSent ? waited : "the connection timed out");
    }

    private CallFailure failure(Status status, Metadata trailers) {
        Status error = status.isOk() ? Status.UNAVAILABLE : status;
        return CallFailure.of(error, trailers, headersSent, node.toString());
    }

    private final class Listener extends ClientCall.Listener<WatchResponse> {
        @Override
        public void onMessage(WatchResponse response) {
            results.add(new Result.Message(response));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            results.add(new Result.Ended(failure(status, trailers)));
        }
    }

    private final class SendTracer extends ClientStreamTracer.Factory {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundHeaders() {
                    headersSent = true;
                }
            };
        }
    }
}
