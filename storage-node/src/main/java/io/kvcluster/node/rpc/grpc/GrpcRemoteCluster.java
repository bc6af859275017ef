package io.kvcluster.node.rpc.grpc;

import io.grpc.MethodDescriptor;
import io.kvcluster.node.link.RemoteCluster;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.ReplicationServiceGrpc;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Calls the ReplicationService of another cluster over one {@link RemoteChannel} at a time. Thread-safe. */
public final class GrpcRemoteCluster implements RemoteCluster {
    /** An estimate of the memory that a call needs in addition to its request. */
    private static final int CALL_BYTES = 2_048;

    private static final String CLOSED = "this node is shutting down";

    private final EventLoops eventLoops;
    private final Clock clock;
    private final long maxImportBytes;
    private final Supplier<Optional<RemoteSecurity>> security;
    private final AtomicLong importBytes = new AtomicLong();

    /** The only thread that accesses the fields below. */
    private final EventLoop loop;

    /** The current channel is last. The others still have calls in flight. */
    private final List<RemoteChannel> channels = new ArrayList<>();

    private boolean closed;

    /**
     * @param eventLoops the caller closes them, after {@link #close}
     * @param maxImportBytes an import fails at once while those in flight have reached this size
     * @param security supplies the link's credentials; each call uses the current ones
     */
    public GrpcRemoteCluster(EventLoops eventLoops, Clock clock, long maxImportBytes, NodeSecurity security) {
        this.security = security.derive(RemoteSecurity::of);
        this.eventLoops = eventLoops;
        this.clock = clock;
        this.maxImportBytes = maxImportBytes;
        this.loop = eventLoops.group().next();
    }

    @Override
    public void handshake(
            String address, HandshakeRequest request, long timeoutNanos, Consumer<Reply<ClusterDescription>> done) {
        post(address, ReplicationServiceGrpc.getHandshakeMethod(), request, timeoutNanos, done);
    }

    @Override
    public void importRecords(
            String address, ImportRequest request, long timeoutNanos, Consumer<Reply<ImportResponse>> done) {
        long bytes = (long) request.getSerializedSize() + CALL_BYTES;
        // The last request may exceed the limit, so that a record of any size can be sent.
        long before = importBytes.getAndUpdate(used -> used < maxImportBytes ? used + bytes : used);
        if (before >= maxImportBytes) {
            done.accept(new Reply.Failed<>(
                    address + " has not acknowledged " + before + " bytes, which is this node's limit"));
            return;
        }
        post(address, ReplicationServiceGrpc.getImportMethod(), request, timeoutNanos, reply -> {
            importBytes.addAndGet(-bytes);
            done.accept(reply);
        });
    }

    private <Q, A> void post(
            String address, MethodDescriptor<Q, A> method, Q request, long timeoutNanos, Consumer<Reply<A>> done) {
        try {
            loop.execute(() -> call(address, method, request, timeoutNanos, done));
        } catch (RejectedExecutionException stopped) {
            done.accept(new Reply.Failed<>(CLOSED));
        }
    }

    private <Q, A> void call(
            String address, MethodDescriptor<Q, A> method, Q request, long timeoutNanos, Consumer<Reply<A>> done) {
        if (closed) {
            done.accept(new Reply.Failed<>(CLOSED));
            return;
        }
        switch (security.get().orElse(RemoteSecurity.PLAINTEXT)) {
            case RemoteSecurity.Usable usable -> call(address, usable, method, request, timeoutNanos, done);
            case RemoteSecurity.Unusable(String cause) -> {
                channels.forEach(RemoteChannel::close);
                channels.clear();
                done.accept(new Reply.Failed<>("not connecting to " + address + ": " + cause));
            }
        }
    }

    private <Q, A> void call(
            String address,
            RemoteSecurity.Usable usable,
            MethodDescriptor<Q, A> method,
            Q request,
            long timeoutNanos,
            Consumer<Reply<A>> done) {
        RemoteChannel channel;
        try {
            channel = channelTo(address, usable);
        } catch (IllegalArgumentException malformed) {
            done.accept(new Reply.Failed<>("the address " + address + " is invalid: " + malformed.getMessage()));
            return;
        }
        channel.call(method, request, timeoutNanos, done);
    }

    private RemoteChannel channelTo(String address, RemoteSecurity.Usable usable) {
        if (channels.isEmpty() || !channels.getLast().serves(address, usable)) {
            RemoteChannel opened = new RemoteChannel(address, usable, eventLoops, loop, clock);
            channels.forEach(RemoteChannel::retire);
            channels.removeIf(RemoteChannel::isClosed);
            channels.add(opened);
        }
        return channels.getLast();
    }

    /** Fails the calls in flight and all later ones. */
    public void close() {
        loop.execute(() -> {
            closed = true;
            channels.forEach(RemoteChannel::close);
            channels.clear();
        });
    }
}
