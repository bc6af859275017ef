package io.kvcluster.client;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import io.kvcluster.proto.kv.TxnRequest;
import java.util.Iterator;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A streaming RPC that multiplexes operations to one node. Requests queued during one event-loop iteration are sent in
 * one message. Any thread may submit requests; all other work runs on the event loop.
 *
 * <p>As with unary calls, each failure states whether the request may have been applied. A request that is still queued
 * is known not to be applied, and nothing is sent before the server has accepted the stream.
 */
final class Session extends ClientCall.Listener<SessionAnswers> {
    /** With one further request, a message stays below the 64 KiB that a node receives without waiting for memory. */
    private static final int MESSAGE_BYTES = 24 << 10;
    /** Larger requests use a unary call, so that they wait for the node's memory without delaying the session. */
    static final int MAX_REQUEST_BYTES = 33 << 10;

    private static final long EXPIRE_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private enum State {
        OPENING,
        OPEN,
        ENDING,
        ENDED
    }

    private final NodeChannel channel;
    private final Node node;
    private final EventLoop eventLoop;
    private final LongSupplier nanoTime;
    private final ConcurrentLinkedDeque<PendingRequest> queue = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean flushScheduled = new AtomicBoolean();
    private volatile State state = State.OPENING;

    // Confined to the event loop.
    private final PendingRequests pending = new PendingRequests();
    private final ClientCall<SessionRequests, SessionAnswers> call;
    private long lastResponseNanos;
    private boolean expiryScheduled;
    private boolean accessEnded;

    Session(NodeChannel channel, Node node, EventLoop eventLoop, LongSupplier nanoTime) {
        this.channel = channel;
        this.node = node;
        this.eventLoop = eventLoop;
        this.nanoTime = nanoTime;
        this.lastResponseNanos = nanoTime.getAsLong();
        this.call = channel.channel().newCall(KvServiceGrpc.getSessionMethod(), CallOptions.DEFAULT);
    }

    void start() {
        onNetworkThread(() -> {
            if (state == State.OPENING) {
                call.start(this, new Metadata());
                call.request(1);
            }
        });
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    /** Stops accepting requests. The stream closes after the pending requests have completed. Thread-safe. */
    void closeGracefully() {
        boolean unused = onNetworkThread(() -> {
            switch (state) {
                case OPENING -> {
                    state = State.ENDING;
                    call.cancel("the session is no longer needed", null);
                }
                case OPEN -> halfClose();
                case ENDING, ENDED -> {}
            }
        });
    }

    /**
     * Queues a request. Thread-safe.
     *
     * @param callback called exactly once on the event loop if this method returns true
     * @return false, without side effects, if the session is not open or does not support the request
     */
    <R> boolean offer(
            Object request, long timeoutNanos, String traceparent, Consumer<UnaryCall.CallResult<R>> callback) {
        if (!isOpen() || !(request instanceof MessageLite message) || message.getSerializedSize() > MAX_REQUEST_BYTES) {
            return false;
        }
        SessionRequest.Builder wrapped = SessionRequest.newBuilder();
        SessionAnswer.OutcomeCase expected;
        switch (request) {
            case GetRequest get -> {
                wrapped.setGet(get);
                expected = SessionAnswer.OutcomeCase.GOT;
            }
            case PutRequest put -> {
                wrapped.setPut(put);
                expected = SessionAnswer.OutcomeCase.WRITTEN;
            }
            case DeleteRequest delete -> {
                wrapped.setDelete(delete);
                expected = SessionAnswer.OutcomeCase.WRITTEN;
            }
            case TxnRequest txn -> {
                wrapped.setTxn(txn);
                expected = SessionAnswer.OutcomeCase.TXN;
            }
            default -> {
                return false;
            }
        }
        if (!traceparent.isEmpty()) {
            wrapped.setTraceparent(traceparent);
        }
        node.onRequestStarted();
        queue.add(new PendingRequest(wrapped, expected, nanoTime.getAsLong(), timeoutNanos, untyped(callback)));
        scheduleFlush();
        return true;
    }

    /** The cast is safe because a response is delivered only if its case is the expected one. */
    @SuppressWarnings("unchecked")
    private static <R> Consumer<UnaryCall.CallResult<Object>> untyped(Consumer<UnaryCall.CallResult<R>> callback) {
        return (Consumer<UnaryCall.CallResult<Object>>) (Consumer<?>) callback;
    }

    private void scheduleFlush() {
        if (!flushScheduled.get() && flushScheduled.compareAndSet(false, true) && !onNetworkThread(this::flush)) {
            state = State.ENDED;
            flush(); // The client is closed and its event loops have stopped, so this thread must drain the queue.
        }
    }

    private boolean onNetworkThread(Runnable task) {
        try {
            eventLoop.execute(task);
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    // Sending, on the event loop.

    private void flush() {
        do {
            while (!queue.isEmpty()) {
                if (state != State.OPEN) {
                    failQueued();
                } else if (call.isReady()) {
                    call.sendMessage(nextMessage());
                } else {
                    scheduleExpiry();
                    return; // The flag stays set: onReady or onClose calls this method again.
                }
            }
            flushScheduled.set(false);
        } while (!queue.isEmpty() && flushScheduled.compareAndSet(false, true));
    }

    private SessionRequests nextMessage() {
        SessionRequests.Builder message = SessionRequests.newBuilder();
        long now = nanoTime.getAsLong();
        for (int bytes = 0; bytes < MESSAGE_BYTES; ) {
            PendingRequest oldest = queue.peek();
            if (oldest == null) {
                break;
            }
            // Under overload, first-in order would send every request just before its deadline, and none would succeed.
            PendingRequest next = oldest.isLate(now) ? queue.removeLast() : queue.removeFirst();
            long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(next.deadline - now));
            SessionRequest request = next.request
                    .setId(pending.add(next))
                    .setDeadlineMillis((int) Math.min(Integer.MAX_VALUE, millis))
                    .build();
            bytes += request.getSerializedSize();
            message.addRequests(request);
        }
        scheduleExpiry();
        return message.build();
    }

    private void failQueued() {
        for (PendingRequest next = queue.poll(); next != null; next = queue.poll()) {
            boolean broken = state == State.ENDED && !accessEnded;
            next.fail(
                    new CallFailure(
                            ClientReason.NODE_UNREACHABLE.name(),
                            "cannot reach " + node + ": its session ended",
                            true,
                            true,
                            broken),
                    node);
        }
    }

    /** Schedules the expiry of overdue requests, and repeats it while any request is pending. */
    private void scheduleExpiry() {
        if (!expiryScheduled) {
            expiryScheduled = true;
            eventLoop.schedule(
                    () -> {
                        expiryScheduled = false;
                        expire(nanoTime.getAsLong());
                        // While a flush waits for the stream, new requests do not wake the event loop.
                        if (!pending.isEmpty() || flushScheduled.get()) {
                            scheduleExpiry();
                        }
                    },
                    EXPIRE_EVERY_NANOS,
                    TimeUnit.NANOSECONDS);
        }
    }

    private void expire(long now) {
        pending.removeExpired(now, late -> late.fail(timeoutFailure(true), node));
        for (Iterator<PendingRequest> all = queue.iterator(); all.hasNext(); ) {
            PendingRequest next = all.next();
            if (next.deadline - now <= 0) {
                all.remove();
                next.fail(
                        now - lastResponseNanos < Node.SILENCE_NANOS ? node.backlogFailure() : timeoutFailure(false),
                        node);
            }
        }
    }

    private CallFailure timeoutFailure(boolean sent) {
        return CallFailure.ofTimeout(sent, node.toString());
    }

    // Receiving, on the event loop.

    @Override
    public void onHeaders(Metadata headers) {
        if (state == State.OPENING) {
            state = State.OPEN;
        }
    }

    @Override
    public void onReady() {
        flush();
    }

    @Override
    public void onMessage(SessionAnswers message) {
        lastResponseNanos = nanoTime.getAsLong();
        for (SessionAnswer response : message.getAnswersList()) {
            PendingRequest waiting = pending.remove(response.getId());
            if (waiting != null) {
                onResponse(waiting, response);
            }
        }
        if (message.getClosing() && state == State.OPEN) {
            node.markSuspect(); // The node is shutting down, or the credential expires and was not renewed.
            halfClose();
        }
        call.request(1);
    }

    private void halfClose() {
        state = State.ENDING;
        call.halfClose();
        flush();
    }

    private void onResponse(PendingRequest waiting, SessionAnswer response) {
        if (response.getOutcomeCase() == waiting.expected) {
            Object result = switch (waiting.expected) {
                case GOT -> response.getGot();
                case TXN -> response.getTxn();
                default -> response.getWritten();
            };
            waiting.complete(result, node);
        } else if (response.getFailure().getReason() == Reason.UNAUTHENTICATED) {
            // Only the session's own credential is known to be revoked. A new call may carry its successor.
            if (state == State.OPEN) {
                halfClose();
            }
            waiting.fail(CallFailure.ofSession(response.getFailure()).withRetryable(true), node);
        } else if (response.hasFailure()) {
            waiting.fail(CallFailure.ofSession(response.getFailure()), node);
        } else {
            waiting.fail(
                    new CallFailure(
                            ClientReason.PROTOCOL.name(),
                            node + " sent a response of the wrong type",
                            false,
                            true,
                            true),
                    node);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (!eventLoop.inEventLoop() && onNetworkThread(() -> handleClose(status, trailers))) {
            return;
        }
        handleClose(status, trailers);
    }

    private void handleClose(Status status, Metadata trailers) {
        state = State.ENDED;
        channel.onSessionClosed(this, status.getCode() == Status.Code.UNIMPLEMENTED);
        Status cause = status.isOk() ? Status.UNAVAILABLE : status;
        accessEnded = switch (status.getCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED, FAILED_PRECONDITION -> true;
            default -> false;
        };
        // The status describes the stream. A request that was sent before it may have been applied.
        CallFailure failure = accessEnded
                ? new CallFailure(
                        ClientReason.NO_ANSWER.name(),
                        node + " ended the session: " + status.getDescription(),
                        false,
                        true,
                        false)
                : CallFailure.ofStream(cause, trailers, node.toString());
        pending.removeAll(lost -> lost.fail(failure, node));
        flush();
    }
}
