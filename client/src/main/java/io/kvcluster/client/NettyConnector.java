package io.kvcluster.client;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Creates TCP channels that share a few event loops and have gRPC's own retries disabled. */
final class NettyConnector implements Function<Address, Connection>, AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 64 << 20; // 32 siblings of 1 MiB, plus headroom

    /**
     * The idle time before a keepalive ping. Firewalls, NATs and load balancers can drop a connection silently. Servers
     * permit a ping every 5 s, but gRPC enforces a minimum of 10 s.
     */
    private static final Duration KEEPALIVE_TIME = Duration.ofSeconds(10);

    /**
     * The connection is closed if a ping is not acknowledged within this time. Pings do not queue behind requests, so
     * even a slow server responds much sooner.
     */
    private static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(5);

    /** A load balancer may choose a member that is gone, and only a new attempt can reach another one. */
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

    private final boolean sessions;
    private final UnaryOperator<NettyChannelBuilder> security;
    private final EventLoopGroup threads;
    private final Class<? extends Channel> channelType;

    /** @param security chooses between TLS and plaintext, and adds the credentials */
    @SuppressWarnings("deprecation") // The replacements need Netty 4.2, and the application may choose an older gRPC.
    NettyConnector(int networkThreads, boolean sessions, UnaryOperator<NettyChannelBuilder> security) {
        this.security = security;
        this.sessions = sessions;
        boolean epoll = Epoll.isAvailable();
        this.channelType = epoll ? EpollSocketChannel.class : NioSocketChannel.class;
        DefaultThreadFactory factory = new DefaultThreadFactory("kv-client-network", true);
        // A conditional expression would link to the common superclass, which exists only in Netty 4.2.
        if (epoll) {
            this.threads = new EpollEventLoopGroup(networkThreads, factory);
        } else {
            this.threads = new NioEventLoopGroup(networkThreads, factory);
        }
    }

    @Override
    public Connection apply(Address address) {
        EventLoop eventLoop = threads.next();
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target(address));
        ManagedChannel channel = security.apply(builder)
                .eventLoopGroup(eventLoop)
                .channelType(channelType, InetSocketAddress.class)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .directExecutor()
                .disableRetry()
                .keepAliveTime(KEEPALIVE_TIME.toSeconds(), TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .build();
        return new Connection(channel, sessions ? eventLoop : null);
    }

    /** Builds a gRPC target URI, escaping the brackets of an IPv6 address. */
    static String target(Address address) {
        try {
            return new URI("dns", "", "/" + address, null).toASCIIString();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("address '" + address + "' is not a valid host name or IP address", e);
        }
    }

    @Override
    public void close() {
        threads.shutdownGracefully(0, 2, TimeUnit.SECONDS);
    }
}
