package io.kvcluster.node.repair;

import io.kvcluster.proto.ring.Member;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the repair sessions of one replica with each other replica, and allows only one session at a time. Runs on
 * the partition's loop.
 */
final class SessionSchedule {
    private static final long BUSY_RETRY_MILLIS = 100;
    private static final long BUSY_JITTER_MILLIS = 400;

    private final RepairContext setup;
    private final long firstDueNanos;
    private final Map<String, ReplicaPair> pairs = new TreeMap<>();

    private @Nullable RepairSession localSession;
    private String reservedBy = "";
    private long reservedUntilNanos;

    /** @param firstDueNanos due time of the first sessions after startup */
    SessionSchedule(RepairContext setup, long firstDueNanos) {
        this.setup = setup;
        this.firstDueNanos = firstDueNanos;
    }

    // --- replica pairs

    /** Updates the pairs to match the given replicas, excluding the local store. */
    void updatePairs(List<Member> replicas) {
        pairs.keySet()
                .removeIf(store -> replicas.stream()
                        .noneMatch(member -> member.getStoreId().equals(store)));
        for (Member member : replicas) {
            if (!member.getStoreId().equals(setup.node().storeId())) {
                pairs.computeIfAbsent(member.getStoreId(), store -> new ReplicaPair(store, firstDueNanos));
            }
        }
    }

    void clear() {
        pairs.clear();
    }

    Collection<ReplicaPair> pairs() {
        return pairs.values();
    }

    @Nullable ReplicaPair pair(String storeId) {
        return pairs.get(storeId);
    }

    // --- scheduling

    /**
     * Records that the replicas may differ. A session is due immediately, unless the pair is backing off after a
     * failure.
     */
    void markDirty(ReplicaPair pair) {
        pair.dirty = true;
        expedite(pair);
    }

    /** Like {@link #markDirty}, for replicas that are not known to differ. */
    void expedite(ReplicaPair pair) {
        if (pair.backoffNanos == 0) {
            pair.dueNanos = Math.min(pair.dueNanos, setup.node().clock().nanos());
        }
    }

    /** Like {@link #markDirty}, and gives the session priority over all others. */
    void markPriority(ReplicaPair pair) {
        pair.priority = true;
        markDirty(pair);
    }

    void markAllDirty() {
        pairs.values().forEach(this::markDirty);
    }

    /** Makes all sessions due immediately, regardless of their backoff and of a slow start. */
    void markAllDueNow() {
        for (ReplicaPair pair : pairs.values()) {
            pair.backoffNanos = 0;
            pair.requested = true;
        }
        markAllDirty();
    }

    /**
     * Returns the next due pair that may start: a priority pair if there is one, otherwise the most overdue.
     * Returns null if none is due.
     */
    @Nullable ReplicaPair nextDue(Predicate<ReplicaPair> mayStart) {
        long now = setup.node().clock().nanos();
        ReplicaPair mostOverdue = null;
        for (ReplicaPair pair : pairs.values()) {
            boolean due = pair.dueNanos - now <= 0 && mayStart.test(pair);
            if (due && pair.priority) {
                return pair;
            }
            if (due && (mostOverdue == null || pair.dueNanos - mostOverdue.dueNanos < 0)) {
                mostOverdue = pair;
            }
        }
        return mostOverdue;
    }

    /**
     * Records a completed session. The next is due after the interval, or immediately if the pair has become dirty
     * again.
     */
    void onCompleted(ReplicaPair pair) {
        pair.priority = false;
        pair.requested &= pair.dirty;
        pair.backoffNanos = 0;
        pair.dueNanos = setup.node().clock().nanos()
                + (pair.dirty ? 0 : setup.config().interval().toNanos());
    }

    /** Like {@link #onCompleted}, for a session that the peer initiated. */
    void onCompletedByPeer(ReplicaPair pair) {
        if (!pair.dirty) {
            pair.dueNanos =
                    setup.node().clock().nanos() + setup.config().interval().toNanos();
        }
    }

    void onFailed(ReplicaPair pair) {
        pair.dirty = true;
        long maxBackoffNanos = setup.config().retryMax().toNanos();
        pair.backoffNanos =
                Math.clamp(pair.backoffNanos * 2, setup.config().retryAfter().toNanos(), maxBackoffNanos);
        pair.dueNanos = setup.node().clock().nanos() + pair.backoffNanos;
    }

    /** Schedules an early retry, with jitter so that competing replicas do not collide again. */
    void onPeerBusy(ReplicaPair pair) {
        pair.dirty = true;
        long spread = Math.floorMod(
                (setup.node().storeId() + pair.storeId).hashCode() * 31L + pair.busyTries++ * 7_919L,
                BUSY_JITTER_MILLIS);
        pair.dueNanos = setup.node().clock().nanos() + TimeUnit.MILLISECONDS.toNanos(BUSY_RETRY_MILLIS + spread);
    }

    // --- one session at a time

    /** Sets the locally initiated session, or null when it has ended. */
    void setLocalSession(@Nullable RepairSession session) {
        localSession = session;
    }

    /** Returns the peer of the locally initiated session, or an empty string if there is none. */
    String localSessionPeer() {
        RepairSession session = localSession;
        return session == null ? "" : session.peer();
    }

    /** Returns true while the replica is reserved for a session that a peer initiated, unless that peer has exited. */
    boolean isReserved() {
        return !reservedBy.isEmpty()
                && reservedUntilNanos - setup.node().clock().nanos() > 0
                && setup.node().peers().isLinked(reservedBy);
    }

    /**
     * Reserves the replica for a session initiated by the given store. Returns false if another session is running. If
     * two replicas open sessions with each other simultaneously, the smaller store ID wins.
     */
    boolean tryReserve(String storeId) {
        if (isReserved() && !reservedBy.equals(storeId)) {
            return false;
        }
        RepairSession session = localSession;
        if (session != null) {
            boolean peerWins = session.peer().equals(storeId)
                    && session.opening()
                    && storeId.compareTo(setup.node().storeId()) < 0;
            if (!peerWins) {
                return false;
            }
            session.yieldToPeer();
        }
        reservedBy = storeId;
        extendReservation();
        return true;
    }

    /**
     * Extends the reservation when its holder sends another request. A draining store sends the same requests but must
     * not extend it: its drain may depend on the very session that it would block.
     */
    void renewReservation(String storeId) {
        if (reservedBy.equals(storeId) && isReserved() && pairs.containsKey(storeId)) {
            extendReservation();
        }
    }

    private void extendReservation() {
        reservedUntilNanos =
                setup.node().clock().nanos() + setup.config().requestTimeout().toNanos();
    }

    void releaseReservation(String storeId) {
        if (reservedBy.equals(storeId)) {
            reservedBy = "";
        }
    }

    /**
     * Clears the reservation after a ring change. The initiator abandons its session too, and may now send the same
     * requests to drain.
     */
    void releaseReservation() {
        reservedBy = "";
    }
}
