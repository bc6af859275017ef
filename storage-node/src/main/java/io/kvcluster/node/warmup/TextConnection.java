package io.kvcluster.node.warmup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.security.TlsNames;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A blocking connection for HTTP/1.1 and the Redis protocol. It buffers at most the responses to the requests sent. */
final class TextConnection implements AutoCloseable {
    private static final byte[] CLOSED = new byte[0];

    private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
    private final Channel channel;
    private byte[] chunk = CLOSED;
    private int position;

    TextConnection(EventLoops loops, InetSocketAddress address, Optional<SslContext> tls)
            throws IOException, InterruptedException {
        ChannelFuture connected = new Bootstrap()
                .group(loops.group())
                .channel(loops.clientChannel())
                .disableResolver()
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        tls.ifPresent(context -> opened.pipeline()
                                .addLast(context.newHandler(opened.alloc(), TlsNames.NODE, address.getPort())));
                        opened.pipeline().addLast(new Receiver());
                    }
                })
                .connect(address)
                .await();
        if (!connected.isSuccess()) {
            throw new IOException("failed to connect to " + address, connected.cause());
        }
        channel = connected.channel();
    }

    void send(String text) {
        send(text.getBytes(ISO_8859_1));
    }

    void send(byte[] bytes) {
        var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
    }

    /** Returns the next line without its CRLF. */
    String readLine() throws IOException, InterruptedException {
        StringBuilder line = new StringBuilder();
        while (true) {
            fill();
            byte next = chunk[position++];
            if (next == '\n') {
                return line.substring(0, line.length() - 1);
            }
            line.append((char) next);
        }
    }

    void skip(int bytes) throws IOException, InterruptedException {
        for (int left = bytes; left > 0; ) {
            fill();
            int skipped = Math.min(left, chunk.length - position);
            position += skipped;
            left -= skipped;
        }
    }

    private void fill() throws IOException, InterruptedException {
        if (position == chunk.length) {
            byte[] next = received.poll(Client.TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (next == null || next.length == 0) {
                throw new IOException("no response from " + channel.remoteAddress());
            }
            chunk = next;
            position = 0;
        }
    }

    @Override
    public void close() {
        var _ = channel.close();
    }

    private final class Receiver extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            if (bytes.isReadable()) {
                received.add(ByteBufUtil.getBytes(bytes));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            received.add(CLOSED);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
