package io.kvcluster.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A server address, its connections and its health. Thread-safe.
 *
 * <p>A node becomes suspect after a failure attributed to it, or if it stays silent while requests are pending. It is
 * trusted again after a successful probe. A paused process therefore stalls the client once instead of once per
 * request.
 *
 * <p>A recovered node goes through slow start: it gets one request at a time, and each response raises the limit by
 * one. A process that has just started is slow and would otherwise delay all requests.
 */
final class Node {
    private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int PROVEN = 64;
    private static final long UNREACHABLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_NUDGE_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long MIN_NUDGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Address address;
    private final List<Lane> lanes;
    private final LongSupplier nanoTime;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();
    /** Key requests served since the node recovered. Slow start ends at {@link #PROVEN}. */
    private final AtomicInteger served = new AtomicInteger(PROVEN);

    private final AtomicBoolean probing = new AtomicBoolean();
    private volatile long lastSign;
    private volatile long unreachableFrom;
    private volatile boolean suspect;
    private volatile long nudgeAt;
    private volatile long nudgeDelay = MIN_NUDGE_NANOS;

    Node(Address address, List<Connection> connections, LongSupplier nanoTime) {
        this.address = address;
        this.lanes = connections.stream()
                .map(connection -> new Lane(connection, nanoTime))
                .toList();
        this.nanoTime = nanoTime;
        this.lastSign = nanoTime.getAsLong();
        this.nudgeAt = lastSign;
        this.unreachableFrom = lastSign;
    }

    Address address() {
        return address;
    }

    private Lane lane() {
        return lanes.size() == 1 ? lanes.getFirst() : lanes.get(Math.floorMod(next.getAndIncrement(), lanes.size()));
    }

    /**
     * Sends one request, over the session if possible and as a unary call otherwise.
     *
     * @param then called exactly once, on a network thread or on the calling thread
     */
    <Q, R> void send(MethodDescriptor<Q, R> method, Q request, long timeoutNanos, Consumer<UnaryCall.Answer<R>> then) {
        send(method, request, timeoutNanos, "", then);
    }

    /** @param traceparent the caller's span; empty for none */
    <Q, R> void send(
            MethodDescriptor<Q, R> method,
            Q request,
            long timeoutNanos,
            String traceparent,
            Consumer<UnaryCall.Answer<R>> then) {
        Lane lane = lane();
        Session session = lane.session(this);
        if (session == null || !session.offer(request, timeoutNanos, traceparent, then)) {
            UnaryCall.send(this, lane.channel(), method, request, timeoutNanos, traceparent, then);
        }
    }

    /** Returns whether the node is connected, trusted, responsive and below its slow-start limit. */
    boolean isGood() {
        return isReady() && !suspect && !isSilent() && hasRoom();
    }

    /**
     * Returns whether the node can be used as a leader. Suspicion and slow start are ignored, because no other node can
     * take the request.
     */
    boolean canLead() {
        return isReady() && !isSilent();
    }

    private boolean hasRoom() {
        int proven = served.get();
        return proven >= PROVEN || waiting.get() <= proven;
    }

    /** Returns whether the first channel is connected. */
    boolean isReady() {
        return lanes.getFirst().channel().getState(false) == ConnectivityState.READY;
    }

    /** Returns whether the node was never connected, or has been disconnected for longer than a failover takes. */
    boolean isUnreachable() {
        return !isReady() && nanoTime.getAsLong() - unreachableFrom >= 0;
    }

    /** Marks the node as suspect. Other nodes are preferred until a probe succeeds. */
    void distrust() {
        suspect = true;
    }

    /** Must be called before each request is sent. */
    void asked() {
        if (waiting.getAndIncrement() == 0) {
            lastSign = nanoTime.getAsLong();
        }
    }

    /**
     * Must be called when a request completes.
     *
     * @param byNode whether the node responded
     */
    void ended(boolean byNode) {
        waiting.getAndDecrement();
        if (byNode) {
            lastSign = nanoTime.getAsLong();
        }
    }

    /**
     * Advances slow start after a response to a key request, including a rejection. Discovery responses do not count,
     * because they say little about the node's speed.
     */
    void served() {
        if (served.get() < PROVEN) {
            served.incrementAndGet();
        }
    }

    /** Returns whether a probe is due. If so, the caller must send one and then call {@link #probed}. */
    boolean beginProbe() {
        suspect |= isSilent();
        return suspect && isReady() && probing.compareAndSet(false, true);
    }

    void probed(boolean good) {
        if (good && suspect) {
            served.set(0);
            suspect = false;
        }
        probing.set(false);
    }

    private boolean isSilent() {
        return waiting.get() > 0 && nanoTime.getAsLong() - lastSign > SILENCE_NANOS;
    }

    /** Connects idle channels and resets the backoff of failed ones, at intervals that grow from 1 s to 15 s. */
    void nudge() {
        long now = nanoTime.getAsLong();
        boolean due = now - nudgeAt >= 0;
        for (Lane lane : lanes) {
            ManagedChannel channel = lane.channel();
            if (channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE && due) {
                channel.resetConnectBackoff();
            }
        }
        if (isReady()) {
            unreachableFrom = now + UNREACHABLE_NANOS;
            nudgeSoon();
        } else if (due) {
            nudgeAt = now + nudgeDelay;
            nudgeDelay = Math.min(2 * nudgeDelay, MAX_NUDGE_NANOS);
        }
    }

    /** Resets the reconnect interval, because the node is probably available again. */
    void nudgeSoon() {
        nudgeDelay = MIN_NUDGE_NANOS;
        nudgeAt = nanoTime.getAsLong();
    }

    /** Shuts down gracefully: operations in flight may finish. */
    void retire() {
        lanes.forEach(Lane::retire);
    }

    void close() {
        lanes.forEach(lane -> lane.channel().shutdownNow());
    }

    /** Waits after {@link #close} for the channels to terminate, up to the given time for each. */
    void awaitClosed(long nanos) throws InterruptedException {
        for (Lane lane : lanes) {
            boolean _ = lane.channel().awaitTermination(nanos, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
