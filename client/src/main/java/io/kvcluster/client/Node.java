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
 * One address and the connections to it. A node becomes suspect by a failure that points at it, or by silence while requests wait,
 * and is trusted again after it has served a probe: so a paused process costs a client one short stall, not one for each request. A
 * node that is trusted again gets one request at a time at first, and room for one more with each that it serves: a process that
 * has just started is slow, and would hold up all requests. Any thread.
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
    /** Requests of keys since it was trusted again, up to {@link #PROVEN}: from then on there is no limit. */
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
     * One request, over the session if there is one that takes it.
     *
     * @param then called exactly once, on a network thread or on the caller's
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

    /** Connected and trusted, and has room. */
    boolean isGood() {
        return isReady() && !suspect && !isSilent() && hasRoom();
    }

    /** Others say that it leads: no matter what it did before, there is nobody else to ask. */
    boolean canLead() {
        return isReady() && !isSilent();
    }

    private boolean hasRoom() {
        int proven = served.get();
        return proven >= PROVEN || waiting.get() <= proven;
    }

    /** A connection stands, as far as this side knows. */
    boolean isReady() {
        return lanes.getFirst().channel().getState(false) == ConnectivityState.READY;
    }

    /** There has been no connection for longer than a failover takes, or never. */
    boolean isUnreachable() {
        return !isReady() && nanoTime.getAsLong() - unreachableFrom >= 0;
    }

    /** Others are preferred until it serves a probe. */
    void distrust() {
        suspect = true;
    }

    /** A request is about to leave. */
    void asked() {
        if (waiting.getAndIncrement() == 0) {
            lastSign = nanoTime.getAsLong();
        }
    }

    /** @param byNode the node itself said something; false when the attempt ended without a word from it */
    void ended(boolean byNode) {
        waiting.getAndDecrement();
        if (byNode) {
            lastSign = nanoTime.getAsLong();
        }
    }

    /**
     * The node answered a request for keys, maybe by a refusal. Answers about the ring do not count: they say little about its
     * speed.
     */
    void served() {
        if (served.get() < PROVEN) {
            served.incrementAndGet();
        }
    }

    /** Whether a probe is due; the caller then sends one and calls {@link #probed}. */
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

    /** Connects idle connections, and cuts short the pause of failed ones: each second at first, then ever rarer. */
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

    /** There is a reason to think that it is back. */
    void nudgeSoon() {
        nudgeDelay = MIN_NUDGE_NANOS;
        nudgeAt = nanoTime.getAsLong();
    }

    /** Operations in flight may finish. */
    void retire() {
        lanes.forEach(Lane::retire);
    }

    void close() {
        lanes.forEach(lane -> lane.channel().shutdownNow());
    }

    /** After {@link #close}: until its connections are gone, or the time is over. */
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
