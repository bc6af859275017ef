package io.kvcluster.node.rpc.grpc;

import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.seams.memory.Priority;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One client connection, between Netty's HTTP/2 decoder and gRPC. gRPC would receive every message of every call into direct
 * memory before an interceptor could refuse one, so the data frames go to a {@link MessageGate} instead (ADR 43). Confined
 * to the connection's event loop.
 */
final class GrpcConnection extends Http2FrameListenerDecorator {
    /** The input that a call may send before it is admitted. */
    static final int STREAM_WINDOW_BYTES = 64 * 1024;

    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    /** Fits a batch of a linked cluster, for which a further round trip would be expensive. */
    private static final int LINK_WINDOW_BYTES = 320 * 1024;

    private static final int STREAM_BYTES = 1024;
    private static final int HEADER_BYTES = 48;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final DefaultHttp2LocalFlowController flow;
    private final Http2Connection.PropertyKey gates;
    private final ClientConnections.Connection tracked;
    private final ResponseMemory.Client responses;
    private final MessageGate.Services services;
    private final Map<Http2Stream, ResponseMemory.Client> watches = new HashMap<>();

    private @Nullable MessageGate opening;
    private long bufferedBytes;
    private boolean widened;
    private volatile boolean watching;

    private GrpcConnection(
            Channel channel,
            Http2ConnectionHandler http2,
            ClientConnections.Connection tracked,
            ResponseMemory.Client responses,
            MessageGate.Services services) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.context = channel.pipeline().context(http2);
        this.flow = (DefaultHttp2LocalFlowController) http2.decoder().flowController();
        this.gates = http2.connection().newKey();
        this.tracked = tracked;
        this.responses = responses;
        this.services = services;
    }

    /** Call before the connection's first stream. */
    static GrpcConnection install(
            Channel channel,
            ClientConnections.Connection tracked,
            ResponseMemory.Client responses,
            MessageGate.Services services) {
        Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
        GrpcConnection connection = new GrpcConnection(channel, http2, tracked, responses, services);
        http2.decoder().frameListener(connection);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                MessageGate gate = stream.removeProperty(connection.gates);
                if (gate != null) {
                    gate.close();
                }
                Optional.ofNullable(connection.watches.remove(stream)).ifPresent(ResponseMemory.Client::unregister);
            }
        });
        connection.run(() ->
                connection.flow.incrementWindowSize(http2.connection().connectionStream(), CONNECTION_WINDOW_BYTES));
        return connection;
    }

    // --- frames

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean last)
            throws Http2Exception {
        Http2Stream stream = http2.connection().stream(id);
        if (stream.getProperty(gates) != null || tracked.isEvicted()) {
            throw Http2Exception.streamError(id, Http2Error.CANCEL, "unexpected headers");
        }
        MessageGate gate = new MessageGate(this, stream, services);
        stream.setProperty(gates, gate);
        opening = gate;
        try {
            super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, last);
        } finally {
            opening = null;
        }
        gate.addOverhead(STREAM_BYTES + HEADER_BYTES * headers.size());
    }

    /** Returns the gate of the call that is starting. With a direct executor, gRPC starts it while its headers are read. */
    MessageGate openingGate() {
        return Objects.requireNonNull(opening, "a call started outside of its headers");
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last) {
        MessageGate gate = http2.connection().stream(id).getProperty(gates);
        int length = data.readableBytes();
        return gate != null && !tracked.isEvicted() && gate.onData(data, last) ? padding : length + padding;
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext ctx, int id, int increment) throws Http2Exception {
        if (increment >= Priority.SMALL_BYTES) {
            responses.onProgress();
            // A watch with an open window waits for the connection, and not for its reader.
            watches.forEach((stream, events) -> {
                if (stream.id() == id || http2.encoder().flowController().windowSize(stream) > 0) {
                    events.onProgress();
                }
            });
        }
        super.onWindowUpdateRead(ctx, id, increment);
    }

    // --- for the gates

    void deliver(Http2Stream stream, ByteBuf data, boolean last) {
        run(() -> super.onDataRead(context, stream.id(), data, 0, last));
    }

    /** Lets the client send at least this many further bytes, without widening the window for later messages. */
    void allow(Http2Stream stream, int bytes) {
        if (flow.windowSize(stream) >= bytes) {
            return;
        }
        int extra = flow.unconsumedBytes(stream) + bytes;
        run(() -> {
            flow.incrementWindowSize(stream, extra);
            // Netty sends an update only when the window is below this part of its size.
            flow.windowUpdateRatio(stream, Math.nextDown(1f));
            flow.incrementWindowSize(stream, -extra);
            flow.windowUpdateRatio(stream, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO);
        });
        context.flush();
    }

    /** Returns the window of dropped input, for a client that finishes its upload before it reads the error. */
    void discard(Http2Stream stream, int bytes) {
        run(() -> flow.consumeBytes(stream, bytes));
    }

    void addBuffered(long bytes) {
        bufferedBytes += bytes;
        tracked.update(http2.connection().numActiveStreams() > 0, bufferedBytes);
    }

    /** Drops a stream with its unsent output. The client sees UNAVAILABLE, and may repeat the call. Thread-safe. */
    private void reset(Http2Stream stream) {
        services.loop().post(() -> {
            if (stream.state() != Http2Stream.State.CLOSED) {
                run(() -> super.onRstStreamRead(context, stream.id(), Http2Error.CANCEL.code()));
                var _ = http2.resetStream(context, stream.id(), Http2Error.REFUSED_STREAM.code(), context.newPromise());
                context.flush();
            }
        });
    }

    void widenForLink() {
        if (!widened) {
            widened = true;
            var _ = http2.encoder()
                    .writeSettings(
                            context, new Http2Settings().initialWindowSize(LINK_WINDOW_BYTES), context.newPromise());
        }
    }

    ResponseMemory.Client responses() {
        return responses;
    }

    /** Returns the memory for the stream's events. A watch stalls on its own, because other calls may share its connection. */
    ResponseMemory.Client beginWatch(Http2Stream stream) {
        watching = true;
        ResponseMemory.Client events = services.watchEvents().registerClient(() -> reset(stream));
        watches.put(stream, events);
        return events;
    }

    /** Whether the connection has ever opened a watch. Thread-safe. */
    boolean isWatching() {
        return watching;
    }

    /** gRPC sends GOAWAY, accepts the calls that are in transit, and closes after the last call. Thread-safe. */
    void goAway() {
        var _ = context.channel().close();
    }

    /** Thread-safe. */
    void abort() {
        services.loop().post(() -> ClientConnections.abort(context.channel()));
    }

    private interface Http2Action {
        void run() throws Http2Exception;
    }

    private void run(Http2Action action) {
        try {
            action.run();
        } catch (Http2Exception failed) {
            http2.onError(context, false, failed);
        }
    }
}
