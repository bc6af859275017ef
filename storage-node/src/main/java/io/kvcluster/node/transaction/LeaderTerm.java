package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.consensus.KeyGate;
import io.kvcluster.node.consensus.TermLog;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.proto.txn.TxnWrite;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What one leader knows about transactions during one term: its locks, its slots, and the work that depends on them
 * (ADR 47). All of it ends with the term, and the next leader rebuilds it from the slots. Confined to the partition's
 * loop.
 */
final class LeaderTerm implements KeyGate {
    /** A wait ends this long before its deadline, so that the refusal reaches a node that forwarded the request. */
    private static final long EARLY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Work that cannot continue in another term. */
    interface Work {
        void onTermEnded();
    }

    final TxnContext context;
    final TermLog log;
    final int partition;
    final KeyLocks locks;
    final Slots slots;
    final Participant participant;
    final Decisions decisions;
    final ReceiptExpiry expiry;

    private final Set<Work> running = new LinkedHashSet<>();

    /** The key that a read or a write has reached the front of the queue for, while that operation runs. */
    private @Nullable Key admitted;

    /** The interval of the last marker. */
    private long marked;

    LeaderTerm(TxnContext context, TermLog log) {
        this.context = context;
        this.log = log;
        this.partition = log.partition();
        this.locks = new KeyLocks(log::run);
        this.slots = new Slots(this);
        this.participant = new Participant(this);
        this.decisions = new Decisions(this);
        this.expiry = new ReceiptExpiry(this);
    }

    // --- lifecycle

    /** For periodic work, which simply runs again after a refusal. */
    Requester background() {
        return new Requester() {
            @Override
            public boolean isAbandoned() {
                return !log.isOpen();
            }

            @Override
            public long deadlineNanos() {
                return Long.MAX_VALUE;
            }

            @Override
            public void refused(LeaderRefusal why) {}
        };
    }

    void begin(Work work) {
        running.add(work);
    }

    /** Returns false if the work had already ended. */
    boolean end(Work work) {
        return running.remove(work);
    }

    @Override
    public void onTermEnded() {
        List.copyOf(running).forEach(Work::onTermEnded);
    }

    /** Runs the task shortly before the requester's deadline. */
    Loop.Timer beforeDeadline(Requester requester, Runnable task) {
        long left = Math.max(0, requester.deadlineNanos() - context.clock().nanos());
        return log.loop().schedule(left - Math.min(EARLY_NANOS, left / 4), () -> log.run(task));
    }

    @Override
    public long oldestLockTimestamp() {
        return participant.oldestTimestamp();
    }

    @Override
    public void tick(long markerMillis) {
        // A reservation can precede the node's first transaction entry.
        boolean wanted =
                markerMillis != 0 || !running.isEmpty() || context.groups().haveTransactionsStarted();
        if (wanted && !log.isRecovering()) {
            log.run(() -> {
                if (slots.load()) {
                    participant.tick();
                    decisions.tick();
                    slots.tick();
                    expiry.tick();
                    proposeMarker(markerMillis);
                }
            });
        }
    }

    /** <b>Must</b>: the closed time does not pass a lock, whose transaction can get any version above it. */
    private void proposeMarker(long markerMillis) {
        long now = log.stateMachine().now();
        if (markerMillis != 0 && Hlc.millis(now) / markerMillis > marked && log.acceptsMarkers()) {
            marked = Hlc.millis(now) / markerMillis;
            log.proposeMarker(Math.min(now, participant.oldestTimestamp()));
        }
    }

    // --- operations on one key

    @Override
    public boolean loadOrQueue(Requester requester, Runnable retry) {
        if (slots.load()) {
            return true;
        }
        if (!requester.refuseIf(slots.obstacle())) {
            slots.whenLoadEnds(requester, retry);
        }
        return false;
    }

    @Override
    public boolean isFree(Key key) {
        return slots.load() && locks.isFree(key);
    }

    @Override
    public boolean admitOrQueue(Key key, Requester requester, Runnable retry) {
        if (locks.isFree(key) || Objects.equals(key, admitted)) {
            return true;
        }
        begin(new QueuedOperation(key, requester, retry));
        return false;
    }

    private final class QueuedOperation implements Work {
        private final Requester requester;
        private final KeyLocks.Ticket ticket;
        private final Loop.Timer timeout;

        QueuedOperation(Key key, Requester requester, Runnable retry) {
            this.requester = requester;
            this.timeout = beforeDeadline(requester, () -> refuse(LeaderRefusal.LOCK_TIMEOUT));
            this.ticket = locks.enqueue(List.of(KeyLocks.hash(key)), () -> {
                admitted = key;
                leave(); // The next ticket is granted only after this task.
                retry.run();
                admitted = null;
            });
        }

        private boolean leave() {
            timeout.cancel();
            ticket.release();
            return end(this);
        }

        private void refuse(LeaderRefusal why) {
            if (leave()) {
                requester.refused(why);
            }
        }

        @Override
        public void onTermEnded() {
            refuse(LeaderRefusal.NOT_THE_LEADER);
        }
    }

    // --- records

    /** The Raft-owned record that replaces {@code current}. */
    static KeyRecord record(RecordMeta current, Sibling write) {
        return new KeyRecord(
                KeyOwnership.OWNED, List.of(write), current.context().with(write.dot()));
    }

    static KeyRecord record(RecordMeta current, Dot dot, TxnWrite write) {
        return record(
                current,
                write.hasValue()
                        ? Sibling.expiring(dot, PeerValueDecoder.bytes(write.getValue()), write.getExpiresAtMillis())
                                .as(ValueTypes.decode(write.getValueType()))
                        : Sibling.tombstone(dot));
    }
}
