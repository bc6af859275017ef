package io.kvcluster.node.rpc.grpc;

import com.google.common.net.HostAndPort;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.proto.kv.NodeView;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Channels to the client ports of ring members. They are opened on demand, and disconnect when idle. Not thread-safe. */
final class MemberChannels {
    private static final int IDLE_SECONDS = 30;
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private final EventLoops eventLoops;
    private final IntSupplier port;
    private final Map<String, ManagedChannel> byHost = new HashMap<>();

    /** @param port the client port, which is the same on all members */
    MemberChannels(EventLoops eventLoops, IntSupplier port) {
        this.eventLoops = eventLoops;
        this.port = port;
    }

    /**
     * Returns the channel to a member. Opening one also closes the channels to addresses that are no longer in {@code
     * members}.
     */
    ManagedChannel channelTo(NodeView member, List<NodeView> members) {
        if (!byHost.containsKey(member.getAddress())) {
            Set<String> unused = new HashSet<>(byHost.keySet());
            members.forEach(each -> unused.remove(each.getAddress()));
            unused.stream().map(byHost::remove).forEach(ManagedChannel::shutdown);
        }
        ManagedChannel channel = byHost.computeIfAbsent(member.getAddress(), this::open);
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff(); // the caller knows that the member is up
        }
        return channel;
    }

    private ManagedChannel open(String address) {
        return NettyChannelBuilder.forAddress(HostAndPort.fromString(address).getHost(), port.getAsInt())
                .eventLoopGroup(eventLoops.group())
                .channelType(eventLoops.clientChannel(), InetSocketAddress.class)
                .directExecutor()
                .usePlaintext()
                .proxyDetector(_ -> null)
                .disableRetry()
                .maxInboundMessageSize(RpcLimits.MESSAGE_BYTES)
                .maxInboundMetadataSize(RpcLimits.HEADER_BYTES)
                .idleTimeout(IDLE_SECONDS, TimeUnit.SECONDS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .build();
    }

    void close() {
        byHost.values().forEach(ManagedChannel::shutdownNow);
        byHost.clear();
    }
}
