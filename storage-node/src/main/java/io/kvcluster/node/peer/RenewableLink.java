package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.RenewalStep;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A link that can move to another connection without losing or reordering a frame. Its listener does not notice the
 * move, except that the link is not ready for about one round trip. {@link RenewalStep} describes the protocol, and
 * {@link LinkRenewals} provides the new connection.
 *
 * <p>The two connections may run on different threads. Only the thread of the current connection calls the listener
 * and changes the phase, and it passes that role on by writing {@link #current}.
 *
 * <p>Losing the new connection before the dialling side has sent its last frame is harmless. After that, losing a
 * connection that is still needed closes the link.
 */
final class RenewableLink implements Transport.Link<PeerFrame> {
    private static final String RENEWED = "replaced by a new connection";

    private enum Phase {
        OPEN,
        /** Dialling side: has sent its last frame on the old connection. */
        AWAITING_LAST_FRAME,
        /** Dialling side: has moved to the new connection. */
        FIRST_FRAME_DUE,
        /** Accepting side: has received the last frame on the old connection. */
        LAST_FRAME_DUE,
        /** Accepting side: has moved to the new connection. */
        AWAITING_FIRST_FRAME
    }

    private final Transport.Listener<PeerFrame> listener;
    private final boolean dialled;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile Phase phase = Phase.OPEN;
    private volatile Connection current;
    /** The newest adopted connection. Equal to {@link #current} if there is none to move to. Written on the peer loop. */
    private volatile Connection next;
    /** The other connection of a move in progress: the new one on the dialling side, the old one on the accepting side. */
    private volatile @Nullable Connection other;

    private volatile @Nullable String closeReason;

    RenewableLink(Transport.Listener<PeerFrame> listener, boolean dialled) {
        this.listener = listener;
        this.dialled = dialled;
        this.current = new Connection(this);
        this.next = current;
    }

    /** Returns the listener for the link's first connection. */
    Transport.Listener<PeerFrame> firstConnection() {
        return current;
    }

    // --- peer loop

    void dial(Transport<PeerFrame> transport, String address, boolean bulk) {
        Connection first = current;
        first.link = transport.connect(address, bulk, first);
    }

    /**
     * Takes over the connection of a link that has carried only the renewal's Hello. That link must not be used again.
     *
     * @param reply on the accepting side, the Hello to send on the connection
     */
    void adopt(RenewableLink candidate, @Nullable PeerFrame reply) {
        Connection adopted = candidate.current;
        Connection superseded = next;
        adopted.owner = this;
        next = adopted;
        adopted.reply = reply;
        if (superseded != current) {
            superseded.close(RENEWED);
        }
        if (ended.get()) {
            adopted.close("the link has closed");
        }
        (dialled ? current : adopted).wake();
    }

    /** Returns true if the connection should be replaced, and no replacement is under way. */
    @Override
    public boolean isOutdated() {
        Connection connection = current;
        Connection replacement = next;
        Transport.Link<PeerFrame> link = connection.link;
        return phase == Phase.OPEN
                && (replacement == connection || replacement.closeReason != null)
                && link != null
                && (connection.renewalRequested || link.isOutdated());
    }

    /** Asks the dialling side for a new connection, once per connection. */
    void requestRenewal() {
        Connection connection = current;
        if (!connection.renewalRequested) {
            connection.renewalRequested = true;
            connection.wake();
        }
    }

    // --- Link methods

    @Override
    public boolean isReady() {
        return phase == Phase.OPEN && current.isReady();
    }

    @Override
    public void send(PeerFrame frame) {
        current.send(frame);
    }

    @Override
    public void wake() {
        current.wake();
    }

    @Override
    public void close(String reason) {
        closeReason = reason;
        current.close(reason);
    }

    @Override
    public String remoteAddress() {
        Transport.Link<PeerFrame> link = current.link;
        return link == null ? "" : link.remoteAddress();
    }

    @Override
    public String resolvedAddress() {
        Transport.Link<PeerFrame> link = current.link;
        return link == null ? "" : link.resolvedAddress();
    }

    // --- thread of the current connection

    private void onOpened() {
        String reason = closeReason;
        if (reason == null) {
            listener.opened(this);
        } else {
            current.close(reason);
        }
    }

    private void onFrame(Connection connection, PeerFrame frame) {
        RenewalStep step = frame.getRenewalStep();
        if (step == RenewalStep.RENEWAL_STEP_UNSPECIFIED) {
            listener.received(frame);
        } else if (step == RenewalStep.RENEWAL_REQUESTED && dialled) {
            connection.renewalRequested = true;
        } else if (step == RenewalStep.LAST_FRAME && phase == Phase.AWAITING_LAST_FRAME) {
            Connection target = Objects.requireNonNull(other);
            other = null;
            moveTo(target, Phase.FIRST_FRAME_DUE);
            connection.close(RENEWED);
        } else if (step == RenewalStep.LAST_FRAME && !dialled && phase == Phase.OPEN && next != connection) {
            phase = Phase.LAST_FRAME_DUE;
            onReady(connection);
        } else if (step == RenewalStep.FIRST_FRAME && phase == Phase.AWAITING_FIRST_FRAME) {
            Objects.requireNonNull(other).close(RENEWED);
            other = null;
            phase = Phase.OPEN;
            onReady(connection);
        } else {
            close("received the unexpected renewal step " + step);
        }
    }

    private void onReady(Connection connection) {
        Phase now = phase;
        if (now == Phase.LAST_FRAME_DUE && connection.isReady()) {
            // Move first, because the response to this frame arrives on the new connection's thread.
            other = connection;
            moveTo(next, Phase.AWAITING_FIRST_FRAME);
            connection.send(RenewalStep.LAST_FRAME);
            return;
        }
        if (now == Phase.FIRST_FRAME_DUE && connection.isReady()) {
            connection.send(RenewalStep.FIRST_FRAME);
            phase = Phase.OPEN;
        }
        if (dialled) {
            startMoveIfDue(connection);
        } else if (connection.renewalRequested && !connection.requestSent && isReady()) {
            connection.requestSent = true;
            connection.send(RenewalStep.RENEWAL_REQUESTED);
        }
        listener.ready();
    }

    private void startMoveIfDue(Connection connection) {
        Connection target = next;
        if (target != connection && target.closeReason == null && isReady()) {
            other = target;
            phase = Phase.AWAITING_LAST_FRAME;
            connection.send(RenewalStep.LAST_FRAME);
        }
    }

    /** Repeats the events that the target may have missed because it was not yet the current connection. */
    private void moveTo(Connection target, Phase nextPhase) {
        phase = nextPhase;
        current = target;
        String lost = target.closeReason;
        String requested = closeReason;
        if (lost != null) {
            onClosed(lost);
        } else if (requested != null) {
            target.close(requested);
        } else {
            target.wake();
        }
    }

    private void onClosed(String reason) {
        if (ended.compareAndSet(false, true)) {
            Stream.of(next, other).filter(Objects::nonNull).forEach(connection -> connection.close(reason));
            listener.closed(reason);
        }
    }

    /** One link of the transport. */
    private static final class Connection implements Transport.Listener<PeerFrame> {
        volatile RenewableLink owner;
        volatile Transport.@Nullable Link<PeerFrame> link;
        /** Null until the connection has closed. */
        volatile @Nullable String closeReason;

        volatile @Nullable PeerFrame reply;
        volatile boolean renewalRequested;
        /** This connection's thread only. */
        boolean requestSent;

        Connection(RenewableLink owner) {
            this.owner = owner;
        }

        boolean isReady() {
            Transport.Link<PeerFrame> open = link;
            return open != null && open.isReady();
        }

        void send(RenewalStep step) {
            send(PeerFrame.newBuilder().setRenewalStep(step).build());
        }

        void send(PeerFrame frame) {
            Objects.requireNonNull(link).send(frame);
        }

        void wake() {
            Transport.Link<PeerFrame> open = link;
            if (open != null) {
                open.wake();
            }
        }

        void close(String reason) {
            Transport.Link<PeerFrame> open = link;
            if (open != null && closeReason == null) {
                open.close(reason);
            }
        }

        @Override
        public void opened(Transport.Link<PeerFrame> opened) {
            link = opened;
            owner.onOpened();
        }

        @Override
        public void received(PeerFrame frame) {
            RenewableLink renewable = owner;
            if (renewable.current == this) {
                renewable.onFrame(this, frame);
            } else {
                close("received a frame on a connection that is not in use");
            }
        }

        @Override
        public void ready() {
            PeerFrame hello = reply;
            if (hello != null && isReady()) {
                reply = null;
                send(hello);
            }
            RenewableLink renewable = owner;
            if (renewable.current == this) {
                renewable.onReady(this);
            }
        }

        @Override
        public void closed(String reason) {
            closeReason = reason;
            RenewableLink renewable = owner;
            if (renewable.current == this) {
                renewable.onClosed(reason);
            }
        }
    }
}
