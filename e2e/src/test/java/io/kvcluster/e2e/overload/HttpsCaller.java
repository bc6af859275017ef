package io.kvcluster.e2e.overload;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.client.Level;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.TlsManagers;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.pool.AbstractChannelPoolHandler;
import io.netty.channel.pool.SimpleChannelPool;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Uses BoringSSL, as the gRPC callers do. The JDK's TLS is so slow in a new JVM that hardly any request would reach the nodes
 * during a phase.
 */
final class HttpsCaller implements Protocol.Caller, AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_RESPONSE_BYTES = 2 << 20;

    private final Level level;
    private final Credentials credentials;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final SimpleChannelPool connections;

    private record Response(int status, byte[] body) {}

    HttpsCaller(NodeClient node, Level level) {
        this.level = level;
        this.credentials = node.credentials().orElseThrow();
        URI address = node.address().https();
        SslContext tls = tls(credentials);
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .remoteAddress(address.getHost(), address.getPort());
        this.connections = new SimpleChannelPool(bootstrap, new AbstractChannelPoolHandler() {
            @Override
            public void channelCreated(Channel channel) {
                channel.pipeline()
                        .addLast(
                                // The certificate names the cluster, not the pod's address.
                                tls.newHandler(channel.alloc(), credentials.serverName(), address.getPort()),
                                new HttpClientCodec(),
                                new HttpObjectAggregator(MAX_RESPONSE_BYTES),
                                new Receiver());
            }
        });
    }

    private static SslContext tls(Credentials credentials) {
        try {
            return SslContextBuilder.forClient()
                    .sslProvider(SslProvider.OPENSSL)
                    .trustManager(TlsManagers.trustManager(credentials.trust()))
                    .build();
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String call(boolean put, ByteString key, ByteString value) {
        try {
            Response response = send(request(put, key, value));
            if (response.status() != 200) {
                return JSON.readTree(response.body()).path("reason").asText();
            }
            return put ? Outcomes.OK : Outcomes.ofValue(UnsafeByteOperations.unsafeWrap(response.body()), value);
        } catch (CompletionException e) {
            return Protocol.summary(e.getCause());
        } catch (IOException e) {
            return Protocol.summary(e);
        }
    }

    private FullHttpRequest request(boolean put, ByteString key, ByteString value) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                put ? HttpMethod.PUT : HttpMethod.GET,
                NodeClient.kv(key.toStringUtf8(), "consistency=" + level.label()),
                put ? Unpooled.wrappedBuffer(value.asReadOnlyByteBuffer()) : Unpooled.EMPTY_BUFFER);
        request.headers()
                .set("Host", credentials.serverName())
                .set(
                        "Authorization",
                        "Bearer " + credentials.token().orElseThrow().reveal())
                .set(put ? "Content-Type" : "Accept", "application/octet-stream")
                .setInt("Content-Length", request.content().readableBytes());
        return request;
    }

    private Response send(FullHttpRequest request) throws IOException {
        var acquired = connections.acquire().awaitUninterruptibly();
        if (!acquired.isSuccess()) {
            throw new IOException(acquired.cause());
        }
        Channel channel = acquired.getNow();
        CompletableFuture<Response> response = new CompletableFuture<>();
        channel.eventLoop().execute(() -> {
            if (!channel.isActive()) {
                response.completeExceptionally(new ClosedChannelException());
                return;
            }
            channel.pipeline().get(Receiver.class).pending = response;
            var _ = channel.writeAndFlush(request, channel.voidPromise());
        });
        try {
            return response.orTimeout(Protocol.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            var _ = channel.close();
            throw e;
        } finally {
            var _ = connections.release(channel);
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private static final class Receiver extends SimpleChannelInboundHandler<FullHttpResponse> {
        private CompletableFuture<Response> pending = new CompletableFuture<>();

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            if (!HttpUtil.isKeepAlive(response)) {
                var _ = context.close();
            }
            pending.complete(new Response(response.status().code(), ByteBufUtil.getBytes(response.content())));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            pending.completeExceptionally(cause);
            var _ = context.close();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            pending.completeExceptionally(new ClosedChannelException());
        }
    }
}
