package io.kvcluster.node.rpc.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.kvcluster.node.access.Caller;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestTracing;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.wire.InvalidRequestException;
import io.kvcluster.node.wire.SessionCodec;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import io.netty.channel.EventLoop;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The server side of one session stream. Responses are sent in completion order, batched per event-loop iteration. They
 * may be enqueued from any thread; all other code runs on the call's event loop.
 *
 * <p>Flow control: the session stops reading while {@link #MAX_PENDING_REQUESTS} requests await a response, or {@link #MAX_UNSENT_BYTES}
 * of responses are queued. Above that size, or when the shared {@link ResponseMemory} is exhausted, read results are
 * replaced by OVERLOADED.
 */
final class ClientSession extends ServerCall.Listener<SessionRequests> {
    static final int MAX_PENDING_REQUESTS = 1_024;
    static final long MAX_UNSENT_BYTES = 16L * 1024 * 1024;
    private static final int MESSAGE_BYTES = 256 * 1024;
    private static final long RESPONSE_OVERHEAD_BYTES = 192;
    /** Queued responses are passed to gRPC only while it buffers less than this. */
    private static final int READY_BYTES = 512 * 1024;
    /** Bytes that gRPC may buffer without being charged to the response budget. */
    private static final int UNCOUNTED_BYTES = 4 * 1024;

    private final ServerCall<SessionRequests, SessionAnswers> call;
    private final EventLoop eventLoop;
    private final AdmissionControl admission;
    private final ResponseMemory.Client memory;
    private final CommandHandler handler;
    private final Deadlines deadlines;
    private final RequestTracing tracing;
    private final Consumer<ClientSession> onEnd;

    private final ConcurrentLinkedQueue<SessionAnswer> queuedResponses = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pendingRequests = new AtomicInteger();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final AtomicBoolean flushPending = new AtomicBoolean();

    /** Response bytes passed to gRPC that it may still be buffering. */
    private long transportBytes;
    /** The call's current onReady threshold, in bytes. */
    private int readyThresholdBytes;

    private Runnable stopMonitoring = () -> {};
    private boolean reading;
    private boolean closing;
    private boolean halfClosed;
    private boolean ended;

    ClientSession(
            ServerCall<SessionRequests, SessionAnswers> call,
            EventLoop eventLoop,
            AdmissionControl admission,
            ResponseMemory.Client memory,
            CommandHandler handler,
            Deadlines deadlines,
            RequestTracing tracing,
            Consumer<ClientSession> onEnd) {
        this.call = call;
        this.eventLoop = eventLoop;
        this.admission = admission;
        this.memory = memory;
        this.handler = handler;
        this.deadlines = deadlines;
        this.tracing = tracing;
        this.onEnd = onEnd;
    }

    /** Starts the session after it has been admitted. */
    void begin(Caller caller) {
        stopMonitoring = caller.monitor(new SessionAccess(caller, this));
        setReadyThreshold(READY_BYTES);
        call.sendHeaders(new Metadata());
        maybeRequestMore();
    }

    /** Signals the client to half-close. The call completes once every request has a response. Thread-safe. */
    void close() {
        execute(() -> {
            if (!ended && !closing) {
                closing = true;
                call.sendMessage(SessionAnswers.newBuilder().setClosing(true).build());
            }
        });
    }

    /** Ends the call with an error, unless a request still awaits its response. Thread-safe. */
    void endIfIdle(Problem problem) {
        execute(() -> {
            if (!ended && pendingRequests.get() == 0) {
                ended = true;
                GrpcProblems.close(call, problem);
            }
        });
    }

    // --- requests --------------------------------------------------------------------------------------------------

    @Override
    public void onMessage(SessionRequests message) {
        reading = false;
        pendingRequests.addAndGet(message.getRequestsCount());
        MemoryLease large = GatedCall.current().takeLargeMessage();
        for (SessionRequest request : message.getRequestsList()) {
            if (memory.isOverdrawn()) {
                break;
            }
            long bytes = RpcLimits.requestMemory(SessionCodec.size(request));
            MemoryLease lease =
                    large == null || bytes <= Priority.SMALL_BYTES ? admission.newLease() : large.split(bytes);
            if (tracing.isEnabled()) {
                tracing.continueTrace(request.getTraceparent(), () -> start(request, lease, bytes));
            } else {
                start(request, lease, bytes);
            }
        }
        if (large != null) {
            large.close();
        }
        maybeRequestMore();
    }

    private void maybeRequestMore() {
        if (!reading
                && !halfClosed
                && pendingRequests.get() < MAX_PENDING_REQUESTS
                && unsentBytes.get() < MAX_UNSENT_BYTES) {
            reading = true;
            call.request(1);
        }
    }

    /** @param lease empty, unless the request has arrived with its memory */
    private void start(SessionRequest request, MemoryLease lease, long bytes) {
        long id = request.getId();
        AdmissionControl.Decision verdict = admission.tryAdmit();
        if (verdict != AdmissionControl.Decision.ADMITTED) {
            lease.close();
            enqueueResponse(SessionCodec.refusal(request, rejection(verdict)));
            return;
        }
        if (lease.bytes() == 0 && !lease.tryAdd(bytes)) {
            admission.release();
            enqueueResponse(SessionCodec.refusal(
                    request,
                    new Outcome.NotApplied(
                            Reason.OVERLOADED, true, admission.outOfMemory().message())));
            return;
        }
        try {
            Command command = SessionCodec.decode(request, deadline(request));
            long callerEpoch = SessionCodec.callerEpoch(request);
            boolean read = command.isRead();
            handler.handle(command, outcome -> {
                lease.close();
                admission.release();
                enqueueResponse(SessionCodec.encode(id, outcome, callerEpoch, read));
            });
        } catch (InvalidRequestException invalid) {
            lease.close();
            admission.release();
            enqueueResponse(SessionCodec.refusal(id, invalid));
        }
    }

    private long deadline(SessionRequest request) {
        return request.getDeadlineMillis() == 0
                ? deadlines.defaultDeadline()
                : deadlines.fromTimeout(
                        TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getDeadlineMillis())));
    }

    private static Outcome.NotApplied rejection(AdmissionControl.Decision verdict) {
        boolean closed = verdict == AdmissionControl.Decision.CLOSED;
        return new Outcome.NotApplied(
                closed ? Reason.SHUTTING_DOWN : Reason.OVERLOADED,
                true,
                closed ? "this node is shutting down" : "this node has too many requests in flight");
    }

    // --- responses ---

    /** Enqueues a response. Thread-safe. */
    private void enqueueResponse(SessionAnswer answer) {
        SessionAnswer response = answer;
        if (isRefusable(answer) && (unsentBytes.get() >= MAX_UNSENT_BYTES || !memory.tryReserve(sizeOf(answer)))) {
            response = answer.hasGot()
                    ? SessionCodec.encode(answer.getId(), rejection(AdmissionControl.Decision.OVERLOADED), 0, false)
                    : SessionCodec.encode(
                            answer.getId(),
                            ResponseMemory.insteadOfTransaction(answer.getTxn().getVersion() != 0),
                            0,
                            false);
        }
        if (!isRefusable(response)) {
            memory.forceReserve(sizeOf(response));
        }
        unsentBytes.addAndGet(sizeOf(response));
        queuedResponses.add(response);
        if (!flushPending.get() && flushPending.compareAndSet(false, true)) {
            execute(this::flush);
        }
    }

    private static boolean isRefusable(SessionAnswer answer) {
        return answer.hasGot() || (answer.hasTxn() && sizeOf(answer) > Limits.TXN_SMALL_RESPONSE_BYTES);
    }

    @Override
    public void onReady() {
        flush();
    }

    private void flush() {
        do {
            while (!queuedResponses.isEmpty()) {
                if (ended) {
                    dropQueuedResponses();
                } else if (isReadyBelow(READY_BYTES)) {
                    call.sendMessage(nextResponseBatch());
                } else {
                    return; // the flush stays pending; onReady or call completion resumes it
                }
            }
            if (ended) {
                releaseDelivered(0);
            } else if (transportBytes > 0) {
                isReadyBelow(UNCOUNTED_BYTES); // if gRPC is not ready, onReady flushes again
            }
            flushPending.set(false);
        } while (!queuedResponses.isEmpty() && flushPending.compareAndSet(false, true));
        maybeRequestMore();
        closeIfDrained();
    }

    /** Returns true if gRPC buffers less than the given size, and then releases the memory of the delivered bytes. */
    private boolean isReadyBelow(int bytes) {
        if (readyThresholdBytes != bytes) {
            setReadyThreshold(bytes);
        }
        if (!call.isReady()) {
            return false;
        }
        releaseDelivered(bytes == UNCOUNTED_BYTES ? 0 : Math.min(transportBytes, bytes));
        return true;
    }

    private void setReadyThreshold(int bytes) {
        readyThresholdBytes = bytes;
        call.setOnReadyThreshold(bytes);
    }

    private void releaseDelivered(long bufferedBytes) {
        memory.release(transportBytes - bufferedBytes);
        transportBytes = bufferedBytes;
    }

    private SessionAnswers nextResponseBatch() {
        SessionAnswers.Builder message = SessionAnswers.newBuilder();
        long bytes = 0;
        int count = 0;
        while (bytes < MESSAGE_BYTES) {
            SessionAnswer response = queuedResponses.poll();
            if (response == null) {
                break;
            }
            bytes += sizeOf(response);
            count++;
            message.addAnswers(response);
        }
        pendingRequests.addAndGet(-count);
        unsentBytes.addAndGet(-bytes);
        transportBytes += bytes;
        return message.build();
    }

    /** The heap of a queued response. */
    private static long sizeOf(SessionAnswer response) {
        return RESPONSE_OVERHEAD_BYTES
                + response.getSerializedSize()
                + Limits.TXN_ITEM_BYTES * response.getTxn().getResultsCount();
    }

    private void dropQueuedResponses() {
        for (SessionAnswer response = queuedResponses.poll(); response != null; response = queuedResponses.poll()) {
            pendingRequests.decrementAndGet();
            unsentBytes.addAndGet(-sizeOf(response));
            memory.release(sizeOf(response));
        }
    }

    // --- termination ---

    @Override
    public void onHalfClose() {
        halfClosed = true;
        closeIfDrained();
    }

    private void closeIfDrained() {
        if (halfClosed && !ended && pendingRequests.get() == 0) {
            ended = true;
            call.close(Status.OK, new Metadata());
        }
    }

    @Override
    public void onCancel() {
        onCallClosed();
    }

    @Override
    public void onComplete() {
        onCallClosed();
    }

    private void onCallClosed() {
        ended = true;
        stopMonitoring.run();
        onEnd.accept(this);
        flush();
    }

    private void execute(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException stopping) {
            // the node is shutting down and its connections are closed
        }
    }
}
