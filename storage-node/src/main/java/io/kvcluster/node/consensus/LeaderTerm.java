package io.kvcluster.node.consensus;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.LogSpace;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.proto.txn.TxnWrite;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Term;
import io.kvcluster.ring.Ring;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What one leader knows about transactions during one term: its locks, its slots, and the work that depends on them
 * (ADR 47). All of it ends with the term, and the next leader rebuilds it from the slots. Confined to the partition's
 * loop.
 */
final class LeaderTerm {
    /** A wait ends this long before its deadline, so that the refusal reaches a node that forwarded the request. */
    private static final long EARLY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Work that cannot continue in another term. */
    interface Work {
        void onTermEnded();
    }

    final RaftContext context;
    final RaftReplica replica;
    final LeaderExecutor executor;
    final int partition;
    final KeyLocks locks = new KeyLocks(this::run);
    final Slots slots;
    final Participant participant;
    final Decisions decisions;
    final ReceiptExpiry expiry;

    private final Supplier<Ring> rings;
    private final Term term;
    private final Set<Work> running = new LinkedHashSet<>();
    private boolean open = true;

    /** The key that a read or a write has reached the front of the queue for, while that operation runs. */
    private @Nullable Key admitted;

    /** The interval of the last marker. */
    private long marked;

    LeaderTerm(RaftContext context, RaftReplica replica, LeaderExecutor executor, int partition, Supplier<Ring> rings) {
        this.context = context;
        this.replica = replica;
        this.executor = executor;
        this.partition = partition;
        this.rings = rings;
        this.term = replica.term();
        this.slots = new Slots(this);
        this.participant = new Participant(this);
        this.decisions = new Decisions(this);
        this.expiry = new ReceiptExpiry(this);
    }

    // --- lifecycle

    Term id() {
        return term;
    }

    Ring ring() {
        return rings.get();
    }

    /** <b>Must</b>: nothing is proposed once this is false. Another leader may have declared the attempts aborted. */
    boolean isOpen() {
        return open;
    }

    /** Runs the task as a task of the group, unless the term has ended by then. */
    void run(Runnable task) {
        replica.run(() -> {
            if (open) {
                task.run();
            }
        });
    }

    /** For periodic work, which simply runs again after a refusal. */
    Requester background() {
        return new Requester() {
            @Override
            public boolean isAbandoned() {
                return !open;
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

    void close() {
        open = false;
        List.copyOf(running).forEach(Work::onTermEnded);
    }

    /** Runs the task shortly before the requester's deadline. */
    Loop.Timer beforeDeadline(Requester requester, Runnable task) {
        long left = Math.max(0, requester.deadlineNanos() - context.clock().nanos());
        return context.loop().schedule(left - Math.min(EARLY_NANOS, left / 4), () -> run(task));
    }

    /** @param markerMillis the distance between markers; 0 if no archive needs them */
    void tick(long markerMillis) {
        // A reservation can precede the node's first transaction entry.
        boolean wanted =
                markerMillis != 0 || !running.isEmpty() || context.support().haveTransactionsStarted();
        if (wanted && !replica.isRecovering()) {
            run(() -> {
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
        long now = replica.stateMachine().now();
        if (markerMillis != 0
                && Hlc.millis(now) / markerMillis > marked
                && context.space().get() != LogSpace.EXHAUSTED
                && !replica.isStalled()
                && replica.writeObstacle(null) == null) {
            marked = Hlc.millis(now) / markerMillis;
            long closed = Math.min(now, participant.oldestTimestamp());
            replica.stateMachine().advanceClockPast(closed);
            replica.propose(RaftEntry.marker(term, closed), new Proposal() {});
        }
    }

    // --- operations on one key

    /** Returns false after refusing the operation, or arranging its retry. */
    boolean isLoaded(Requester requester, Runnable retry) {
        if (slots.load()) {
            return true;
        }
        if (!LeaderExecutor.isRefused(requester, slots.obstacle())) {
            slots.whenLoadEnds(requester, retry);
        }
        return false;
    }

    /** Whether the key is known to have no lock. */
    boolean isFree(Key key) {
        return slots.load() && locks.isFree(key);
    }

    /** Returns false after queueing the retry, which must call this again before it returns. */
    boolean isUnlocked(Key key, Requester requester, Runnable retry) {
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

    /** The key's metadata after the whole log; {@link RecordMeta#EMPTY} if it is absent, and null if it is unreadable. */
    @Nullable RecordMeta latestMeta(Key key) {
        LoggedRecord logged = replica.newest(key);
        if (logged != null) {
            return logged.meta();
        }
        RecordView held = replica.stateMachine().lookup(key);
        RecordMeta meta = held == null ? null : held.meta();
        return meta != null || held == null || replica.stateMachine().damaged() ? meta : RecordMeta.EMPTY;
    }

    /**
     * Reads the key's record after the whole log. The caller must keep the key from changing meanwhile.
     *
     * @param then runs in a task of the group, unless the requester is refused or the term ends
     */
    void readLatest(Key key, Requester requester, Consumer<KeyRecord> then) {
        LoggedRecord logged = replica.newest(key);
        if (logged == null) {
            executor.readCommitted(key, requester, stored -> {
                if (open) {
                    then.accept(stored == null ? KeyRecord.EMPTY : stored);
                }
            });
        } else if (logged.record != null) {
            then.accept(logged.record);
        } else {
            // An evicted entry is read back when it is applied.
            executor.afterLatest(key, requester, () -> run(() -> readLatest(key, requester, then)));
        }
    }

    /** Issues a dot above {@code floor}. If there is none yet, returns empty and runs the retry later. */
    Optional<Dot> nextDot(long floor, Runnable retry) {
        Optional<Dot> dot = replica.stateMachine().nextDot(floor);
        if (dot.isEmpty()) {
            replica.stateMachine()
                    .whenTimestampReserved(floor, () -> context.loop().post(() -> run(retry)));
        }
        return dot;
    }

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

    /** Proposes the records as one entry. Returns null, or the reason for a refusal. The other parameters are those of {@code GroupEntry}. */
    @Nullable LeaderRefusal propose(Map<Key, KeyRecord> records, long clock, boolean urgent, Proposal proposal) {
        Map.Entry<Key, KeyRecord> first = records.entrySet().iterator().next();
        // Such an entry keeps a downgrade possible.
        boolean plain = records.size() == 1 && !InternalKeys.includes(first.getKey());
        Effect.Refused.Cause why = replica.propose(
                plain
                        ? RaftEntry.of(term, first.getKey(), first.getValue())
                        : RaftEntry.ofTransaction(term, records, clock, urgent),
                proposal);
        return why == null ? null : LeaderExecutor.toRefusal(why);
    }
}
