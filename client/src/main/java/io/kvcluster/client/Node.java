package io.kvcluster.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.TxnRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A server address, its connections and its health. Thread-safe.
 *
 * <p>A node becomes suspect after a failure attributed to it, if it loses its connection, or if it stays silent while
 * requests are pending. It is trusted again after a successful probe. A paused process therefore stalls the client once
 * instead of once per request.
 *
 * <p>A recovered node goes through slow start: it gets one request at a time, and each response raises the limit by
 * one. A process that has just started is slow and would otherwise delay all requests.
 *
 * <p>A node is not serving while it warms up or drains. It then gets only the requests that no other node can take.
 */
final class Node {
    static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int SLOW_START_RESPONSES = 64;
    private static final long UNREACHABLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long MIN_RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long REDIAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long EAGER_RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final Address address;
    private final List<NodeChannel> channels;
    private final LongSupplier nanoTime;
    private final CredentialChanges credentials;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger inFlight = new AtomicInteger();
    /** Key requests served since the node recovered. Slow start ends at {@link #SLOW_START_RESPONSES}. */
    private final AtomicInteger responsesSinceRecovery = new AtomicInteger(SLOW_START_RESPONSES);

    private final AtomicBoolean probing = new AtomicBoolean();
    private volatile long lastActivityNanos;
    private volatile long unreachableFrom;
    private volatile boolean suspect;
    private volatile boolean serving = true;
    private volatile boolean everConnected;
    private volatile long reconnectAtNanos;
    private volatile long redialAtNanos;
    private volatile long reconnectDelayNanos = MIN_RECONNECT_NANOS;

    Node(Address address, List<Connection> connections, CredentialChanges credentials, LongSupplier nanoTime) {
        this.credentials = credentials;
        this.address = address;
        this.channels = connections.stream()
                .map(connection -> new NodeChannel(connection, nanoTime))
                .toList();
        this.nanoTime = nanoTime;
        this.lastActivityNanos = nanoTime.getAsLong();
        this.reconnectAtNanos = lastActivityNanos;
        this.unreachableFrom = lastActivityNanos;
        this.redialAtNanos = lastActivityNanos;
    }

    Address address() {
        return address;
    }

    private NodeChannel nextChannel() {
        return channels.size() == 1
                ? channels.getFirst()
                : channels.get(Math.floorMod(next.getAndIncrement(), channels.size()));
    }

    /** Sends a request of the client itself, such as a probe, which belongs in no trace. */
    <Q, R> void sendUntraced(
            MethodDescriptor<Q, R> method, Q request, long timeoutNanos, Consumer<UnaryCall.CallResult<R>> callback) {
        send(method, request, timeoutNanos, CallerTrace.UNSAMPLED, callback);
    }

    /**
     * Sends one request, over the session if possible and as a unary call otherwise.
     *
     * @param traceparent the caller's span; empty for none
     * @param callback called exactly once, on a thread of the client or on the calling thread
     */
    <Q, R> void send(
            MethodDescriptor<Q, R> method,
            Q request,
            long timeoutNanos,
            String traceparent,
            Consumer<UnaryCall.CallResult<R>> callback) {
        long generation = credentialGeneration();
        Consumer<UnaryCall.CallResult<R>> checked = result -> deliver(result, generation, callback);
        NodeChannel lane = nextChannel();
        Session session = lane.session(this);
        int uploadBytes = switch (request) {
            case PutRequest put -> put.getSerializedSize();
            case TxnRequest txn -> txn.getSerializedSize();
            default -> 0;
        };
        if (uploadBytes > Session.MAX_REQUEST_BYTES) {
            upload(
                    lane.uploads(),
                    uploadBytes,
                    timeoutNanos,
                    checked,
                    (leftNanos, done) ->
                            UnaryCall.send(this, lane.channel(), method, request, leftNanos, traceparent, done));
        } else if (session == null || !session.offer(request, timeoutNanos, traceparent, checked)) {
            UnaryCall.send(this, lane.channel(), method, request, timeoutNanos, traceparent, checked);
        }
    }

    /** Waits for at most half of the timeout, because a put that is sent later would probably have an unknown outcome. */
    private <R> void upload(
            UploadWindow window,
            int bytes,
            long timeoutNanos,
            Consumer<UnaryCall.CallResult<R>> callback,
            BiConsumer<Long, Consumer<UnaryCall.CallResult<R>>> send) {
        long deadlineNanos = nanoTime.getAsLong() + timeoutNanos;
        var unused = window.enter(bytes, timeoutNanos / 2).thenAccept(admitted -> {
            if (admitted) {
                send.accept(deadlineNanos - nanoTime.getAsLong(), result -> {
                    window.leave(bytes);
                    callback.accept(result);
                });
            } else {
                callback.accept(new UnaryCall.CallResult.Failed<>(backlogFailure(), this));
            }
        });
    }

    /** The failure of a request that was never sent, because it waited behind earlier ones. */
    CallFailure backlogFailure() {
        String message =
                this + " has not finished this client's earlier requests; send fewer at once, or raise the timeout";
        return new CallFailure(Reason.OVERLOADED.name(), message, true, true, false);
    }

    /** Returns the generation of credentials that is certain to be in effect on all channels. */
    long credentialGeneration() {
        long latest = credentials.generation(); // Read first, because it increases after the renewal has begun.
        for (NodeChannel lane : channels) {
            if (lane.isRenewing()) {
                return latest - 1;
            }
        }
        return latest;
    }

    /** Makes a rejection retryable if the credentials have changed since the request was sent. */
    private <R> void deliver(
            UnaryCall.CallResult<R> result, long generation, Consumer<UnaryCall.CallResult<R>> callback) {
        if (result instanceof UnaryCall.CallResult.Failed<R>(CallFailure failure, Node node)
                && failure.concernsCredentials()) {
            var unused = credentials
                    .changedSince(generation)
                    .thenAccept(changed -> callback.accept(
                            changed ? new UnaryCall.CallResult.Failed<>(failure.withRetryable(true), node) : result));
        } else {
            callback.accept(result);
        }
    }

    /** Applies new credentials without interrupting requests. */
    void renew(boolean newCertificate) {
        channels.forEach(lane -> lane.renew(newCertificate));
    }

    void renewSessions() {
        channels.forEach(NodeChannel::renewSession);
    }

    /** Creates a long-lived call. It does not count as a pending request, because it may be silent for seconds. */
    <Q, R> ClientCall<Q, R> newStream(MethodDescriptor<Q, R> method, CallOptions options) {
        return nextChannel().channel().newCall(method, options);
    }

    /** Returns whether the node is {@linkplain #isResponsive responsive} and wants clients. */
    boolean isHealthy() {
        return serving && isResponsive();
    }

    /** Returns whether the node is connected, trusted, not silent and below its slow-start limit. */
    boolean isResponsive() {
        return isReady() && !suspect && !isSilent() && isBelowSlowStartLimit();
    }

    /**
     * Returns whether the node can be used as a leader. Suspicion and slow start are ignored, because no other node can
     * take the request.
     */
    boolean isUsableAsLeader() {
        return isReady() && !isSilent();
    }

    private boolean isBelowSlowStartLimit() {
        int proven = responsesSinceRecovery.get();
        return proven >= SLOW_START_RESPONSES || inFlight.get() <= proven;
    }

    /** Returns whether the first channel is connected. */
    boolean isReady() {
        boolean ready = channels.getFirst().channel().getState(false) == ConnectivityState.READY;
        if (ready && !everConnected) {
            everConnected = true;
        }
        return ready;
    }

    boolean wasConnected() {
        return everConnected;
    }

    /** Returns whether the node was never connected, or has been disconnected for longer than a failover takes. */
    boolean isUnreachable() {
        return !isReady() && nanoTime.getAsLong() - unreachableFrom >= 0;
    }

    /** Marks the node as suspect. Other nodes are preferred until a probe succeeds. */
    void markSuspect() {
        suspect = true;
    }

    boolean isSuspect() {
        return suspect;
    }

    /** Records whether the node wants clients. If it does not, it is probed until it does. */
    void setServing(boolean nowServing) {
        serving = nowServing;
    }

    /** Must be called before each request is sent. */
    void onRequestStarted() {
        if (inFlight.getAndIncrement() == 0) {
            lastActivityNanos = nanoTime.getAsLong();
        }
    }

    /**
     * Must be called when a request completes.
     *
     * @param responded whether the node responded
     */
    void onRequestFinished(boolean responded) {
        inFlight.getAndDecrement();
        if (responded) {
            lastActivityNanos = nanoTime.getAsLong();
        }
    }

    /**
     * Advances slow start after a response to a key request, including a rejection. Discovery responses do not count,
     * because they say little about the node's speed.
     */
    void recordServed() {
        if (responsesSinceRecovery.get() < SLOW_START_RESPONSES) {
            responsesSinceRecovery.incrementAndGet();
        }
    }

    /** Returns whether a probe is due. If so, the caller must send one and then call {@link #onProbeResult}. */
    boolean beginProbe() {
        suspect |= isSilent();
        return (suspect || !serving) && isReady() && probing.compareAndSet(false, true);
    }

    void onProbeResult(boolean good) {
        if (good && suspect) {
            responsesSinceRecovery.set(0);
            suspect = false;
        }
        probing.set(false);
    }

    private boolean isSilent() {
        return inFlight.get() > 0 && nanoTime.getAsLong() - lastActivityNanos > SILENCE_NANOS;
    }

    /** Connects idle channels and resets the backoff of failed ones, at intervals that grow from 1 s to 15 s. */
    void reconnect() {
        if (!isReady() && everConnected) {
            markSuspect(); // The next connection may lead to a process that has just started.
        }
        long now = nanoTime.getAsLong();
        boolean due = now - reconnectAtNanos >= 0;
        for (NodeChannel lane : channels) {
            ManagedChannel channel = lane.channel();
            if (channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE && due) {
                channel.resetConnectBackoff();
            }
        }
        if (isReady()) {
            unreachableFrom = now + UNREACHABLE_NANOS;
            resetReconnectDelay();
        } else if (due) {
            reconnectAtNanos = now + reconnectDelayNanos;
            reconnectDelayNanos = Math.min(2 * reconnectDelayNanos, MAX_RECONNECT_NANOS);
        }
    }

    /** Makes the next {@link #reconnect} try at once, if the connection was lost within the last 10 s. */
    void reconnectEagerly() {
        if (everConnected && nanoTime.getAsLong() - unreachableFrom < EAGER_RECONNECT_NANOS) {
            resetReconnectDelay();
        }
    }

    /** Opens new connections, at most every 2 s. Calls in flight finish on the previous ones. */
    void redial() {
        long now = nanoTime.getAsLong();
        if (now - redialAtNanos >= 0) {
            redialAtNanos = now + REDIAL_NANOS;
            channels.forEach(lane -> lane.renew(true));
        }
    }

    /** Resets the reconnect interval, because the node is probably available again. */
    void resetReconnectDelay() {
        reconnectDelayNanos = MIN_RECONNECT_NANOS;
        reconnectAtNanos = nanoTime.getAsLong();
    }

    /** Shuts down gracefully: operations in flight may finish. */
    void shutdown() {
        channels.forEach(NodeChannel::shutdown);
    }

    void close() {
        channels.forEach(lane -> lane.channel().shutdownNow());
    }

    /** Waits after {@link #close} for the channels to terminate, up to the given time for each. */
    void awaitClosed(long nanos) throws InterruptedException {
        for (NodeChannel lane : channels) {
            boolean unused = lane.channel().awaitTermination(nanos, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
