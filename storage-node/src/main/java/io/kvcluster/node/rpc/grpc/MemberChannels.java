package io.kvcluster.node.rpc.grpc;

import com.google.common.net.HostAndPort;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.security.TlsNames;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Channels to the client ports of ring members. They are opened on demand, and disconnect when idle. Not thread-safe. */
final class MemberChannels {
    private static final int IDLE_SECONDS = 30;
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private final EventLoops eventLoops;
    private final IntSupplier port;
    private final Supplier<Optional<SslContext>> currentTls;
    private final Map<String, ManagedChannel> byHost = new HashMap<>();
    private Optional<SslContext> tls = Optional.empty();

    /** @param port the client port, which is the same on all members */
    MemberChannels(EventLoops eventLoops, IntSupplier port, NodeSecurity security) {
        // In the stage ACCEPT, some members may lack TLS.
        Supplier<Optional<Optional<SslContext>>> derived =
                security.derive(volume -> volume.settings().getPeerTls() == PeerTlsStage.ACCEPT
                        ? Optional.empty()
                        : Optional.of(GrpcTls.relay(volume)));
        this.currentTls = () -> derived.get().flatMap(context -> context);
        this.eventLoops = eventLoops;
        this.port = port;
    }

    /**
     * Returns the channel to a member. Opening one also closes the channels to addresses that are no longer in {@code
     * members}.
     */
    ManagedChannel channelTo(NodeView member, List<NodeView> members) {
        Optional<SslContext> current = currentTls.get();
        if (!current.equals(tls)) {
            tls = current;
            byHost.values().forEach(ManagedChannel::shutdown);
            byHost.clear();
        }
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
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(HostAndPort.fromString(address).getHost(), port.getAsInt());
        tls.ifPresentOrElse(
                context -> builder.sslContext(context).overrideAuthority(TlsNames.NODE), builder::usePlaintext);
        return builder.eventLoopGroup(eventLoops.group())
                .channelType(eventLoops.clientChannel(), InetSocketAddress.class)
                .directExecutor()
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
