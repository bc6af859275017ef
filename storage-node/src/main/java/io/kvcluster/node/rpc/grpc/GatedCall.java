package io.kvcluster.node.rpc.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Empty;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryQueue;
import io.kvcluster.proto.link.ReplicationServiceGrpc;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A call whose messages pass a {@link MessageGate}. A unary call keeps the memory of its request until the service has
 * responded, because its operation continues after a cancellation.
 */
final class GatedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private static final Context.Key<GatedCall<?, ?>> CURRENT = Context.key("gated-call");

    private final MessageGate gate;
    private final AdmissionControl admission;
    private final @Nullable Deadline deadline = Context.current().getDeadline();
    private final MemoryLease memory;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable MemoryLease largeMessage;

    GatedCall(ServerCall<Q, A> call, MessageGate gate, AdmissionControl admission) {
        super(call);
        this.gate = gate;
        this.admission = admission;
        this.memory = admission.newLease();
    }

    /** Returns the call whose callback is running. */
    static GatedCall<?, ?> current() {
        return Objects.requireNonNull(CURRENT.get(), "the call has no gate");
    }

    ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, A> next) {
        return new Events(Contexts.interceptCall(Context.current().withValue(CURRENT, this), this, headers, next));
    }

    // --- for the service

    MessageGate gate() {
        return gate;
    }

    /** The memory for a small request, and for results. */
    MemoryLease memory() {
        return memory;
    }

    /** @throws InvalidRequestException if the node is overloaded */
    void reserve(long bytes) {
        if (!memory.tryAdd(bytes)) {
            throw admission.outOfMemory().toException();
        }
    }

    /** Returns the memory of the current message, which the caller must close; null if the message is small. */
    @Nullable MemoryLease takeLargeMessage() {
        MemoryLease taken = largeMessage;
        largeMessage = null;
        return taken;
    }

    // --- for the gate

    boolean isStream() {
        return !getMethodDescriptor().getType().clientSendsOneMessage();
    }

    boolean isImport() {
        return getMethodDescriptor()
                .getFullMethodName()
                .equals(ReplicationServiceGrpc.getImportMethod().getFullMethodName());
    }

    boolean isHealthCheck() {
        return HealthGrpc.SERVICE_NAME.equals(getMethodDescriptor().getServiceName());
    }

    int maxMessageBytes() {
        return isImport() ? RpcLimits.TRANSPORT_MESSAGE_BYTES : RpcLimits.MESSAGE_BYTES;
    }

    /** A session's message usually has many small requests, which are admitted one by one. */
    int smallMessageBytes() {
        return isStream() ? GrpcConnection.STREAM_WINDOW_BYTES : RpcLimits.SMALL_REQUEST_BYTES;
    }

    long waitNanos() {
        return MemoryQueue.waitNanos(deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }

    Descriptor requestType() {
        return getMethodDescriptor().getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                ? schema.getMethodDescriptor().getInputType()
                : Empty.getDescriptor();
    }

    boolean isClosed() {
        return closed.get();
    }

    // --- The service does not know when the gate has ended the call.

    @Override
    public void sendHeaders(Metadata headers) {
        if (!isClosed()) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public void sendMessage(A message) {
        if (!isClosed()) {
            super.sendMessage(message);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (closed.compareAndSet(false, true)) {
            release();
            super.close(status, trailers);
        }
    }

    private void release() {
        memory.close();
        releaseLargeMessage();
    }

    private void releaseLargeMessage() {
        MemoryLease taken = takeLargeMessage();
        if (taken != null) {
            taken.close();
        }
    }

    private final class Events extends SimpleForwardingServerCallListener<Q> {
        /** The service has a unary request, and will close the call. */
        private boolean running;

        Events(ServerCall.Listener<Q> service) {
            super(service);
        }

        @Override
        public void onMessage(Q message) {
            releaseLargeMessage();
            largeMessage = gate.onMessageTaken();
            // A message arrives only after its caller was authorized.
            if (isImport()) {
                gate.connection().widenForLink();
            }
            super.onMessage(message);
            if (isStream()) {
                releaseLargeMessage();
            }
        }

        @Override
        public void onHalfClose() {
            super.onHalfClose();
            running = getMethodDescriptor().getType() == MethodType.UNARY;
            if (!running) {
                release();
            }
        }

        @Override
        public void onCancel() {
            if (!running) {
                release();
            }
            super.onCancel();
        }

        @Override
        public void onComplete() {
            release();
            super.onComplete();
        }
    }
}
