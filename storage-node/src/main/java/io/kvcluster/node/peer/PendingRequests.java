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
import org.jspecify.annotations.Nullable;

/**
 * The pending requests of one loop; accessed only on that loop. A request ID consists of the loop number (8 bits), a
 * sequence number (32 bits) and a slot index (24 bits). A response finds its listener with two array reads, and a late
 * response is detected by the slot's changed sequence number. Deadlines are kept in a {@link DeadlineWheel}.
 */
final class PendingRequests {
    private static final int SLOT_BITS = 24;
    private static final int NUMBER_BITS = 32;
    private static final long LOOK_AGAIN_NANOS = 5_000_000;

    private final int loopNumber;
    private final Loop loop;
    private final Clock clock;
    private final int limit;
    private final PeerCounters counters;
    private final RingExchange rings;
    private final DeadlineWheel wheel;

    private @Nullable Ask[] slots = new @Nullable Ask[64];
    private int[] free = new int[64];
    private int freeCount;
    private int used;
    private long number;
    private long newestEpoch;

    PendingRequests(int loopNumber, Loop loop, Clock clock, int limit, PeerCounters counters, RingExchange rings) {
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

    /** Returns the number of the loop that issued the ID. */
    static int loopNumberOf(long id) {
        return (int) (id >>> (NUMBER_BITS + SLOT_BITS));
    }

    void ask(Session session, PeerMessage.Builder request, int maxBytes, long deadlineNanos, AnswerListener listener) {
        long left = deadlineNanos - clock.nanos();
        if (used == limit || session.isClosed() || left <= 0) {
            refuse(listener);
            return;
        }
        int slot = takeSlot();
        number = (number + 1) & 0xFFFF_FFFFL;
        long id = ((long) loopNumber << (NUMBER_BITS + SLOT_BITS)) | (number << SLOT_BITS) | slot;
        request.setId(id).setDeadlineMillis((int) Math.clamp(left / 1_000_000, 1, Integer.MAX_VALUE));
        session.adapt(request);
        Outgoing message = new Outgoing(request.build());
        if (message.bytes > maxBytes || !session.offerRequest(message)) {
            giveBack(slot);
            refuse(listener);
            return;
        }
        Ask ask = new Ask(this, id, session, message, listener, deadlineNanos);
        slots[slot] = ask;
        wheel.add(ask);
    }

    /**
     * Fails a request as not sent. The callback is posted, so that it never runs before {@link #ask} has returned to
     * its caller.
     */
    void refuse(AnswerListener listener) {
        counters.asksNotSent.increment();
        loop.post(() -> listener.failed(PeerFailure.NOT_SENT));
    }

    void answered(List<PeerMessage> answers) {
        for (PeerMessage answer : answers) {
            Ask ask = remove(answer.getId());
            if (ask != null) {
                answered(ask, answer);
            }
        }
    }

    private void answered(Ask ask, PeerMessage answer) {
        int asked = ask.message.message.getBodyCase().getNumber();
        if (answer.getRefusalValue() == 0 && answer.getBodyCase().getNumber() != asked + 1) {
            counters.messagesUnknown.increment();
            ask.listener.failed(PeerFailure.CANNOT_SAY);
            return;
        }
        if (Refusals.status(answer) == PeerStatus.PEER_WRONG_EPOCH) {
            newerRing(ask.session, Refusals.newerRing(answer));
        }
        ask.listener.heard(answer);
    }

    /**
     * Offers a ring from a rejection once per epoch, because many requests may be rejected before the ring is adopted.
     */
    private void newerRing(Session from, RingTable ring) {
        RingTable ours = rings.table();
        if (ring.getEpoch() > newestEpoch && (ours == null || ring.getEpoch() > ours.getEpoch())) {
            newestEpoch = ring.getEpoch();
            rings.offered(from.storeId(), ring);
        }
    }

    /** Fails all requests that are pending on a closed link. */
    void lost(Session session) {
        List<Ask> gone = new ArrayList<>();
        for (Ask ask : slots) {
            if (ask != null && ask.session == session) {
                gone.add(ask);
            }
        }
        gone.sort(Comparator.comparingLong(ask -> ask.id));
        for (Ask ask : gone) {
            if (remove(ask.id) != null) {
                (ask.message.taken ? counters.asksLost : counters.asksNotSent).increment();
                ask.listener.failed(ask.message.taken ? PeerFailure.LOST : PeerFailure.NOT_SENT);
            }
        }
    }

    /** Runs the callback when no request is pending on the link. */
    void whenAnswered(Session session, Runnable then) {
        for (Ask ask : slots) {
            if (ask != null && ask.session == session) {
                loop.after(LOOK_AGAIN_NANOS, () -> whenAnswered(session, then));
                return;
            }
        }
        then.run();
    }

    int waiting() {
        return used;
    }

    private void timedOut(Ask ask) {
        if (remove(ask.id) != null) {
            ask.message.abandoned = true;
            counters.asksTimedOut.increment();
            ask.listener.failed(PeerFailure.TIMEOUT);
        }
    }

    private @Nullable Ask remove(long id) {
        int slot = (int) (id & ((1 << SLOT_BITS) - 1));
        Ask ask = slot < slots.length ? slots[slot] : null;
        if (ask == null || ask.id != id) {
            return null;
        }
        slots[slot] = null;
        giveBack(slot);
        wheel.remove(ask);
        return ask;
    }

    private int takeSlot() {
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

    private void giveBack(int slot) {
        free[freeCount++] = slot;
        used--;
    }

    private static final class Ask extends DeadlineWheel.Entry {
        final PendingRequests table;
        final long id;
        final Session session;
        final Outgoing message;
        final AnswerListener listener;

        Ask(
                PendingRequests table,
                long id,
                Session session,
                Outgoing message,
                AnswerListener listener,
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
