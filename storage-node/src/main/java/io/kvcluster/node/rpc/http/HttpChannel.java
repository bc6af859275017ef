package io.kvcluster.node.rpc.http;

import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.ClientListener;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.wire.InvalidRequestException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.EOFException;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the requests of one HTTP/1 connection one at a time, and writes their responses. Confined to the connection's event
 * loop, except where a method is documented as thread-safe.
 */
final class HttpChannel extends ChannelInboundHandlerAdapter {
    /** The most that is copied to direct memory for one write, or passed to a request's thread at once. */
    static final int SLICE_BYTES = 64 * 1024;

    /** A body up to this size is collected on the loop, if it follows its headers promptly. */
    private static final int SMALL_BODY_BYTES = RpcLimits.SMALL_REQUEST_BYTES;

    private static final long SMALL_BODY_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Longer than the idle timeouts of common proxies and clients, so that they close a connection first. */
    static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** At shutdown, the time for a client to read its last response, or the end of its watch. */
    private static final long LAST_READ_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MAX_DISCARD_BYTES = 2 * RpcLimits.BODY_BYTES;
    private static final byte[] NO_BYTES = {};
    private static final Logger log = LoggerFactory.getLogger(HttpChannel.class);

    private enum State {
        AWAITING_HEAD,
        AWAITING_SMALL_BODY,
        SERVING,
        /** Input is discarded, during a streamed response or after the last response. */
        DISCARDING
    }

    private final Channel channel;
    private final HttpConnection connection;
    private final HttpRequestHandler handler;
    private final ResponseMemory.Client memory;
    private final ClientConnections.Connection tracked;
    private final ResponseMemory watchEvents;
    private final Clock clock;
    private final RequestParser parser = new RequestParser();

    private State state = State.AWAITING_HEAD;
    private @Nullable RequestHead request;
    private @Nullable Future<?> smallBodyTimer;
    private @Nullable Future<?> idleTimer;
    private @Nullable CompletableFuture<Optional<byte[]>> bodyRead;
    private long activeNanos;
    private long discardedBytes;
    private boolean inputEnded;
    private boolean advancing;
    private boolean usesApi;
    private boolean lingering;
    private volatile boolean pipelined;
    private volatile boolean closeWhenIdle;
    private volatile ResponseMemory.@Nullable Client watch;

    HttpChannel(
            Channel channel,
            HttpConnection connection,
            ClientConnections.Connection tracked,
            HttpRequestHandler handler,
            ResponseMemory responses,
            ResponseMemory watchEvents,
            Clock clock) {
        this.channel = channel;
        this.connection = connection;
        this.handler = handler;
        this.tracked = tracked;
        this.watchEvents = watchEvents;
        this.clock = clock;
        this.activeNanos = clock.nanos();
        this.memory = responses.registerClient(() -> ClientConnections.abort(channel));
    }

    HttpConnection connection() {
        return connection;
    }

    ResponseMemory.Client memory() {
        return memory;
    }

    /** Returns the memory for the events of a watch. Call on the request's thread. */
    ResponseMemory.Client watchMemory() {
        ResponseMemory.Client client = watch;
        if (client == null) {
            client = watchEvents.registerClient(() -> ClientConnections.abort(channel));
            watch = client;
            onClose(client::unregister);
        }
        return client;
    }

    /**
     * Whether the current response must ask the client to close the connection, because the node is stopping. While the
     * port is open, pipelined requests are served first. Thread-safe.
     */
    boolean isLastResponse() {
        return closeWhenIdle || (tracked.isDraining() && !pipelined);
    }

    EventLoop loop() {
        return channel.eventLoop();
    }

    // --- input ---

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        closeIfIdle();
        onClose(() -> {
            memory.unregister();
            cancel(idleTimer);
            cancel(smallBodyTimer);
            inputEnded = true;
            state = state == State.SERVING ? state : State.DISCARDING;
            advance();
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (tracked.isEvicted()) {
                ClientConnections.abort(channel);
            } else if (state != State.DISCARDING) {
                parser.add(bytes);
            } else if ((discardedBytes += bytes.readableBytes()) > MAX_DISCARD_BYTES) {
                ClientConnections.abort(channel);
            }
        } finally {
            bytes.release();
        }
        activeNanos = clock.nanos();
        advance();
    }

    /** A client may close its output and still read the responses. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
            inputEnded = true;
            advance();
        } else if (event instanceof ClientListener.Stopping) {
            closeWhenIdle = true;
            advance();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException) && !(cause.getCause() instanceof IOException)) {
            log.error("event=http_connection_failed", cause);
        }
        ClientConnections.abort(channel);
    }

    /** Processes the buffered input. Iterates instead of recursing when requests complete immediately. */
    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            State before;
            RequestHead current;
            do {
                before = state;
                current = request;
                step();
            } while (state != before || !isCurrent(current));
        } finally {
            advancing = false;
        }
        notePipelining();
        tracked.update(state == State.SERVING || watch != null, parser.memoryBytes());
        if (!inputEnded) {
            channel.config().setAutoRead(state != State.SERVING || bodyRead != null || parser.bufferedBytes() == 0);
        }
    }

    private void notePipelining() {
        if (pipelined != (parser.bufferedBytes() > 0)) {
            pipelined = parser.bufferedBytes() > 0;
        }
    }

    @SuppressWarnings("ReferenceEquality") // Consecutive requests may be equal.
    private boolean isCurrent(@Nullable RequestHead head) {
        return request == head;
    }

    private void step() {
        switch (state) {
            case AWAITING_HEAD -> readHead();
            case AWAITING_SMALL_BODY -> awaitSmallBody(Objects.requireNonNull(request));
            case SERVING -> completeBodyRead();
            case DISCARDING -> {
                if (inputEnded) {
                    close();
                } else if (closeWhenIdle && !lingering) {
                    lingering = true;
                    var _ = loop().schedule(
                                    () -> ClientConnections.abort(channel), LAST_READ_NANOS, TimeUnit.NANOSECONDS);
                }
            }
        }
    }

    private ChannelHandlerContext context() {
        return channel.pipeline().context(this);
    }

    private void readHead() {
        try {
            RequestHead head = parser.nextHead(context());
            if (head != null) {
                request = head;
                state = State.AWAITING_SMALL_BODY;
            } else if (inputEnded || closeWhenIdle) {
                close();
            }
        } catch (InvalidRequestException invalid) {
            Problem problem = Problem.of(invalid.error());
            HttpReply reply = HttpProblems.toResponse(problem, parser.rejectionStatus(problem), HttpJson.newObject())
                    .withConnectionClose();
            state = State.SERVING;
            ResponseHead head = new ResponseHead(reply, clock.wallMillis());
            respond(
                    head.add("Content-Length", Integer.toString(reply.body().length)),
                    parser.isHeadMethod() ? NO_BYTES : reply.body(),
                    true,
                    () -> {});
        }
    }

    private void awaitSmallBody(RequestHead head) {
        long length = head.bodyLength().orElse(Long.MAX_VALUE);
        if (length <= SMALL_BODY_BYTES && parser.bufferedBytes() >= length) {
            serve(head, length == 0 ? NO_BYTES : bufferedBody());
        } else if (length > SMALL_BODY_BYTES || head.expectsContinue() || inputEnded) {
            serve(head, null);
        } else if (smallBodyTimer == null) {
            smallBodyTimer = loop().schedule(
                            () -> {
                                serve(head, null);
                                advance();
                            },
                            SMALL_BODY_WAIT_NANOS,
                            TimeUnit.NANOSECONDS);
        }
    }

    private byte[] bufferedBody() {
        try {
            return Objects.requireNonNull(parser.nextPart(context()));
        } catch (IOException onlyForChunks) {
            throw new IllegalStateException(onlyForChunks);
        }
    }

    private void serve(RequestHead head, byte @Nullable [] body) {
        cancel(smallBodyTimer);
        smallBodyTimer = null;
        state = State.SERVING;
        if (!usesApi) {
            // Probes and scrapes do not delay a shutdown.
            usesApi = !HttpRoutes.isMonitoringPath(head.path());
            tracked.setAwaited(usesApi);
        }
        notePipelining();
        handler.handle(this, head, body);
    }

    /** Reads the next part of the body, or empty at its end. Thread-safe. */
    CompletableFuture<Optional<byte[]>> readBody() {
        CompletableFuture<Optional<byte[]>> part = new CompletableFuture<>();
        onLoop(part, () -> {
            bodyRead = part;
            completeBodyRead();
            advance();
        });
        return part;
    }

    private void completeBodyRead() {
        CompletableFuture<Optional<byte[]>> read = bodyRead;
        if (read == null) {
            return;
        }
        try {
            byte[] part = parser.isInBody() && channel.isActive() ? parser.nextPart(context()) : null;
            if (part != null || !parser.isInBody()) {
                read.complete(Optional.ofNullable(part));
            } else if (inputEnded) {
                read.completeExceptionally(new EOFException());
            }
        } catch (IOException | InvalidRequestException invalid) {
            read.completeExceptionally(invalid);
        }
        bodyRead = read.isDone() ? null : read;
    }

    // --- output ---

    /**
     * Sends the response to the current request, and then continues with the next one. Thread-safe.
     *
     * @param last whether to close the connection instead
     * @param done runs when the response was delivered to the socket or dropped
     */
    void respond(ResponseHead head, byte[] body, boolean last, Runnable done) {
        var _ = write(head.encode(), body).whenComplete((_, failure) -> {
            done.run();
            onLoop(new CompletableFuture<>(), () -> {
                bodyRead = null;
                activeNanos = clock.nanos();
                if (failure != null) {
                    ClientConnections.abort(channel);
                } else if (last) {
                    finish();
                } else if (channel.isActive()) {
                    state = State.AWAITING_HEAD;
                    advance();
                }
            });
        });
    }

    /** Writes both arrays. Small ones leave in one packet. Thread-safe, for one write at a time. */
    CompletableFuture<Boolean> write(byte[] prefix, byte[] bytes) {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        onLoop(written, () -> writeSlice(prefix, bytes, 0, written));
        return written;
    }

    private void writeSlice(byte[] prefix, byte[] bytes, int offset, CompletableFuture<Boolean> written) {
        ClientListener.write(channel, inputEnded, () -> writeNow(prefix, bytes, offset, written));
    }

    private void writeNow(byte[] prefix, byte[] bytes, int offset, CompletableFuture<Boolean> written) {
        int length = Math.min(SLICE_BYTES, bytes.length - offset);
        ByteBuf slice = channel.alloc()
                .ioBuffer(prefix.length + length)
                .writeBytes(prefix)
                .writeBytes(bytes, offset, length);
        var _ = channel.writeAndFlush(slice).addListener(result -> {
            if (!result.isSuccess()) {
                written.completeExceptionally(new IOException(result.cause()));
            } else if (offset + length < bytes.length) {
                memory.onProgress();
                loop().execute(() -> writeSlice(NO_BYTES, bytes, offset + length, written));
            } else {
                written.complete(true);
            }
        });
    }

    // --- closing ---

    /** Discards all further input, and closes the connection when the input ends. Thread-safe. */
    void discardInput() {
        onLoop(new CompletableFuture<>(), () -> {
            state = State.DISCARDING;
            tracked.setAwaited(false);
            parser.discardInput();
            advance();
        });
    }

    /**
     * Closes the output, and the connection once the client has closed it too. Closing a socket with unread input would reset
     * it, and the client could lose the response.
     */
    private void finish() {
        discardInput();
        ClientListener.closeOutput(channel);
        cancel(idleTimer);
        if (channel.isActive()) {
            idleTimer = loop().schedule(this::close, handler.bodyTimeout().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void closeIfIdle() {
        long idleNanos = state == State.AWAITING_HEAD ? clock.nanos() - activeNanos : 0;
        if (idleNanos >= IDLE_NANOS) {
            close();
        } else {
            idleTimer = loop().schedule(this::closeIfIdle, IDLE_NANOS - idleNanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Thread-safe. */
    void close() {
        var _ = channel.close();
    }

    /** Thread-safe. */
    void onClose(Runnable listener) {
        var _ = channel.closeFuture().addListener(_ -> listener.run());
    }

    /** @param result fails if the loop has stopped */
    private void onLoop(CompletableFuture<?> result, Runnable task) {
        if (loop().inEventLoop()) {
            task.run();
            return;
        }
        try {
            loop().execute(task);
        } catch (RejectedExecutionException stopped) {
            result.completeExceptionally(new IOException(stopped));
        }
    }

    private static void cancel(@Nullable Future<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
