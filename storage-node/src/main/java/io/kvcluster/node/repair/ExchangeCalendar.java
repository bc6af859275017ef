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
final class ExchangeCalendar {
    private static final long BUSY_MILLIS = 100;
    private static final long BUSY_SPREAD_MILLIS = 400;

    private final RepairSetup setup;
    private final long firstDueNanos;
    private final Map<String, Pair> pairs = new TreeMap<>();

    private @Nullable Exchange driven;
    private String lentTo = "";
    private long lentUntilNanos;

    /** @param firstDueNanos due time of the first sessions after startup */
    ExchangeCalendar(RepairSetup setup, long firstDueNanos) {
        this.setup = setup;
        this.firstDueNanos = firstDueNanos;
    }

    // --- replica pairs

    /** Updates the pairs to match the given replicas, excluding the local store. */
    void follow(List<Member> replicas) {
        pairs.keySet()
                .removeIf(store -> replicas.stream()
                        .noneMatch(member -> member.getStoreId().equals(store)));
        for (Member member : replicas) {
            if (!member.getStoreId().equals(setup.node().storeId())) {
                pairs.computeIfAbsent(member.getStoreId(), store -> new Pair(store, firstDueNanos));
            }
        }
    }

    void clear() {
        pairs.clear();
    }

    Collection<Pair> pairs() {
        return pairs.values();
    }

    @Nullable Pair pair(String storeId) {
        return pairs.get(storeId);
    }

    // --- scheduling

    /**
     * Records that the replicas may differ. A session is due immediately, unless the pair is backing off after a
     * failure.
     */
    void markDirty(Pair pair) {
        pair.dirty = true;
        if (pair.backoffNanos == 0) {
            pair.dueNanos = Math.min(pair.dueNanos, setup.node().clock().nanos());
        }
    }

    /** Like {@link #markDirty}, and gives the session priority over all others. */
    void markFirst(Pair pair) {
        pair.first = true;
        markDirty(pair);
    }

    void markAllDirty() {
        pairs.values().forEach(this::markDirty);
    }

    /** Makes all sessions due immediately and resets their backoff. */
    void markAllDueNow() {
        pairs.values().forEach(pair -> pair.backoffNanos = 0);
        markAllDirty();
    }

    /**
     * Returns the next due pair with a reachable peer: a priority pair if there is one, otherwise the most overdue.
     * Returns null if none is due.
     */
    @Nullable Pair due(Predicate<String> reachable) {
        long now = setup.node().clock().nanos();
        Pair longest = null;
        for (Pair pair : pairs.values()) {
            boolean due = pair.dueNanos - now <= 0 && reachable.test(pair.storeId);
            if (due && pair.first) {
                return pair;
            }
            if (due && (longest == null || pair.dueNanos - longest.dueNanos < 0)) {
                longest = pair;
            }
        }
        return longest;
    }

    /**
     * Records a completed session. The next is due after the interval, or immediately if the pair has become dirty
     * again.
     */
    void ended(Pair pair) {
        pair.first = false;
        pair.backoffNanos = 0;
        pair.dueNanos = setup.node().clock().nanos()
                + (pair.dirty ? 0 : setup.config().interval().toNanos());
    }

    /** Like {@link #ended}, for a session that the peer initiated. */
    void endedByPeer(Pair pair) {
        if (!pair.dirty) {
            pair.dueNanos =
                    setup.node().clock().nanos() + setup.config().interval().toNanos();
        }
    }

    void failed(Pair pair) {
        pair.dirty = true;
        long most = setup.config().retryMax().toNanos();
        pair.backoffNanos =
                Math.clamp(pair.backoffNanos * 2, setup.config().retryAfter().toNanos(), most);
        pair.dueNanos = setup.node().clock().nanos() + pair.backoffNanos;
    }

    /** Schedules an early retry, with jitter so that competing replicas do not collide again. */
    void busy(Pair pair) {
        pair.dirty = true;
        long spread = Math.floorMod(
                (setup.node().storeId() + pair.storeId).hashCode() * 31L + pair.busyTries++ * 7_919L,
                BUSY_SPREAD_MILLIS);
        pair.dueNanos = setup.node().clock().nanos() + TimeUnit.MILLISECONDS.toNanos(BUSY_MILLIS + spread);
    }

    // --- one session at a time

    /** Sets the locally initiated session, or null when it has ended. */
    void drives(@Nullable Exchange exchange) {
        driven = exchange;
    }

    /** Returns the peer of the locally initiated session, or an empty string if there is none. */
    String drivenWith() {
        Exchange own = driven;
        return own == null ? "" : own.peer();
    }

    /** Returns true while the replica is reserved for a session that a peer initiated. */
    boolean lent() {
        return !lentTo.isEmpty() && lentUntilNanos - setup.node().clock().nanos() > 0;
    }

    /**
     * Reserves the replica for a session initiated by the given store. Returns false if another session is running. If
     * two replicas open sessions with each other simultaneously, the smaller store ID wins.
     */
    boolean lend(String storeId) {
        if (lent() && !lentTo.equals(storeId)) {
            return false;
        }
        Exchange own = driven;
        if (own != null) {
            boolean theirsFirst = own.peer().equals(storeId)
                    && own.opening()
                    && storeId.compareTo(setup.node().storeId()) < 0;
            if (!theirsFirst) {
                return false;
            }
            own.giveWay();
        }
        lentTo = storeId;
        extend();
        return true;
    }

    /**
     * Extends the reservation when its holder sends another request. A draining store sends the same requests but must
     * not extend it: its drain may depend on the very session that it would block.
     */
    void goesOn(String storeId) {
        if (lentTo.equals(storeId) && lent() && pairs.containsKey(storeId)) {
            extend();
        }
    }

    private void extend() {
        lentUntilNanos =
                setup.node().clock().nanos() + setup.config().askDeadline().toNanos();
    }

    void giveBack(String storeId) {
        if (lentTo.equals(storeId)) {
            lentTo = "";
        }
    }

    /**
     * Clears the reservation after a ring change. The initiator abandons its session too, and may now send the same
     * requests to drain.
     */
    void giveBack() {
        lentTo = "";
    }
}
