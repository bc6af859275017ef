package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.access.Evidence;
import io.kvcluster.node.redis.RedisStats;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.Priority;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves one connection's bytes through the parser, the pipeline and the reply queue, as far as memory allows. */
final class RespConnection implements Scheduler {
    /** The transport. Its methods are called on its event loop, unless they are thread-safe. */
    interface Socket {
        /** Thread-safe. */
        void post(Runnable task);

        void schedule(long nanos, Runnable task);

        ByteBuf allocate(int bytes);

        /** @param written runs unless the connection closes first */
        void write(ByteBuf bytes, Runnable written);

        /** @param bufferedBytes the input that no request has reserved */
        void update(boolean reading, boolean busy, long bufferedBytes);

        /** Whether the node is stopping, and the client should move to another node. */
        boolean isDraining();

        /** Delivers the end of the remaining output together with the end of the stream. {@link #finish} must follow. */
        void cork();

        /** Ends the output, and discards the input until the client closes. */
        void finish();

        /** Thread-safe. {@link #onClosed} follows in another task. */
        void abort();
    }

    private static final Logger LOG = LoggerFactory.getLogger(RespConnection.class);
    private static final long MEMORY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final RespServices services;
    private final Socket socket;
    private final RequestParser parser = new RequestParser();
    private final ReplyQueue output;
    private final Pipeline pipeline;
    private final Session session;
    private final ClientPauses pauses;

    /** Holds a large command while it arrives. A small one, or one that still waits for memory, counts as the connection's buffer. */
    private final MemoryLease upload;

    private long uploadSinceNanos;
    private boolean overdrawn;
    private boolean polling;
    private boolean checking;
    private boolean inputEnded;
    private boolean draining;
    private boolean stopped;
    private boolean finished;
    private boolean closed;

    RespConnection(RespServices services, Socket socket, Evidence evidence) {
        this.services = services;
        this.socket = socket;
        this.upload = services.admission().newLease();
        this.pauses = new ClientPauses(services.clock());
        this.output = new ReplyQueue(services, socket, this);
        this.session = new Session(services, this, evidence, () -> stopped = true);
        this.pipeline = new Pipeline(services, session.programs(), output, parser::receivedBytes);
    }

    // --- events of the transport

    void onInput(ByteBuf bytes) {
        run(() -> {
            pauses.end();
            if (!stopped) {
                parser.add(bytes);
            }
        });
    }

    /** The client may still read the replies. */
    void onInputEnded() {
        run(() -> inputEnded = true);
    }

    void onClosed() {
        closed = true;
        pipeline.close();
        output.close();
        session.close();
        upload.close();
        endOverdraft();
    }

    /** Ends the connection when it is idle outside WATCH and MULTI. After the given time, it starts no further commands. */
    void drain(long nanos) {
        schedule(nanos, () -> stopped = true);
        run(() -> draining = true);
    }

    @Override
    public void post(Runnable task) {
        socket.post(() -> run(task));
    }

    @Override
    public void schedule(long nanos, Runnable task) {
        socket.schedule(nanos, () -> run(task));
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public boolean hasClientLeft() {
        return closed || inputEnded;
    }

    /** A defect closes only this connection. */
    private void run(Runnable task) {
        try {
            task.run();
            if (!closed && !finished) {
                advance();
            }
        } catch (RuntimeException bug) {
            LOG.error("event=resp_connection_failed", bug);
            socket.abort();
        }
    }

    // --- flow

    private void advance() {
        pipeline.advance();
        if (pipeline.isEmpty() && !isUploading()) {
            endOverdraft();
        }
        while (mayParse()) {
            do {
                parseNext();
            } while (mayParse());
            pipeline.advance();
        }
        boolean busy = !pipeline.isEmpty() || !output.isEmpty();
        if (!stopped && pipeline.isEmpty() && parser.isIdle() && !session.isInTransaction()) {
            onCommandsComplete();
        }
        boolean exhausted = inputEnded && !parser.hasInput();
        if (!busy && (stopped || exhausted || (draining && parser.isIdle() && !session.isInTransaction()))) {
            // Must: closing with unread input would reset the connection. The client could lose replies, and resend.
            finished = true;
            stopped = true;
            socket.finish();
            return;
        }
        socket.update(
                stopped || !parser.hasInput(),
                busy || session.isInTransaction(),
                parser.bufferBytes() + (isUploading() ? 0 : parser.commandBytes()));
        if (!checking && (isUploading() || session.isInTransaction() || !output.isEmpty())) {
            checking = true;
            schedule(CHECK_NANOS, this::check);
        }
    }

    /** The protocol cannot announce a close, so a stopping node closes when the client is least likely to be sending. */
    private void onCommandsComplete() {
        boolean pauseBegan = output.isEmpty() && pauses.begin();
        if (!socket.isDraining() || !pauses.areKnown()) {
            return;
        }
        if (!output.isEmpty() && pauses.areTooShort()) {
            stopped = true;
            socket.cork();
        } else if (pauseBegan) {
            long pause = pauses.count();
            schedule(pauses.closeDelayNanos(), () -> stopped |= pauses.count() == pause);
        }
    }

    private boolean isUploading() {
        return upload.bytes() > 0;
    }

    private boolean mayParse() {
        if (stopped || !parser.hasInput() || !pipeline.isOpen()) {
            return false;
        }
        boolean allowed = output.hasRoom() && hasRequestMemory();
        if (!allowed && !polling) {
            polling = true;
            schedule(MEMORY_POLL_NANOS, () -> polling = false);
        }
        return allowed;
    }

    /** Pipelines and large commands leave half of the memory to the first small command of each connection. */
    private boolean hasRequestMemory() {
        boolean large = parser.commandBytes() > Priority.SMALL_BYTES || session.heldBytes() > Priority.SMALL_BYTES;
        if (services.admission().hasRoom(large || !pipeline.isEmpty() ? Priority.LOW : Priority.HIGH)) {
            return true;
        }
        // If incomplete commands hold all the memory, one of them must be able to finish.
        if (large && !overdrawn && pipeline.isEmpty()) {
            overdrawn = services.overdraft().compareAndSet(false, true);
        }
        return large && overdrawn;
    }

    private void endOverdraft() {
        if (overdrawn) {
            overdrawn = false;
            services.overdraft().set(false);
        }
    }

    private void parseNext() {
        MemoryLease memory = services.admission().newLease();
        try {
            RequestParser.Request request = parser.next(session.isAuthenticated());
            uploadSinceNanos = isUploading() && request == null
                    ? uploadSinceNanos
                    : services.clock().nanos();
            boolean admitted = parser.commandBytes() > Priority.SMALL_BYTES
                    && (isUploading() || overdrawn || services.admission().hasRoom(Priority.LOW));
            upload.resize(admitted ? parser.commandBytes() : 0);
            if (request != null) {
                Step step = session.prepare(request);
                memory.charge(request.heapBytes() + step.heldBytes());
                pipeline.add(step, memory, request.offset());
            }
        } catch (RequestParser.Malformed malformed) {
            pipeline.add(
                    Step.done(RedisStats.UNSUPPORTED, Errors.encode(String.valueOf(malformed.getMessage()))),
                    memory,
                    parser.receivedBytes());
            stopped = true;
        }
    }

    /** While memory is short, frees what a slow client has held for too long. The command or the EXEC then fails. */
    private void check() {
        checking = false;
        if (output.stalledNanos() > STALL_NANOS) {
            socket.abort();
        }
        session.renewWatches();
        if (!closed && !services.admission().hasRoom(Priority.LOW)) {
            long oldestNanos = services.clock().nanos() - RpcLimits.UPLOAD_STALL.toNanos();
            session.abandonTransactionBefore(oldestNanos);
            if (isUploading() && uploadSinceNanos - oldestNanos < 0) {
                parser.drop();
                upload.resize(0);
            }
        }
    }
}
