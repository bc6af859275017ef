package io.kvcluster.node.rpc.grpc;

import com.google.common.collect.Sets;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.ClientConnections;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import java.net.SocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Gives each accepted socket a {@link GrpcConnection}, and each call its gate. It must be the first interceptor. */
final class GrpcConnections extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<GrpcConnection> CONNECTION = Attributes.Key.create("connection");

    /** The heap of an idle connection with TLS. */
    private static final int CONNECTION_BYTES = 24 * 1024;

    /** How long a stopping node uses a new connection. A client that reaches it again must not reconnect in a tight loop. */
    private static final long DRAINING_CONNECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Accepted(
            Channel channel, SocketAddress remote, SocketAddress local, ClientConnections.Connection tracked) {}

    private final RpcLimits limits;
    private final AdmissionControl admission;
    private final ResponseMemory responses;
    private final ResponseMemory watchEvents;
    private final List<Loop> loops;
    private final Queue<Accepted> negotiating = new ConcurrentLinkedQueue<>();
    private final Set<GrpcConnection> established = Sets.newConcurrentHashSet();
    private volatile boolean draining;

    GrpcConnections(RpcLimits limits, AdmissionControl admission, EventLoops eventLoops, Clock clock) {
        this.limits = limits;
        this.admission = admission;
        this.responses = ResponseMemory.start(limits.memory().account(MemoryUse.RESPONSES), clock, eventLoops);
        this.watchEvents = ResponseMemory.start(limits.memory().account(MemoryUse.WATCH_EVENTS), clock, eventLoops);
        this.loops = eventLoops.loops(1);
    }

    /** Creates a server channel that registers each accepted connection. */
    ServerChannel newServerChannel(Class<? extends ServerChannel> type) {
        ServerChannel channel = new ReflectiveChannelFactory<ServerChannel>(type).newChannel();
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                ((Channel) accepted).pipeline().addFirst(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        register(connection);
                    }
                });
                context.fireChannelRead(accepted);
            }
        });
        return channel;
    }

    private void register(Channel channel) {
        Accepted accepted = new Accepted(
                channel,
                channel.remoteAddress(),
                channel.localAddress(),
                limits.connections().add(channel, CONNECTION_BYTES));
        // GOAWAY reaches an idle client too.
        accepted.tracked().setAwaited(false);
        negotiating.add(accepted);
        var _ = channel.closeFuture().addListener(_ -> negotiating.remove(accepted));
    }

    /** Called once per connection, on its loop. Every call on the connection carries the returned attributes. */
    @Override
    public Attributes transportReady(Attributes attributes) {
        return negotiating.stream()
                .filter(accepted -> accepted.channel().eventLoop().inEventLoop()
                        && Objects.equals(accepted.remote(), attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                        && Objects.equals(accepted.local(), attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)))
                .findFirst()
                .map(accepted -> attributes.toBuilder()
                        .set(CONNECTION, establish(accepted))
                        .build())
                .orElse(attributes);
    }

    private GrpcConnection establish(Accepted accepted) {
        negotiating.remove(accepted);
        Channel channel = accepted.channel();
        Loop loop = loops.stream().filter(Loop::isCurrent).findFirst().orElseThrow();
        ResponseMemory.Client client =
                responses.registerClient(() -> loop.post(() -> ClientConnections.abort(channel)));
        GrpcConnection connection = GrpcConnection.install(
                channel, accepted.tracked(), client, new MessageGate.Services(limits, admission, watchEvents, loop));
        established.add(connection);
        if (draining) {
            loop.schedule(DRAINING_CONNECTION_NANOS, connection::goAway);
        }
        var _ = channel.closeFuture().addListener(_ -> {
            established.remove(connection);
            client.unregister();
        });
        return connection;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        GrpcConnection connection = call.getAttributes().get(CONNECTION);
        if (connection == null) {
            call.close(Status.UNAVAILABLE.withDescription("the connection is closed"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        MessageGate gate = connection.openingGate();
        long headerBytes = 0;
        for (byte[] part : InternalMetadata.serialize(headers)) {
            headerBytes += part.length;
        }
        gate.addOverhead(headerBytes);
        return gate.attach(call).start(headers, next);
    }

    /** Asks the clients of all present and future connections to use another connection for further calls. */
    void beginDrain() {
        draining = true;
        established.forEach(GrpcConnection::goAway);
    }

    /** Closes every connection that has ever opened a watch. */
    void closeWatching() {
        established.stream().filter(GrpcConnection::isWatching).forEach(GrpcConnection::abort);
    }

    /** Returns the number of responses and events that found no memory since startup. */
    long rejections() {
        return responses.rejections() + watchEvents.rejections();
    }
}
