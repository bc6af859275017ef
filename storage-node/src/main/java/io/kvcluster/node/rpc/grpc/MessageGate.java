package io.kvcluster.node.rpc.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryQueue;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.RequestRules;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the messages of one call on the heap, and passes each to gRPC when it is complete. The prefix of a message gives its
 * length, so a large one waits for its memory while flow control holds back the rest. Confined to the call's event loop.
 */
final class MessageGate {
    private static final int PREFIX_BYTES = 5;

    /** A health check of up to this size needs no memory, so that it succeeds on an overloaded node. */
    private static final int HEALTH_CHECK_BYTES = 64;

    /** The heap that gRPC needs for a message that the service has not requested yet, besides its bytes. */
    private static final int QUEUED_MESSAGE_BYTES = 160;

    record Services(RpcLimits limits, AdmissionControl admission, ResponseMemory watchEvents, Loop loop) {}

    private enum State {
        /** The next message has no memory of its own. */
        OPEN,
        WAITING,
        /** The next message has its memory. */
        RECEIVING,
        /** gRPC holds that message until the service requests it. */
        DELIVERED,
        CLOSED
    }

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final Services services;

    /** Null if the method does not exist. */
    private @Nullable GatedCall<?, ?> call;

    private State state = State.OPEN;
    private ByteBuf input = Unpooled.EMPTY_BUFFER;
    private boolean inputEnded;
    private boolean advancing;
    private @Nullable MemoryLease lease;
    private Loop.@Nullable Timer stallTimer;

    /** The small messages that gRPC holds. */
    private final ArrayDeque<Integer> queuedSizes = new ArrayDeque<>(1);

    private long overheadBytes;
    private long chargedBytes;

    MessageGate(GrpcConnection connection, Http2Stream stream, Services services) {
        this.connection = connection;
        this.stream = stream;
        this.services = services;
    }

    <Q, A> GatedCall<Q, A> attach(ServerCall<Q, A> started) {
        GatedCall<Q, A> gated = new GatedCall<>(started, this, services.admission());
        call = gated;
        return gated;
    }

    GrpcConnection connection() {
        return connection;
    }

    /** Returns false if the data was dropped. */
    boolean onData(ByteBuf data, boolean last) {
        if (call == null || call.isClosed() || state == State.CLOSED) {
            close();
            return false;
        }
        // A slice would keep the whole socket buffer in direct memory.
        if (input.writableBytes() < data.readableBytes()) {
            reallocate(Math.min(input.readableBytes(), GrpcConnection.STREAM_WINDOW_BYTES / 4) + data.readableBytes());
        }
        input.writeBytes(data, data.readerIndex(), data.readableBytes());
        inputEnded = last;
        advance();
        return true;
    }

    private void reallocate(int writableBytes) {
        input = Unpooled.wrappedBuffer(new byte[input.readableBytes() + writableBytes])
                .clear()
                .writeBytes(input);
    }

    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        boolean more = true;
        while (more && (state == State.OPEN || state == State.RECEIVING)) {
            more = input.readableBytes() >= PREFIX_BYTES && step(Objects.requireNonNull(call));
        }
        // gRPC passes a single request to its service only at the end of the input.
        boolean nothingFollows = state == State.DELIVERED && !input.isReadable();
        if (inputEnded && (state == State.OPEN || state == State.RECEIVING || nothingFollows)) {
            inputEnded = false;
            connection.deliver(stream, take(input.readableBytes()), true);
        }
        advancing = false;
        addOverhead(0);
    }

    /** Returns false if the next message needs more input. */
    private boolean step(GatedCall<?, ?> gated) {
        long length = input.getUnsignedInt(input.readerIndex() + 1);
        if (length > RpcLimits.TRANSPORT_MESSAGE_BYTES) {
            close();
            gated.close(
                    Status.RESOURCE_EXHAUSTED.withDescription(
                            "gRPC message exceeds maximum size " + RpcLimits.TRANSPORT_MESSAGE_BYTES + ": " + length),
                    new Metadata());
        } else if (length > gated.maxMessageBytes()) {
            refuseLength(gated, length);
        } else if (!queuedSizes.isEmpty() && missingBytes((int) length) > 0) {
            // The service is not reading, so the window must stay closed.
            return false;
        } else if (state == State.OPEN && length > gated.smallMessageBytes()) {
            acquire(gated, RpcLimits.requestMemory(length), (int) length);
        } else if (missingBytes((int) length) > 0) {
            if (!inputEnded) {
                connection.allow(stream, missingBytes((int) length));
            }
            return false;
        } else if (state == State.RECEIVING && !gated.isStream() && !inputEnded) {
            // The service would hold the memory until the end of the input, which may never come.
            return false;
        } else if (isAdmitted(gated, (int) length)) {
            if (state == State.RECEIVING) {
                state = State.DELIVERED;
            } else {
                queuedSizes.add(QUEUED_MESSAGE_BYTES + (int) length);
                overheadBytes += queuedSizes.getLast();
            }
            connection.deliver(stream, take(PREFIX_BYTES + (int) length), false);
        }
        return true;
    }

    private int missingBytes(int length) {
        return PREFIX_BYTES + length - input.readableBytes();
    }

    private ByteBuf take(int bytes) {
        ByteBuf taken = input.readSlice(bytes);
        if (!input.isReadable()) {
            input = Unpooled.EMPTY_BUFFER;
        } else if (state == State.DELIVERED) {
            reallocate(0);
        }
        return taken;
    }

    // --- admission

    /** Checks the decoded size of a complete message. After false, the message is refused or waits for memory. */
    private boolean isAdmitted(GatedCall<?, ?> gated, int length) {
        boolean compressed = input.getBoolean(input.readerIndex());
        if (lease == null && !compressed && gated.isStream()) {
            return true;
        }
        ByteString message = UnsafeByteOperations.unsafeWrap(input.array(), input.readerIndex() + PREFIX_BYTES, length);
        MessageShape shape = MessageShape.of(gated.requestType(), message, compressed, gated.maxMessageBytes());
        long bytes = RpcLimits.requestMemory(shape.length());
        if (shape.length() > gated.maxMessageBytes()) {
            refuseLength(gated, shape.length());
        } else if (shape.objectBytes() > MessageShape.MAX_OBJECT_BYTES) {
            refuse(
                    gated,
                    new InvalidRequest(
                            Reason.BODY_TOO_LARGE,
                            "request",
                            "",
                            "",
                            "the request has too many fields; send at most " + Limits.BATCH_OPERATIONS
                                    + " operations in one message"));
        } else if (lease == null ? shape.length() > gated.smallMessageBytes() : bytes > lease.bytes()) {
            releaseLease();
            acquire(gated, bytes, length);
        } else if (gated.isStream()
                || (gated.isHealthCheck() && length <= HEALTH_CHECK_BYTES && !compressed)
                || gated.memory().tryAdd(shape.objectBytes() + (lease == null ? bytes : 0))) {
            return true;
        } else {
            refuseOverloaded(gated);
        }
        return false;
    }

    private void acquire(GatedCall<?, ?> gated, long bytes, int length) {
        // A session waits longer, because a refusal would leave the outcomes of its other requests unknown.
        boolean mayWait =
                services.limits().memory().account(MemoryUse.CONNECTIONS).hasRoom(Priority.NORMAL);
        long waitNanos = gated.isStream() ? services.limits().bodyTimeout().toNanos() : mayWait ? gated.waitNanos() : 0;
        state = State.WAITING;
        queueOf(gated).acquire(bytes, Priority.HIGH, waitNanos, services.loop(), granted -> {
            lease = granted;
            if (state == State.CLOSED || gated.isClosed()) {
                close();
            } else if (granted == null) {
                refuseOverloaded(gated);
            } else {
                state = State.RECEIVING;
                if (missingBytes(length) > input.writableBytes()) {
                    reallocate(missingBytes(length));
                }
                watchForStall(gated, services.limits().bodyTimeout());
                advance();
            }
        });
    }

    private MemoryQueue queueOf(GatedCall<?, ?> gated) {
        return services.limits()
                .memory()
                .account(gated.isImport() ? MemoryUse.LINK_INPUT : MemoryUse.LARGE_REQUESTS)
                .queue();
    }

    private void watchForStall(GatedCall<?, ?> gated, Duration left) {
        int before = input.readableBytes();
        BooleanSupplier needed = queueOf(gated).watchDemand();
        stallTimer = services.loop().schedule(RpcLimits.UPLOAD_STALL.toNanos(), () -> {
            Duration rest = left.minus(RpcLimits.UPLOAD_STALL);
            // A delivered message waits for its session, and not for the client.
            if (!rest.isPositive()
                    || (state == State.RECEIVING && input.readableBytes() == before && needed.getAsBoolean())) {
                refuseOverloaded(gated);
            } else {
                watchForStall(gated, rest);
            }
        });
    }

    /** The service receives the oldest delivered message. Returns its memory, which the caller must close; null for a small one. */
    @Nullable MemoryLease onMessageTaken() {
        if (!queuedSizes.isEmpty()) {
            overheadBytes -= queuedSizes.remove();
            if (queuedSizes.isEmpty()) {
                resume();
            }
            return null;
        }
        MemoryLease taken = lease;
        lease = null;
        releaseLease();
        if (state == State.DELIVERED) {
            state = State.OPEN;
            resume();
        }
        return taken;
    }

    private void resume() {
        if (!advancing) {
            services.loop().post(this::advance);
        }
    }

    /** Charges the connection with everything that the call holds without a lease. */
    void addOverhead(long bytes) {
        overheadBytes += bytes;
        long buffered = switch (state) {
            case RECEIVING -> 0;
            case WAITING -> Math.max(input.capacity(), GrpcConnection.STREAM_WINDOW_BYTES);
            case OPEN, DELIVERED, CLOSED -> input.capacity();
        };
        long total = stream.state() == Http2Stream.State.CLOSED ? 0 : overheadBytes + buffered;
        connection.addBuffered(total - chargedBytes);
        chargedBytes = total;
    }

    ResponseMemory.Client beginWatch() {
        return connection.beginWatch(stream);
    }

    // --- ending

    private void refuseLength(GatedCall<?, ?> gated, long length) {
        refuse(
                gated,
                RequestRules.limitExceeded(Reason.BODY_TOO_LARGE, "request", length, "bytes", gated.maxMessageBytes())
                        .error());
    }

    private void refuseOverloaded(GatedCall<?, ?> gated) {
        if (gated.isStream() || state == State.DELIVERED) {
            close();
            connection.abort();
        } else {
            refuse(gated, services.admission().outOfMemory());
        }
    }

    private void refuse(GatedCall<?, ?> gated, InvalidRequest error) {
        close();
        GrpcProblems.close(gated, Problem.of(error));
    }

    void close() {
        state = State.CLOSED;
        if (input.isReadable()) {
            connection.discard(stream, input.readableBytes());
        }
        input = Unpooled.EMPTY_BUFFER;
        releaseLease();
        addOverhead(0);
    }

    private void releaseLease() {
        if (stallTimer != null) {
            stallTimer.cancel();
            stallTimer = null;
        }
        if (lease != null) {
            lease.close();
            lease = null;
        }
    }
}
