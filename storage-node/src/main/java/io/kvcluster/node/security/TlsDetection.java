package io.kvcluster.node.security;

import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves TLS and plaintext gRPC on one port, by inspecting the first byte of each connection. A call over TLS has the
 * attribute {@code Grpc.TRANSPORT_ATTR_SSL_SESSION}. It uses internal gRPC API.
 */
public final class TlsDetection {
    /** The content type of a TLS handshake record. HTTP/2 starts with "PRI". */
    private static final byte TLS_HANDSHAKE = 0x16;

    private static final Duration FIRST_BYTE_TIMEOUT = Duration.ofSeconds(10);

    private static final String NO_TLS = "this node does not offer TLS\r\n";

    private TlsDetection() {}

    /** Decides when a TLS handshake starts. */
    public interface Handshakes {
        Handshakes IMMEDIATE = start -> {
            start.run();
            return true;
        };

        /** Runs the task on the calling event loop, now or later. Returns false to close the connection instead. */
        boolean schedule(Runnable start);
    }

    /**
     * @param tls called on an event loop for each TLS connection, which is refused if the result is empty. The context
     *     must be configured with {@code GrpcSslContexts}.
     */
    public static ServerCredentials credentials(Supplier<Optional<SslContext>> tls) {
        return credentials(tls, Handshakes.IMMEDIATE);
    }

    /** A connection whose handshake has not started within 10 seconds is closed. */
    public static ServerCredentials credentials(Supplier<Optional<SslContext>> tls, Handshakes handshakes) {
        return credentials(tls, handshakes, FIRST_BYTE_TIMEOUT);
    }

    static ServerCredentials credentials(
            Supplier<Optional<SslContext>> tls, Handshakes handshakes, Duration firstByteTimeout) {
        return InternalNettyServerCredentials.create(new ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return AsciiString.of("https");
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
                return new Detector(tls, handshakes, firstByteTimeout, grpc);
            }

            @Override
            public void close() {}
        });
    }

    /** Holds back the negotiation event until the first bytes arrive, then replays both to the chosen negotiator. */
    private static final class Detector extends ChannelInboundHandlerAdapter {
        private final Supplier<Optional<SslContext>> tls;
        private final Handshakes handshakes;
        private final Duration firstByteTimeout;
        private final GrpcHttp2ConnectionHandler grpc;
        /** The bytes that have been read but not yet passed on. */
        private final Queue<ByteBuf> received = new ArrayDeque<>();

        private @Nullable ProtocolNegotiationEvent negotiation;
        private @Nullable Future<?> timeout;

        Detector(
                Supplier<Optional<SslContext>> tls,
                Handshakes handshakes,
                Duration firstByteTimeout,
                GrpcHttp2ConnectionHandler grpc) {
            this.tls = tls;
            this.handshakes = handshakes;
            this.firstByteTimeout = firstByteTimeout;
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            timeout = context.executor()
                    .schedule(() -> disconnect(context), firstByteTimeout.toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (timeout != null) {
                timeout.cancel(false);
            }
            received.forEach(ByteBuf::release);
            received.clear();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProtocolNegotiationEvent started) {
                negotiation = started;
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            received.add(bytes);
            if (received.size() > 1) {
                return;
            }
            if (bytes.getByte(bytes.readerIndex()) != TLS_HANDSHAKE) {
                negotiate(context, InternalProtocolNegotiators.serverPlaintext());
                return;
            }
            context.channel().config().setAutoRead(false);
            if (!handshakes.schedule(() -> startHandshake(context))) {
                disconnect(context);
            }
        }

        private void startHandshake(ChannelHandlerContext context) {
            if (context.channel().isActive()) {
                tls.get()
                        .map(InternalProtocolNegotiators::serverTls)
                        .ifPresentOrElse(chosen -> negotiate(context, chosen), () -> refuseTls(context));
            }
        }

        /** From a response in plaintext, the client can tell that this node is up and does not offer TLS. */
        private static void refuseTls(ChannelHandlerContext context) {
            var _ = context.writeAndFlush(Unpooled.copiedBuffer(NO_TLS, StandardCharsets.US_ASCII))
                    .addListener(ChannelFutureListener.CLOSE);
        }

        private void negotiate(ChannelHandlerContext context, ProtocolNegotiator chosen) {
            context.channel().config().setAutoRead(true);
            context.pipeline().addAfter(context.name(), null, chosen.newHandler(grpc));
            context.fireUserEventTriggered(Objects.requireNonNull(negotiation));
            while (!received.isEmpty()) {
                context.fireChannelRead(received.remove());
            }
            // The event of the original read may have passed already, and the TLS handler flushes on it.
            context.fireChannelReadComplete();
            context.pipeline().remove(this);
        }

        @SuppressWarnings("FutureReturnValueIgnored") // Nothing can be done about a failure to close.
        private static void disconnect(ChannelHandlerContext context) {
            context.close();
        }
    }
}
