package io.kvcluster.node.rpc.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.node.link.RemoteCluster.Reply;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A channel to one address of another cluster. It is replaced instead of repaired, because gRPC's backoff grows to two
 * minutes and its keepalive needs 20 seconds to detect a dead connection. Confined to its event loop.
 */
final class RemoteChannel {
    /** Limits the rate of connection attempts during an outage. */
    static final long MIN_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A working connection is replaced too, so that changes in DNS or in a load balancer take effect. */
    static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final int KEEPALIVE_SECONDS = 10;

    /** Spreads the connections of this cluster's nodes over all addresses of a name. */
    private static final Map<String, ?> RANDOM_ADDRESS =
            Map.of("loadBalancingConfig", List.of(Map.of("pick_first", Map.of("shuffleAddressList", true))));

    private final String address;
    private final RemoteSecurity.Usable security;

    private final Clock clock;
    private final ManagedChannel channel;
    private final long openedNanos;
    private int calls;
    private long responses;
    private boolean failing;
    private boolean retired;

    /**
     * Connects with the first call. gRPC resolves the host name on a thread of its own.
     *
     * @throws IllegalArgumentException if the address is malformed
     */
    RemoteChannel(String address, RemoteSecurity.Usable security, EventLoops eventLoops, EventLoop loop, Clock clock) {
        this.address = address;
        this.security = security;

        this.clock = clock;
        this.openedNanos = clock.nanos();
        // Without a scheme, gRPC would take a host named "unix" or "dns" for one.
        this.channel = security.configure(NettyChannelBuilder.forTarget(
                        "dns:///" + address.replace("[", "%5B").replace("]", "%5D")))
                .eventLoopGroup(loop)
                .channelType(eventLoops.clientChannel(), InetSocketAddress.class)
                .executor(loop)
                .proxyDetector(_ -> null)
                .disableRetry()
                .disableServiceConfigLookUp()
                .defaultServiceConfig(RANDOM_ADDRESS)
                // Also makes the kernel close a dead connection whose send buffer is full.
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .build();
    }

    /** Whether the next call to the address should use this channel. */
    boolean serves(String target, RemoteSecurity.Usable current) {
        return address.equals(target)
                && security.credentials().equals(current.credentials())
                && clock.nanos() - openedNanos < (failing ? MIN_AGE_NANOS : MAX_AGE_NANOS);
    }

    <Q, A> void call(MethodDescriptor<Q, A> method, Q request, long timeoutNanos, Consumer<Reply<A>> done) {
        ClientCall<Q, A> call =
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS));
        calls++;
        call.start(new Response<>(timeoutNanos, done), security.newHeaders());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
    }

    /** Closes the channel after its last call. A large import on a slow connection may still succeed. */
    void retire() {
        retired = true;
        if (calls == 0) {
            close();
        }
    }

    /** Closes the channel and fails its calls. */
    void close() {
        channel.shutdownNow();
    }

    boolean isClosed() {
        return channel.isShutdown();
    }

    private final class Response<A> extends ClientCall.Listener<A> {
        private final long responsesBefore = responses;
        private final long timeoutNanos;
        private final Consumer<Reply<A>> done;
        private @Nullable A message;

        Response(long timeoutNanos, Consumer<Reply<A>> done) {
            this.timeoutNanos = timeoutNanos;
            this.done = done;
        }

        @Override
        public void onMessage(A received) {
            message = received;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            calls--;
            if (retired) {
                retire();
            }
            if (status.isOk() && message != null) {
                responses++;
                failing = false;
                done.accept(new Reply.Received<>(message));
            } else {
                // If another call succeeded meanwhile, the connection works and only this call was slow.
                failing |= responses == responsesBefore;
                done.accept(new Reply.Failed<>(
                        RemoteFailures.describe(address, security.credentials(), status, trailers, timeoutNanos)));
            }
        }
    }
}
