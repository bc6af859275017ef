package io.kvcluster.node.rpc.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ReflectiveChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.kvcluster.node.rpc.ResponseMemory;
import java.net.SocketAddress;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tracks client gRPC connections and their share of the {@link ResponseMemory}. gRPC buffers responses for a stalled
 * client in direct memory, and closing the connection is the only way to free them.
 */
final class GrpcConnections extends ServerTransportFilter {
    private static final Attributes.Key<ResponseMemory.Client> CLIENT = Attributes.Key.create("response-memory");

    private record Accepted(
            Channel channel, SocketAddress address, ResponseMemory.Client client, AtomicBoolean watching) {}

    private final ResponseMemory memory;
    private final ResponseMemory.Client fallbackClient;
    private final Queue<Accepted> connections = new ConcurrentLinkedQueue<>();

    GrpcConnections(ResponseMemory memory) {
        this.memory = memory;
        this.fallbackClient = memory.registerClient(() -> {});
    }

    /** Creates a server channel that registers each accepted connection. */
    ServerChannel newServerChannel(Class<? extends ServerChannel> type) {
        ServerChannel channel = new ReflectiveChannelFactory<ServerChannel>(type).newChannel();
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                if (accepted instanceof Channel connection) {
                    register(connection);
                }
                context.fireChannelRead(accepted);
            }
        });
        return channel;
    }

    private void register(Channel connection) {
        SocketAddress address = connection.remoteAddress();
        if (address == null) {
            return; // already disconnected
        }
        Accepted accepted = new Accepted(
                connection, address, memory.registerClient(() -> forceClose(connection)), new AtomicBoolean());
        connections.add(accepted);
        connection.closeFuture().addListener(_ -> {
            connections.remove(accepted);
            accepted.client().unregister();
        });
    }

    /** Records that a connection has opened a watch. */
    void markWatching(ResponseMemory.Client client) {
        for (Accepted accepted : connections) {
            if (accepted.client().equals(client)) {
                accepted.watching().set(true);
            }
        }
    }

    /** Closes every connection that has ever opened a watch. */
    void closeWatching() {
        for (Accepted accepted : connections) {
            if (accepted.watching().get()) {
                forceClose(accepted.channel());
            }
        }
    }

    /** Closes the connection immediately, bypassing the gRPC handler, which would wait for open calls. */
    private static void forceClose(Channel connection) {
        ChannelHandlerContext nearest = connection.pipeline().firstContext();
        if (nearest == null) {
            connection.close();
        } else {
            nearest.close();
        }
    }

    /** Called once per connection. Every call on the connection carries the returned attributes. */
    @Override
    public Attributes transportReady(Attributes attributes) {
        SocketAddress address = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return connections.stream()
                .filter(accepted -> accepted.address().equals(address))
                .findFirst()
                .map(accepted ->
                        attributes.toBuilder().set(CLIENT, accepted.client()).build())
                .orElse(attributes);
    }

    /** Returns the memory account of the connection that a call belongs to. */
    ResponseMemory.Client client(Attributes callAttributes) {
        ResponseMemory.Client client = callAttributes.get(CLIENT);
        return client == null ? fallbackClient : client;
    }
}
