package io.kvcluster.node.seams;

import io.kvcluster.node.seams.Transport.Listener;
import java.util.ArrayDeque;

/** One end of a simulated link. Frames arrive at the other end in order, each after a delay. */
final class SimLink<F> implements Transport.Link<F> {
    private record InFlight<F>(F frame, long earliestNanos) {}

    private final SimNetwork<F> network;
    private final String from;
    private final String to;
    private final ArrayDeque<InFlight<F>> inFlight = new ArrayDeque<>();
    private SimLink<F> other;
    private long id;
    private Listener<F> listener;
    private boolean ended;
    private boolean delivering;
    private boolean wasFull;

    /**
     * The close reason, which the other end receives after the in-flight frames. Null while the link is open or if
     * those frames are discarded.
     */
    private String pendingCloseReason;

    /** The transport that owns this end, or null until the link is accepted. */
    SimTransport<F> owner;

    boolean outdated;

    Listener<F> dialler;

    SimLink(SimNetwork<F> network, SimTransport<F> owner, String from, String to) {
        this.network = network;
        this.owner = owner;
        this.from = from;
        this.to = to;
    }

    void pairWith(SimLink<F> accepted) {
        other = accepted;
        accepted.other = this;
        id = network.nextLink();
        accepted.id = id;
    }

    long id() {
        return id;
    }

    SimLink<F> other() {
        return other;
    }

    String from() {
        return from;
    }

    String to() {
        return to;
    }

    boolean hasEnded() {
        return ended;
    }

    void open(Listener<F> target) {
        if (ended) {
            return;
        }
        listener = target;
        dispatch(() -> target.opened(this));
    }

    /** Runs a listener callback on the owner's threads, in order. */
    private void dispatch(Runnable callback) {
        SimTransport<F> transport = owner;
        if (transport != null && !transport.dead) {
            transport.run(callback);
        }
    }

    @Override
    public boolean isReady() {
        return listener != null && !ended && inFlight.size() < network.window();
    }

    @Override
    public void send(F frame) {
        if (ended) {
            return;
        }
        inFlight.add(new InFlight<>(frame, network.world().nanos() + network.latency(from, to)));
        wasFull |= inFlight.size() >= network.window();
        deliverNext();
    }

    private void deliverNext() {
        if (pendingCloseReason != null && inFlight.isEmpty()) {
            network.world().at(network.delay(from, to), () -> other.end(pendingCloseReason));
        }
        if (!delivering && !inFlight.isEmpty() && !network.isPartitioned(from, to)) {
            delivering = true;
            long latency = Math.max(
                    0, inFlight.getFirst().earliestNanos() - network.world().nanos());
            network.world().at(latency + network.frameDelay(from, to), this::deliver);
        }
    }

    private void deliver() {
        delivering = false;
        if ((ended && pendingCloseReason == null) || network.isPartitioned(from, to)) {
            return;
        }
        if (other.ended) {
            // The other end closed during a partition, so its kernel responds with a reset.
            end("connection reset");
            return;
        }
        if (other.owner != null && other.owner.dead) {
            // The other machine lost power. There is no response until a new process at that address resets the unknown
            // connection.
            if (network.hasHost(to)) {
                end("connection reset");
            }
            return;
        }
        Listener<F> target = other.listener;
        if (target == null) {
            delivering = true;
            network.world().at(network.delay(from, to), this::deliver);
            return;
        }
        F frame = network.arrives(id, from, to, inFlight.removeFirst().frame());
        other.dispatch(() -> target.received(frame));
        if (wasFull && inFlight.size() < network.window() / 2 + 1) {
            wasFull = false;
            wake();
        }
        deliverNext();
    }

    /** Resumes delivery after a partition heals. */
    void resume() {
        deliverNext();
    }

    @Override
    public void wake() {
        network.world()
                .at(
                        0,
                        () -> dispatch(() -> {
                            if (listener != null && !ended) {
                                listener.ready();
                            }
                        }));
    }

    @Override
    public void close(String why) {
        network.world().at(0, () -> {
            if (ended) {
                return;
            }
            boolean passable = !network.isPartitioned(from, to);
            // In-flight frames are randomly either delivered before the close or discarded.
            pendingCloseReason = passable && network.randomBoolean() ? why : null;
            end(why);
            if (pendingCloseReason != null) {
                deliverNext();
            } else if (passable) {
                network.world().at(network.delay(from, to), () -> other.end(why));
            }
        });
    }

    void breakNow(String why) {
        network.world().at(0, () -> end(why));
        network.world().at(0, () -> other.end(why));
    }

    private void end(String why) {
        if (ended) {
            return;
        }
        Listener<F> target = listener != null ? listener : dialler;
        ended = true;
        if (pendingCloseReason == null) {
            inFlight.clear();
        }
        network.forget(this);
        if (target != null) {
            dispatch(() -> target.closed(why));
        }
    }

    @Override
    public boolean isOutdated() {
        return outdated;
    }

    @Override
    public String remoteAddress() {
        return to;
    }
}
