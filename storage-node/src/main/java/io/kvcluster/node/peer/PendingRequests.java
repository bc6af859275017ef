package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.DeadlineWheel;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.ring.RingTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The pending requests of one loop; accessed only on that loop. A request ID consists of the loop number (8 bits), a
 * sequence number (32 bits) and a slot index (24 bits). A response finds its listener with two array reads, and a late
 * response is detected by the slot's changed sequence number. Deadlines are kept in a {@link DeadlineWheel}.
 */
final class PendingRequests {
    private static final int SLOT_BITS = 24;
    private static final int SEQUENCE_BITS = 32;
    private static final long IDLE_POLL_NANOS = 5_000_000;

    private final int loopNumber;
    private final Loop loop;
    private final Clock clock;
    private final int limit;
    private final PeerCounters counters;
    private final RingSource rings;
    private final DeadlineWheel wheel;

    private @Nullable PendingRequest[] slots = new @Nullable PendingRequest[64];
    private int[] free = new int[64];
    private int freeCount;
    private int used;
    private long sequence;
    private long newestEpoch;

    PendingRequests(int loopNumber, Loop loop, Clock clock, int limit, PeerCounters counters, RingSource rings) {
        this.loopNumber = loopNumber;
        this.loop = loop;
        this.clock = clock;
        this.limit = limit;
        this.counters = counters;
        this.rings = rings;
        this.wheel = new DeadlineWheel(loop, clock);
    }

    Loop loop() {
        return loop;
    }

    /** Returns the lowest ID with this loop number. */
    static long firstIdOf(int loopNumber) {
        return (long) loopNumber << (SEQUENCE_BITS + SLOT_BITS);
    }

    /** Returns the number of the loop that issued the ID. */
    static int loopNumberOf(long id) {
        return (int) (id >>> (SEQUENCE_BITS + SLOT_BITS));
    }

    void send(
            LinkSession session,
            PeerMessage.Builder request,
            int maxBytes,
            long deadlineNanos,
            PeerResponseListener listener) {
        long remainingNanos = deadlineNanos - clock.nanos();
        if (session.isClosed() || remainingNanos <= 0) {
            failNotSent(listener);
            return;
        }
        if (used == limit) {
            counters.requestsRejected.increment();
            failNotSent(listener);
            return;
        }
        int slot = acquireSlot();
        sequence = (sequence + 1) & 0xFFFF_FFFFL;
        long id = firstIdOf(loopNumber) | (sequence << SLOT_BITS) | slot;
        request.setId(id).setDeadlineMillis((int) Math.clamp(remainingNanos / 1_000_000, 1, Integer.MAX_VALUE));
        OutgoingMessage message = new OutgoingMessage(request.build());
        if (message.bytes > maxBytes || !session.offerRequest(message)) {
            releaseSlot(slot);
            counters.requestsRejected.increment();
            failNotSent(listener);
            return;
        }
        PendingRequest pending = new PendingRequest(this, id, session, message, listener, deadlineNanos);
        slots[slot] = pending;
        wheel.add(pending);
    }

    /**
     * Fails a request as not sent. The callback is posted, so that it never runs before {@link #send} has returned to
     * its caller.
     */
    void failNotSent(PeerResponseListener listener) {
        loop.post(() -> listener.onFailure(PeerFailure.NOT_SENT));
    }

    void onResponses(List<PeerMessage> responses) {
        for (PeerMessage response : responses) {
            PendingRequest pending = remove(response.getId());
            if (pending != null) {
                complete(pending, response);
            }
        }
    }

    private void complete(PendingRequest pending, PeerMessage response) {
        int requestType =
                Objects.requireNonNull(pending.message.message).getBodyCase().getNumber();
        if (response.getRefusalValue() == 0 && response.getBodyCase().getNumber() != requestType + 1) {
            counters.messagesUnknown.increment();
            pending.listener.onFailure(PeerFailure.CANNOT_SAY);
            return;
        }
        if (PeerRejections.status(response) == PeerStatus.PEER_WRONG_EPOCH) {
            offerNewerRing(pending.session, PeerRejections.newerRing(response));
        }
        pending.listener.dispatch(response);
    }

    /**
     * Offers a ring from a rejection once per epoch, because many requests may be rejected before the ring is adopted.
     */
    private void offerNewerRing(LinkSession from, RingTable ring) {
        RingTable ours = rings.table();
        if (ring.getEpoch() > newestEpoch && (ours == null || ring.getEpoch() > ours.getEpoch())) {
            newestEpoch = ring.getEpoch();
            rings.onRingReceived(from.storeId(), ring);
        }
    }

    /** Fails all requests that are pending on a closed link. */
    void onLinkClosed(LinkSession session) {
        List<PendingRequest> affected = new ArrayList<>();
        for (PendingRequest pending : slots) {
            if (pending != null && pending.session == session) {
                affected.add(pending);
            }
        }
        affected.sort(Comparator.comparingLong(pending -> pending.id));
        for (PendingRequest pending : affected) {
            if (remove(pending.id) != null) {
                if (pending.message.sent) {
                    counters.requestsLost.increment();
                }
                pending.listener.onFailure(pending.message.sent ? PeerFailure.LOST : PeerFailure.NOT_SENT);
            }
        }
    }

    /** Runs the callback when no request is pending on the link. */
    void whenIdle(LinkSession session, Runnable callback) {
        for (PendingRequest pending : slots) {
            if (pending != null && pending.session == session) {
                loop.schedule(IDLE_POLL_NANOS, () -> whenIdle(session, callback));
                return;
            }
        }
        callback.run();
    }

    int size() {
        return used;
    }

    private void timedOut(PendingRequest pending) {
        if (remove(pending.id) != null) {
            pending.message.message = null;
            counters.requestsTimedOut.increment();
            pending.listener.onFailure(PeerFailure.TIMEOUT);
        }
    }

    private @Nullable PendingRequest remove(long id) {
        int slot = (int) (id & ((1 << SLOT_BITS) - 1));
        PendingRequest pending = slot < slots.length ? slots[slot] : null;
        if (pending == null || pending.id != id) {
            return null;
        }
        slots[slot] = null;
        releaseSlot(slot);
        wheel.remove(pending);
        pending.session.onRequestEnded(pending.message);
        return pending;
    }

    private int acquireSlot() {
        if (freeCount > 0) {
            used++;
            return free[--freeCount];
        }
        if (used == slots.length) {
            slots = Arrays.copyOf(slots, 2 * used);
            free = Arrays.copyOf(free, 2 * used);
        }
        return used++;
    }

    private void releaseSlot(int slot) {
        free[freeCount++] = slot;
        used--;
    }

    private static final class PendingRequest extends DeadlineWheel.Entry {
        final PendingRequests table;
        final long id;
        final LinkSession session;
        final OutgoingMessage message;
        final PeerResponseListener listener;

        PendingRequest(
                PendingRequests table,
                long id,
                LinkSession session,
                OutgoingMessage message,
                PeerResponseListener listener,
                long deadlineNanos) {
            super(deadlineNanos);
            this.table = table;
            this.id = id;
            this.session = session;
            this.message = message;
            this.listener = listener;
        }

        @Override
        protected void expired() {
            table.timedOut(this);
        }
    }
}
