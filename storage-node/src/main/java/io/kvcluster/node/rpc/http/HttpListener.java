package io.kvcluster.node.rpc.http;

import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.seams.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Function;

/** One listening port and its connections. Thread-safe. */
final class HttpListener {
    /** The event that asks a connection to close after its current response. */
    record Stopping() {}

    private static final int READ_BYTES = 16 * 1024;

    /** Keeps the iterations of an event loop short while many clients upload. */
    private static final int READS_PER_ITERATION = 2;

    /** Bounds the input of a connection that was half-closed, which Netty reads without flow control. */
    private static final int SOCKET_RECEIVE_BYTES = 256 * 1024;

    private static final long RESPONSE_GRACE_MILLIS = 500;
    private static final long CLOSE_MILLIS = 5_000;

    private final ChannelGroup connections;
    private final Channel server;

    /** @param protocol creates the first handler of a connection */
    HttpListener(InetSocketAddress address, EventLoops loops, Function<Channel, ChannelHandler> protocol)
            throws IOException {
        connections = new DefaultChannelGroup(loops.group().next(), true);
        ChannelFuture bound = new ServerBootstrap()
                .group(loops.group())
                .channel(loops.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_RCVBUF, SOCKET_RECEIVE_BYTES)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.ALLOCATOR, new Allocator())
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(READS_PER_ITERATION))
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connections.add(channel);
                        channel.pipeline().addLast(protocol.apply(channel));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen for HTTP on " + address + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        server = bound.channel();
    }

    int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    /** Closes the port and its connections, after a brief wait for responses that are being written. Blocks. */
    void stop() {
        server.close().awaitUninterruptibly(CLOSE_MILLIS);
        connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(new Stopping()));
        connections.newCloseFuture().awaitUninterruptibly(RESPONSE_GRACE_MILLIS);
        connections.forEach(ClientConnections::abort);
        connections.close().awaitUninterruptibly(CLOSE_MILLIS);
    }

    /** Uses direct memory, which is scarce and shared with the peer connections, only where a socket needs it. */
    private static final class Allocator extends AbstractByteBufAllocator {
        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return Unpooled.buffer(initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return ByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return true;
        }
    }
}
