package io.kvcluster.node.peer;

import com.google.common.net.HostAndPort;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.StreamMarshaller;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.node.security.TlsDetection;
import io.kvcluster.proto.link.Link;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerServiceGrpc;
import io.kvcluster.security.TlsNames;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Implements links as bidirectional gRPC streams without a deadline, with one connection per dialled link. Listener
 * callbacks and frame serialization run directly on the link's event loop. Other services that share the peer port also
 * run on the event loops and must not block.
 *
 * <p>The security volume decides whether links are dialled with TLS, and which callers the port accepts; see {@link PeerTls}.
 */
public final class GrpcTransport implements Transport<PeerFrame>, AutoCloseable {
    private static final MethodDescriptor<PeerFrame, PeerFrame> CONNECT =
            StreamMarshaller.of(PeerServiceGrpc.getConnectMethod(), new FrameParser());

    private static final int MAX_MESSAGE_BYTES = Limits.PEER_MESSAGE_BYTES + 64 * 1024;
    /** Bounds the data that a small message cannot overtake, because it has already left the outbox. */
    private static final int FLOW_CONTROL_WINDOW_BYTES = 2 * 1024 * 1024;
    /** A link accepts frames while the transport buffers fewer bytes than this. */
    static final int READY_THRESHOLD_BYTES = 512 * 1024;

    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final int KEEPALIVE_SECONDS = 20;

    /** gRPC logs a stack trace for every name that does not resolve and every refused connection. {@link PeerLinks} logs the reason once. */
    private static final Logger CHANNEL_LOG = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

    static {
        CHANNEL_LOG.setLevel(Level.SEVERE);
    }

    private final Config config;
    private final EventLoops eventLoops;
    private final PeerPortStreams streams;
    private volatile @Nullable Acceptor<PeerFrame> acceptor;
    private @Nullable Server server;

    /**
     * Listen and dial settings.
     *
     * @param bindAddress listen address; also the source address of outgoing connections, unless it is a wildcard
     * @param port listen port, or 0 for any free port
     * @param peerPort default port for peer addresses without one
     */
    public record Config(String bindAddress, int port, int peerPort) {}

    /** @param eventLoops run all links; the caller closes them */
    public GrpcTransport(Config config, EventLoops eventLoops, NodeSecurity security, Clock clock) {
        this.config = config;
        this.eventLoops = eventLoops;
        this.streams = new PeerPortStreams(clock);
        security.listen(streams::adopt);
    }

    /**
     * Returns the number of plaintext connections to and from other nodes. Thread-safe, and up to date with the volume
     * that {@link NodeSecurity#current} returned before the call.
     */
    public int plaintextConnections() {
        return streams.plaintextLinks();
    }

    /**
     * Returns the number of TLS connections to and from other nodes that use this node's previous certificate, or a remote
     * certificate that is no longer trusted. Thread-safe and up to date like {@link #plaintextConnections}.
     */
    public int outdatedConnections() {
        return streams.outdatedLinks();
    }

    @Override
    public void accept(Acceptor<PeerFrame> incoming) {
        acceptor = incoming;
    }

    /**
     * Starts the server. Until {@link #accept} is called, peer links are rejected, but the other services are
     * available.
     *
     * @param otherServices services that share the port; they must not block
     * @throws IOException if the address cannot be bound
     */
    public void start(List<BindableService> otherServices, PeerPortListener listener) throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(config.bindAddress(), config.port()),
                        TlsDetection.credentials(() -> streams.tls().map(PeerTls::server)))
                .intercept(new PeerPortGuard(streams, eventLoops, listener))
                .channelType(eventLoops.serverChannel())
                .bossEventLoopGroup(eventLoops.group())
                .workerEventLoopGroup(eventLoops.group())
                .directExecutor()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(KEEPALIVE_SECONDS / 2, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addService(ServerServiceDefinition.builder(ServiceDescriptor.newBuilder(PeerServiceGrpc.SERVICE_NAME)
                                .addMethod(CONNECT)
                                .build())
                        .addMethod(CONNECT, this::accepted)
                        .build());
        otherServices.forEach(builder::addService);
        server = builder.build().start();
    }

    /** Returns the bound port. */
    public int port() {
        Server running = server;
        if (running == null) {
            throw new IllegalStateException("the peer transport has not been started");
        }
        return running.getPort();
    }

    private ServerCall.Listener<PeerFrame> accepted(ServerCall<PeerFrame, PeerFrame> call, Metadata headers) {
        Acceptor<PeerFrame> owner = acceptor;
        if (owner == null) {
            call.close(Status.UNAVAILABLE.withDescription("the node is still recovering"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        call.setOnReadyThreshold(READY_THRESHOLD_BYTES);
        call.sendHeaders(new Metadata());
        AcceptedLink link = new AcceptedLink(call, PeerPortGuard.STREAM.get(), eventLoops.current());
        return link.open(owner.accepted(link));
    }

    @Override
    public Link<PeerFrame> connect(String address, boolean bulk, Listener<PeerFrame> listener) {
        EventLoop eventLoop = eventLoops.group().next();
        try {
            DialledLink link = dial(address, eventLoop, listener);
            link.start();
            return link;
        } catch (IllegalArgumentException malformed) {
            return new UnreachableLink(eventLoop, address, String.valueOf(malformed.getMessage()), listener);
        }
    }

    /** @throws IllegalArgumentException if the address is malformed */
    private DialledLink dial(String address, EventLoop eventLoop, Listener<PeerFrame> listener) {
        HostAndPort target = HostAndPort.fromString(address).withDefaultPort(config.peerPort());
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(target.getHost(), target.getPort())
                .eventLoopGroup(eventLoop)
                .channelType(eventLoops.clientChannel(), InetSocketAddress.class)
                .directExecutor()
                .proxyDetector(anywhere -> null)
                .disableRetry()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS);
        InetSocketAddress source = new InetSocketAddress(config.bindAddress(), 0);
        if (!source.isUnresolved() && !source.getAddress().isAnyLocalAddress()) {
            builder.localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                @Override
                public java.net.SocketAddress createSocketAddress(
                        java.net.SocketAddress remote, io.grpc.Attributes attributes) {
                    return source;
                }
            });
        }
        Optional<PeerTls> tls = streams.tls();
        tls.filter(PeerTls::dialsWithTls)
                .ifPresentOrElse(
                        rules -> builder.sslContext(rules.client()).overrideAuthority(TlsNames.NODE),
                        builder::usePlaintext);
        ManagedChannel channel = builder.build();
        Optional<PeerPortStreams.Entry> stream = streams.addDialled(tls);
        if (stream.isEmpty()) {
            channel.shutdownNow();
            return dial(address, eventLoop, listener);
        }
        ClientCall<PeerFrame, PeerFrame> call =
                channel.newCall(CONNECT, CallOptions.DEFAULT.withOnReadyThreshold(READY_THRESHOLD_BYTES));
        return new DialledLink(channel, call, stream.get(), eventLoop, address, listener);
    }

    /**
     * Stops the server and its accepted links, waiting up to one second. Dialled links must be closed by their owner.
     */
    @Override
    public void close() {
        Server running = server;
        if (running != null) {
            running.shutdownNow();
            try {
                running.awaitTermination(1, TimeUnit.SECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
