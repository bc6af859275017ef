package io.kvcluster.node.rpc.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A call of any gRPC method, whose responses and end a test reads in order. */
final class RecordedCall<Q, A> extends ClientCall.Listener<A> {
    /** @param reason the error's reason code, or else its status code */
    record End(String reason, Map<String, String> details) {}

    private final ClientCall<Q, A> call;
    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    RecordedCall(Channel channel, MethodDescriptor<Q, A> method) {
        call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(this, new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    static <Q, A> RecordedCall<Q, A> of(Channel channel, MethodDescriptor<Q, A> method, Q request) {
        RecordedCall<Q, A> call = new RecordedCall<>(channel, method);
        call.send(request);
        call.call.halfClose();
        return call;
    }

    void send(Q request) {
        call.sendMessage(request);
    }

    void cancel() {
        call.cancel("the test is done", null);
    }

    /** Returns a response or an {@link End}. */
    Object next() throws InterruptedException {
        return Objects.requireNonNull(events.poll(1, TimeUnit.MINUTES), "no response");
    }

    @Override
    public void onMessage(A message) {
        events.add(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        com.google.rpc.Status details = StatusProto.fromStatusAndTrailers(status, trailers);
        try {
            ErrorInfo info = details.getDetailsCount() == 0
                    ? ErrorInfo.newBuilder().setReason(status.getCode().name()).build()
                    : details.getDetails(0).unpack(ErrorInfo.class);
            events.add(new End(info.getReason(), info.getMetadataMap()));
        } catch (InvalidProtocolBufferException e) {
            events.add(e);
        }
    }
}
