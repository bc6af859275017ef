package io.kvcluster.node.rpc.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestTracing;
import io.kvcluster.node.rpc.Admission;
import io.kvcluster.node.rpc.Deadlines;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.wire.RefusedException;
import io.kvcluster.node.wire.Sessions;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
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
 * <p>Flow control: the session stops reading while {@link #WINDOW} requests await a response, or {@link #UNSENT_BYTES}
 * of responses are queued. Above that size, or when the shared {@link ResponseMemory} is exhausted, read results are
 * replaced by OVERLOADED.
 */
final class ClientSession extends ServerCall.Listener<SessionRequests> {
    static final int WINDOW = 1_024;
    static final long UNSENT_BYTES = 16L * 1024 * 1024;
    private static final int MESSAGE_BYTES = 256 * 1024;
    /** Queued responses are passed to gRPC only while it buffers less than this. */
    private static final int READY_BYTES = 512 * 1024;
    /** Bytes that gRPC may buffer without being charged to the response budget. */
    private static final int LITTLE = 32 * 1024;

    private final ServerCall<SessionRequests, SessionAnswers> call;
    private final EventLoop eventLoop;
    private final Admission admission;
    private final ResponseMemory.Client memory;
    private final CommandHandler handler;
    private final Deadlines deadlines;
    private final RequestTracing tracing;
    private final Consumer<ClientSession> onEnd;

    private final ConcurrentLinkedQueue<SessionAnswer> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong unsent = new AtomicLong();
    private final AtomicBoolean awake = new AtomicBoolean();

    /** Response bytes passed to gRPC that it may still be buffering. */
    private long handed;
    /** The call's current onReady threshold, in bytes. */
    private int readyBelow;

    private boolean reading;
    private boolean closing;
    private boolean halfClosed;
    private boolean ended;

    ClientSession(
            ServerCall<SessionRequests, SessionAnswers> call,
            EventLoop eventLoop,
            Admission admission,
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
    void begin() {
        readyBelow(READY_BYTES);
        call.sendHeaders(new Metadata());
        readOn();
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

    // --- requests --------------------------------------------------------------------------------------------------

    @Override
    public void onMessage(SessionRequests message) {
        reading = false;
        open.addAndGet(message.getRequestsCount());
        for (SessionRequest request : message.getRequestsList()) {
            if (tracing.on()) {
                tracing.continueTrace(request.getTraceparent(), () -> start(request));
            } else {
                start(request);
            }
        }
        readOn();
    }

    private void readOn() {
        if (!reading && !halfClosed && open.get() < WINDOW && unsent.get() < UNSENT_BYTES) {
            reading = true;
            call.request(1);
        }
    }

    private void start(SessionRequest request) {
        long id = request.getId();
        Admission.Verdict verdict = admission.enter();
        if (verdict != Admission.Verdict.ADMITTED) {
            answer(refused(id, verdict));
            return;
        }
        long bytes = Sessions.size(request);
        if (!admission.take(bytes)) {
            admission.leave(0);
            answer(refused(id, Admission.Verdict.OVERLOADED));
            return;
        }
        try {
            Command command = Sessions.decode(request, deadline(request));
            long callerEpoch = Sessions.callerEpoch(request);
            boolean read = command instanceof Command.Get;
            handler.handle(command, outcome -> {
                admission.leave(bytes);
                answer(Sessions.encode(id, outcome, callerEpoch, read));
            });
        } catch (RefusedException wrong) {
            admission.leave(bytes);
            answer(Sessions.refusal(id, wrong));
        }
    }

    private long deadline(SessionRequest request) {
        return request.getDeadlineMillis() == 0
                ? deadlines.standard()
                : deadlines.within(TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getDeadlineMillis())));
    }

    private static SessionAnswer refused(long id, Admission.Verdict verdict) {
        boolean closed = verdict == Admission.Verdict.CLOSED;
        return Sessions.encode(
                id,
                new Outcome.NotApplied(
                        closed ? Reason.SHUTTING_DOWN : Reason.OVERLOADED,
                        true,
                        closed ? "this node is shutting down" : "this node has too many requests in flight"),
                0,
                false);
    }

    // --- responses ---

    /** Enqueues a response. Thread-safe. */
    private void answer(SessionAnswer answer) {
        SessionAnswer kept = answer;
        if (answer.hasGot() && (unsent.get() >= UNSENT_BYTES || !memory.take(answer.getSerializedSize()))) {
            kept = refused(answer.getId(), Admission.Verdict.OVERLOADED);
        }
        if (!kept.hasGot()) {
            memory.takeAnyway(kept.getSerializedSize());
        }
        unsent.addAndGet(kept.getSerializedSize());
        waiting.add(kept);
        if (!awake.get() && awake.compareAndSet(false, true)) {
            execute(this::flush);
        }
    }

    @Override
    public void onReady() {
        flush();
    }

    private void flush() {
        do {
            while (!waiting.isEmpty()) {
                if (ended) {
                    drop();
                } else if (isReadyBelow(READY_BYTES)) {
                    call.sendMessage(next());
                } else {
                    return; // the flush stays pending; onReady or call completion resumes it
                }
            }
            if (ended) {
                taken(0);
            } else if (handed > 0) {
                isReadyBelow(LITTLE); // if gRPC is not ready, onReady flushes again
            }
            awake.set(false);
        } while (!waiting.isEmpty() && awake.compareAndSet(false, true));
        readOn();
        finish();
    }

    /** Returns true if gRPC buffers less than the given size, and then releases the memory of the delivered bytes. */
    private boolean isReadyBelow(int bytes) {
        if (readyBelow != bytes) {
            readyBelow(bytes);
        }
        if (!call.isReady()) {
            return false;
        }
        taken(bytes == LITTLE ? 0 : Math.min(handed, bytes));
        return true;
    }

    private void readyBelow(int bytes) {
        readyBelow = bytes;
        call.setOnReadyThreshold(bytes);
    }

    private void taken(long left) {
        memory.release(handed - left);
        handed = left;
    }

    private SessionAnswers next() {
        SessionAnswers.Builder message = SessionAnswers.newBuilder();
        long bytes = 0;
        int count = 0;
        while (bytes < MESSAGE_BYTES) {
            SessionAnswer answer = waiting.poll();
            if (answer == null) {
                break;
            }
            bytes += answer.getSerializedSize();
            count++;
            message.addAnswers(answer);
        }
        open.addAndGet(-count);
        unsent.addAndGet(-bytes);
        handed += bytes;
        return message.build();
    }

    private void drop() {
        for (SessionAnswer answer = waiting.poll(); answer != null; answer = waiting.poll()) {
            open.decrementAndGet();
            unsent.addAndGet(-answer.getSerializedSize());
            memory.release(answer.getSerializedSize());
        }
    }

    // --- termination ---

    @Override
    public void onHalfClose() {
        halfClosed = true;
        finish();
    }

    private void finish() {
        if (halfClosed && !ended && open.get() == 0) {
            ended = true;
            call.close(Status.OK, new Metadata());
        }
    }

    @Override
    public void onCancel() {
        over();
    }

    @Override
    public void onComplete() {
        over();
    }

    private void over() {
        ended = true;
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
