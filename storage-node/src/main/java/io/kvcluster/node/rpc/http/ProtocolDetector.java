package io.kvcluster.node.rpc.http;

import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.ClientListener;
import io.kvcluster.node.rpc.TlsAcceptor;
import io.kvcluster.security.AllowedHosts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import javax.net.ssl.SSLEngine;

/** Detects TLS by the first byte of a connection, completes the handshake, and then installs an {@link HttpChannel}. */
final class ProtocolDetector extends ChannelInboundHandlerAdapter {
    private static final Duration PLAINTEXT_TIMEOUT = Duration.ofNanos(HttpChannel.IDLE_NANOS);

    /** TLS clients recognize an HTTP response, and most report that the port does not use TLS. */
    private static final String NOT_A_TLS_PORT =
            "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";

    private final Optional<TlsAcceptor> acceptor;
    private final BiFunction<Channel, HttpConnection, HttpChannel> http;
    private Runnable cancelTimeout = () -> {};
    private boolean detected;

    /** @param acceptor empty on a plaintext port */
    ProtocolDetector(Optional<TlsAcceptor> acceptor, BiFunction<Channel, HttpConnection, HttpChannel> http) {
        this.acceptor = acceptor;
        this.http = http;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Channel channel = context.channel();
        long timeoutNanos =
                acceptor.map(TlsAcceptor::timeout).orElse(PLAINTEXT_TIMEOUT).toNanos();
        Future<?> timer =
                context.executor().schedule(() -> ClientConnections.abort(channel), timeoutNanos, TimeUnit.NANOSECONDS);
        cancelTimeout = () -> timer.cancel(false);
        var _ = channel.closeFuture().addListener(_ -> cancelTimeout.run());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (detected || !bytes.isReadable()) {
            bytes.release();
            return;
        }
        detected = true;
        boolean tls = TlsAcceptor.isHandshake(bytes);
        if (tls && acceptor.isEmpty()) {
            bytes.release();
            var _ = context.writeAndFlush(Unpooled.copiedBuffer(NOT_A_TLS_PORT, StandardCharsets.US_ASCII))
                    .addListener(ChannelFutureListener.CLOSE);
            return;
        }
        if (tls) {
            context.pipeline().addFirst(acceptor.get().newHandler(context.channel()));
        } else if (acceptor.isPresent()) {
            // The timeout keeps running, because the connection closes after one error response.
            startHttp(context, HttpConnection.Kind.HTTP_ON_HTTPS_PORT, List.of());
        } else {
            cancelTimeout.run();
            startHttp(context, HttpConnection.Kind.HTTP, List.of());
        }
        context.pipeline().fireChannelRead(bytes);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            cancelTimeout.run();
            SSLEngine engine = context.pipeline().get(SslHandler.class).engine();
            startHttp(context, HttpConnection.Kind.HTTPS, TlsAcceptor.clientCertificates(engine));
        } else if (event instanceof ChannelInputShutdownEvent || event instanceof ClientListener.Stopping) {
            var _ = context.close();
        }
    }

    /** Health checks reset connections, and clients fail handshakes. Neither is worth a log line. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var _ = context.close();
    }

    private void startHttp(
            ChannelHandlerContext context, HttpConnection.Kind kind, List<X509Certificate> certificates) {
        SocketChannel socket = (SocketChannel) context.channel();
        HttpConnection connection = new HttpConnection(
                kind,
                certificates,
                socket.remoteAddress().getHostString(),
                socket.localAddress().getPort(),
                AllowedHosts.isLocal(
                        socket.remoteAddress().getAddress(),
                        socket.localAddress().getAddress()));
        context.pipeline().replace(this, "http", http.apply(socket, connection));
    }
}
