package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.txn.TxnKeyState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys that an attempt holds in another partition of its home's log (ADR 67). They need no slot, because the home's entry
 * writes them, and because they end with the home's term. Confined to that partition's loop.
 *
 * <p><b>Must</b>: after a proposal, the keys are held until this loop knows the entry. The next operation would otherwise
 * miss its writes.
 */
final class LocalLock implements LeaderTerm.Work, Requester {
    /** Receives one result, on the lock's loop. */
    interface Listener {
        /** @param timestamp the transaction's version must exceed it */
        void locked(Map<Key, RecordMeta> metas, List<TxnKeyState> states, long timestamp);

        /** The keys are held by others or have large values, and the attempt does not wait. */
        void contended();

        void refused(LeaderRefusal why);
    }

    private final Map<Key, Boolean> keys;
    private final boolean wait;
    private final int maxValueBytes;
    private final long deadlineNanos;
    private final boolean onOtherLoop;
    private final Listener listener;

    private @Nullable Held held;
    private long hold;
    private boolean reported;
    private boolean ended;

    private record Held(LeaderTerm term, KeyLocks.Ticket ticket, KeyLoad load) {}

    /** @param keys maps each key to whether its value is needed */
    LocalLock(
            Map<Key, Boolean> keys,
            boolean wait,
            int maxValueBytes,
            long deadlineNanos,
            boolean onOtherLoop,
            Listener listener) {
        this.keys = keys;
        this.wait = wait;
        this.maxValueBytes = maxValueBytes;
        this.deadlineNanos = deadlineNanos;
        this.onOtherLoop = onOtherLoop;
        this.listener = listener;
    }

    void start(LeaderTerm term) {
        List<Long> hashes = KeyLocks.hashes(keys.keySet());
        if (!wait && !term.locks.areFree(hashes)) {
            contended();
            return;
        }
        KeyLoad load = new KeyLoad(term, this, keys);
        term.begin(this);
        held = new Held(term, term.locks.enqueue(hashes, () -> load.promote(() -> readValues(term, load))), load);
    }

    private void readValues(LeaderTerm term, KeyLoad load) {
        if (!wait && load.valueBytes() > maxValueBytes) {
            contended();
            return;
        }
        load.readValues(maxValueBytes, () -> {
            reported = true;
            hold = onOtherLoop ? term.log.hold() : 0;
            listener.locked(load.metas(), load.states(), Math.max(hold, load.greatestHlc()));
        });
    }

    private void contended() {
        release();
        listener.contended();
    }

    /** This loop knows the entry that writes the keys with this version. */
    void onProposed(long version) {
        if (held != null && onOtherLoop) {
            held.term().log.stateMachine().advanceClockPast(version);
        }
        release();
    }

    /** Idempotent. */
    void release() {
        ended = true;
        Held released = held;
        held = null;
        if (released != null) {
            released.term().end(this);
            released.load().close();
            released.ticket().release();
            if (hold != 0) {
                released.term().log.unhold(hold);
            }
        }
    }

    @Override
    public boolean isAbandoned() {
        return ended;
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public void refused(LeaderRefusal why) {
        boolean unreported = !ended && !reported;
        release();
        if (unreported) {
            listener.refused(why);
        }
    }

    @Override
    public void onTermEnded() {
        refused(LeaderRefusal.NOT_THE_LEADER);
    }
}
