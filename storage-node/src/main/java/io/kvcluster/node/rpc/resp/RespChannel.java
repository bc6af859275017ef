package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.access.Evidence;
import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.ClientListener;
import io.kvcluster.node.rpc.TlsAcceptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Detects TLS by the first byte of a Netty channel, and then connects it to a {@link RespConnection}. */
final class RespChannel extends ChannelInboundHandlerAdapter implements RespConnection.Socket {
    /** The heap of an idle connection. */
    static final int CONNECTION_BYTES = 3 * 1024;

    private static final int TLS_BYTES = 13 * 1024;

    /** After this time without traffic, the client has its replies. An idle pool would not notice the end of the output. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a drained connection discards input. After QUIT or a protocol error, the client has no reason to send more. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Channel channel;
    private final RespServer server;
    private final RespServices services;
    private final ClientConnections.Connection tracked;
    private @Nullable RespConnection connection;
    private boolean tls;
    private boolean inputEnded;
    private boolean finished;
    private boolean draining;
    private long activeNanos;

    RespChannel(Channel channel, RespServer server, RespServices services, ClientConnections.Connection tracked) {
        this.channel = channel;
        this.server = server;
        this.services = services;
        this.tracked = tracked;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        activeNanos = services.clock().nanos();
        try {
            if (tracked.isEvicted()) {
                abort();
            } else if (connection != null) {
                connection.onInput(bytes);
            } else if (!tls && !finished && bytes.isReadable()) {
                detect(context, bytes);
            }
        } finally {
            bytes.release();
        }
    }

    private void detect(ChannelHandlerContext context, ByteBuf first) {
        if (!TlsAcceptor.isHandshake(first)) {
            open(List.of()).onInput(first);
            return;
        }
        TlsAcceptor acceptor = server.tls().orElse(null);
        if (acceptor == null) {
            refuse(
                    "ERR this port offers TLS only if spec.security.clientAuth is Permissive or Required; use a redis:// URL");
            return;
        }
        tls = true;
        tracked.update(false, TLS_BYTES);
        SslHandler handler = acceptor.newHandler(channel);
        Future<?> timeout =
                channel.eventLoop().schedule(this::abort, acceptor.timeout().toNanos(), TimeUnit.NANOSECONDS);
        var _ = handler.handshakeFuture().addListener(_ -> timeout.cancel(false));
        context.pipeline().addFirst(handler).fireChannelRead(first.retain());
    }

    /** Sends one error instead of serving the connection. */
    void refuse(String error) {
        finished = true;
        post(() -> write(Unpooled.wrappedBuffer(Errors.encode(error).bytes()), this::finish));
    }

    private RespConnection open(List<X509Certificate> certificates) {
        String address = ((SocketChannel) channel).remoteAddress().getHostString();
        RespConnection opened = new RespConnection(services, this, new Evidence(tls, certificates, null, address));
        connection = opened;
        var _ = channel.closeFuture().addListener(_ -> post(opened::onClosed));
        return opened;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        boolean ended = event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent;
        inputEnded |= ended;
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess() && connection == null) {
            open(TlsAcceptor.clientCertificates(
                    context.pipeline().get(SslHandler.class).engine()));
        } else if (ended || event instanceof ClientListener.Stopping) {
            RespConnection open = connection;
            if (open == null || (ended && finished)) {
                abort();
            } else if (ended) {
                open.onInputEnded();
            } else {
                draining = true;
                open.drain(server.nanosUntilLastCommand());
            }
        }
    }

    /** Health checks reset connections, and clients fail handshakes. Neither is worth a log line. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        abort();
    }

    @Override
    public void post(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException stopped) {
            // The process is exiting.
        }
    }

    @Override
    public void schedule(long nanos, Runnable task) {
        var _ = channel.eventLoop().schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public ByteBuf allocate(int bytes) {
        return channel.alloc().ioBuffer(bytes);
    }

    @Override
    public void write(ByteBuf bytes, Runnable written) {
        ClientListener.write(channel, inputEnded, () -> {
            var _ = channel.writeAndFlush(bytes).addListener(result -> {
                activeNanos = services.clock().nanos();
                if (result.isSuccess()) {
                    written.run();
                } else {
                    abort();
                }
            });
        });
    }

    @Override
    public void update(boolean reading, boolean busy, long bufferedBytes) {
        tracked.update(busy, bufferedBytes + (tls ? TLS_BYTES : 0));
        if (!inputEnded) {
            channel.config().setAutoRead(reading);
        }
    }

    @Override
    public boolean isDraining() {
        return draining || tracked.isDraining();
    }

    @Override
    public void cork() {
        ClientListener.cork(channel);
    }

    @Override
    public void finish() {
        finished = true;
        tracked.setAwaited(false);
        if (inputEnded) {
            var _ = channel.close();
            return;
        }
        channel.config().setAutoRead(true);
        ClientListener.closeOutput(channel);
        closeWhenQuiet(services.clock().nanos() + (isDraining() ? LINGER_NANOS : QUIET_NANOS));
    }

    private void closeWhenQuiet(long latestNanos) {
        long now = services.clock().nanos();
        long leftNanos = Math.min(activeNanos + QUIET_NANOS - now, latestNanos - now);
        if (leftNanos <= 0 || !channel.isActive()) {
            post(this::abort);
        } else {
            schedule(leftNanos, () -> closeWhenQuiet(latestNanos));
        }
    }

    @Override
    public void abort() {
        ClientConnections.abort(channel);
    }
}
