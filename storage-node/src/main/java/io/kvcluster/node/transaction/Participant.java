package io.kvcluster.node.transaction;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.consensus.Proposal;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.proto.txn.TxnAttempt;
import io.kvcluster.proto.txn.TxnLock;
import io.kvcluster.proto.txn.TxnSlot;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.proto.txn.TxnStepResult.Status;
import io.kvcluster.proto.txn.TxnWrite;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locks that a leader holds for the transactions of other homes. Confined to the partition's loop.
 *
 * <p><b>Must</b>: a lock ends only on the word of its home, never by a timeout. Its transaction may be committed.
 */
final class Participant {
    private static final Logger LOG = LoggerFactory.getLogger(Participant.class);
    private static final long ASK_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long ASK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long WARN_AFTER_MILLIS = 30_000;

    private final LeaderTerm term;
    private final Map<TxnAttempt, Lock> locks = new LinkedHashMap<>();

    Participant(LeaderTerm term) {
        this.term = term;
    }

    /** {@code Long.MAX_VALUE} if no lock is in the log. */
    long oldestTimestamp() {
        long oldest = Long.MAX_VALUE;
        for (Lock lock : locks.values()) {
            oldest = Math.min(oldest, lock.timestamp);
        }
        return oldest;
    }

    void tick() {
        if (!locks.isEmpty()) {
            List.copyOf(locks.values()).forEach(Lock::tick);
        }
    }

    // --- lock

    void lock(StepRequest request, Map<Key, Boolean> keys) {
        TxnLock wanted = request.step.getLock();
        List<Long> hashes = KeyLocks.hashes(keys.keySet());
        Lock held = locks.get(request.step.getAttempt());
        if (held != null && held.reserved && !wanted.getReserve()) {
            new Acquisition(request, keys, hashes).takeOver(held);
        } else if (held != null || (!wanted.getWait() && !term.locks.areFree(hashes))) {
            request.respond(Status.CONTENDED);
        } else {
            new Acquisition(request, keys, hashes).enqueue();
        }
    }

    void inherit(int slot, TxnSlot value, long timestamp) {
        Lock lock = new Lock(value.getAttempt(), value.getLockedList(), () -> {});
        lock.enterLog(slot, timestamp, value.getReservedBytes());
        lock.askNanos = term.context.clock().nanos();
    }

    /** The steps from a request until its lock is in the log. */
    private final class Acquisition implements Requester {
        private final StepRequest request;
        private final TxnLock wanted;
        private final Map<Key, Boolean> keys;
        private final List<Long> hashes;
        private final KeyLoad load;
        private @Nullable Lock lock;
        private boolean ended;

        Acquisition(StepRequest request, Map<Key, Boolean> keys, List<Long> hashes) {
            this.request = request;
            this.wanted = request.step.getLock();
            this.keys = keys;
            this.hashes = hashes;
            this.load = new KeyLoad(term, this, keys);
        }

        void enqueue() {
            lock = new Lock(request.step.getAttempt(), hashes, this::onGranted);
            lock.acquisition = this;
        }

        void takeOver(Lock reservation) {
            lock = reservation;
            lock.acquisition = this;
            lock.reserved = false;
            onGranted();
        }

        private void onGranted() {
            if (wanted.getReserve()) {
                Objects.requireNonNull(lock).reserve();
                request.respond(Status.RESERVED);
            } else {
                load.promote(this::readValues);
            }
        }

        private void readValues() {
            if (!wanted.getWait() && load.valueBytes() > wanted.getMaxValueBytes()) {
                request.respond(Status.CONTENDED);
                refused(LeaderRefusal.OVERLOADED);
            } else {
                load.readValues(wanted.getMaxValueBytes(), this::propose);
            }
        }

        private void propose() {
            if (ended) {
                return;
            }
            // An operation can copy a value, to change its expiry.
            long diskBytes = wanted.getStoresValues()
                    ? wanted.getPutBytes() + Math.min(load.valueBytes(), wanted.getMaxValueBytes())
                    : 0;
            int slot = term.slots.findFree();
            RecordMeta current = slot < 0 ? null : term.log.latestMeta(term.slots.key(slot));
            if (current == null) {
                refused(slot < 0 ? LeaderRefusal.OVERLOADED : LeaderRefusal.CANNOT_SAY);
            } else if (!refuseIf(obstacle(diskBytes))) {
                term.log
                        .nextDot(Math.max(load.greatestHlc(), current.greatestHlc()), this::propose)
                        .ifPresent(dot -> propose(slot, current, dot, diskBytes));
            }
        }

        /** <b>Must</b>: a node that has drained its writes for a switchover takes no lock that leads to another. */
        private @Nullable LeaderRefusal obstacle(long diskBytes) {
            return wanted.getWrites() && term.log.ring().isReadOnly()
                    ? LeaderRefusal.READ_ONLY
                    : term.log.writeObstacle(wanted.getStoresValues(), diskBytes);
        }

        private void propose(int slot, RecordMeta current, Dot dot, long diskBytes) {
            Map<Key, KeyRecord> records = new LinkedHashMap<>();
            for (Key key : keys.keySet()) {
                // Must: a single leader serves absent keys without a record. After a mode change, quorums could write
                // them.
                if (load.meta(key).ownership() != KeyOwnership.OWNED) {
                    records.put(key, LeaderTerm.record(load.meta(key), Sibling.tombstone(dot)));
                }
            }
            if (records.values().stream().mapToLong(RecordCodec::encodedBytes).sum() > Limits.TXN_ENTRY_BYTES) {
                refused(LeaderRefusal.OVERLOADED); // It fits once their tombstones are collected.
                return;
            }
            TxnSlot value = TxnSlot.newBuilder()
                    .setAttempt(request.step.getAttempt())
                    .addAllLocked(hashes)
                    .setReservedBytes(diskBytes)
                    .build();
            records.put(term.slots.key(slot), Slots.record(current, dot, value));
            TxnStepResult.Builder locked = TxnStepResult.newBuilder()
                    .setStatus(Status.DONE)
                    .setTimestamp(dot.hlc())
                    .addAllKeys(load.states());
            LeaderRefusal why = term.log.propose(records, 0, true, new Proposal() {
                @Override
                public void committed() {
                    load.close();
                    request.respond(locked);
                }
            });
            if (!refuseIf(why)) {
                term.slots.take(slot);
                Objects.requireNonNull(lock).enterLog(slot, dot.hlc(), diskBytes);
            }
        }

        /** The sender's attempt cannot succeed without a connection. */
        boolean isUnwanted() {
            return request.isAbandoned() || !term.context.peers().isUp(request.from);
        }

        @Override
        public boolean isAbandoned() {
            return ended;
        }

        @Override
        public long deadlineNanos() {
            return request.deadlineNanos();
        }

        /** Call only while the lock is not in the log, or when the term has ended. */
        @Override
        public void refused(LeaderRefusal why) {
            if (!ended) {
                ended = true;
                load.close();
                request.refused(why);
                Objects.requireNonNull(lock).remove();
            }
        }
    }

    // --- finish

    /** <b>Must</b>: it affects only the lock of its own attempt. A repeated message would otherwise end a later lock. */
    void finish(StepRequest request, Map<Key, TxnWrite> writes) {
        Lock lock = locks.get(request.step.getAttempt());
        long version = request.step.getFinish().getVersion();
        if (lock != null && lock.isInLog()) {
            lock.waiting.add(request);
            lock.finish(version, writes);
            return;
        }
        if (lock != null) {
            lock.cancel(LeaderRefusal.LOCK_TIMEOUT);
        }
        if (version == 0) {
            request.respond(Status.DONE);
        } else if (term.log.ring().recoveryEpoch() != 0 && !writes.isEmpty()) {
            new FinishWithoutLock(term, request, writes).start();
        } else {
            // Must: a deposed leader may not know of the lock.
            term.log.afterReadIndex(request, () -> request.respond(Status.DONE));
        }
    }

    private final class Lock implements LeaderTerm.Work {
        private final TxnAttempt attempt;
        private final KeyLocks.Ticket ticket;
        private final List<StepRequest> waiting = new ArrayList<>(1);

        /** Null for the lock of an earlier leader. */
        private @Nullable Acquisition acquisition;

        private int slot = -1;
        private long timestamp = Long.MAX_VALUE;
        private long diskBytes;
        private long askNanos;
        private boolean asking;
        private boolean warned;
        private boolean finishing;

        /** It holds its keys only in memory, and waits for the request to lock them. It may end at any time. */
        private boolean reserved;

        Lock(TxnAttempt attempt, List<Long> hashes, Runnable granted) {
            this.attempt = attempt;
            this.ticket = term.locks.enqueue(hashes, granted);
            locks.put(attempt, this);
            term.begin(this);
        }

        boolean isInLog() {
            return slot >= 0;
        }

        void reserve() {
            reserved = true;
            askNanos = term.context.clock().nanos() + ASK_AFTER_NANOS;
        }

        void enterLog(int number, long hlc, long bytes) {
            slot = number;
            timestamp = hlc;
            diskBytes = bytes;
            askNanos = term.context.clock().nanos() + ASK_AFTER_NANOS;
            term.log.memory().chargeUnstored(bytes);
        }

        void tick() {
            waiting.removeIf(StepRequest::isAbandoned);
            boolean reported = isInLog() || reserved;
            if (!reported && Objects.requireNonNull(acquisition).isUnwanted()) {
                cancel(LeaderRefusal.LOCK_TIMEOUT);
            } else if (reported && !finishing && !asking && term.context.clock().nanos() - askNanos >= 0) {
                askHome();
            }
        }

        private void askHome() {
            if (!warned && Hlc.millis(term.log.stateMachine().now()) - Hlc.millis(timestamp) > WARN_AFTER_MILLIS) {
                warned = true;
                LOG.warn(
                        "Partition {}: keys have been locked for {} s by a transaction that the leader of partition {} has not finished",
                        term.partition,
                        WARN_AFTER_MILLIS / 1_000,
                        attempt.getHome());
            }
            asking = true;
            TxnStep ask = TxnStep.newBuilder().setAttempt(attempt).setAsk(true).build();
            term.context
                    .router()
                    .send(
                            attempt.getHome(),
                            ask,
                            term.log.loop(),
                            result -> term.log.run(() -> {
                                asking = false;
                                askNanos = term.context.clock().nanos() + ASK_EVERY_NANOS;
                                if (reserved && result.getStatus() != Status.PENDING) {
                                    cancel(LeaderRefusal.LOCK_TIMEOUT);
                                } else if (isInLog() && result.getStatus() == Status.ABORTED) {
                                    finish(0, Map.of());
                                }
                            }));
        }

        /** <b>Must</b>: it is never refused for lack of disk space or memory, because the keys would stay locked. */
        void finish(long version, Map<Key, TxnWrite> writes) {
            if (finishing) {
                return;
            }
            RecordMeta current = term.log.latestMeta(term.slots.key(slot));
            if (current == null) {
                refuseWaiting(LeaderRefusal.CANNOT_SAY);
                return;
            }
            term.log
                    .nextDot(Math.max(version, current.greatestHlc()), () -> finish(version, writes))
                    .ifPresent(dot -> {
                        Map<Key, KeyRecord> records = new LinkedHashMap<>();
                        for (Map.Entry<Key, TxnWrite> write : writes.entrySet()) {
                            RecordMeta meta = term.log.latestMeta(write.getKey());
                            if (meta == null) {
                                refuseWaiting(LeaderRefusal.CANNOT_SAY);
                                return;
                            }
                            // Must: a delayed request may have locked the key again, after this write and later ones.
                            if (meta.greatestHlc() < version) {
                                records.put(
                                        write.getKey(),
                                        LeaderTerm.record(meta, new Dot(version, dot.actor()), write.getValue()));
                            }
                        }
                        records.put(term.slots.key(slot), Slots.record(current, dot, TxnSlot.getDefaultInstance()));
                        propose(records, version);
                    });
        }

        private void propose(Map<Key, KeyRecord> records, long version) {
            term.log.stateMachine().advanceClockPast(version);
            LeaderRefusal why = term.log.propose(records, version, true, new Proposal() {
                @Override
                public void committed() {
                    term.slots.free(slot);
                    remove();
                    waiting.forEach(request -> request.respond(Status.DONE));
                }
            });
            finishing = why == null;
            if (why != null) {
                refuseWaiting(why);
            }
        }

        private void refuseWaiting(LeaderRefusal why) {
            waiting.forEach(request -> request.refused(why));
            waiting.clear();
        }

        void cancel(LeaderRefusal why) {
            if (acquisition != null) {
                acquisition.refused(why);
            }
        }

        void remove() {
            if (term.end(this)) {
                locks.remove(attempt);
                ticket.release();
                term.log.memory().chargeUnstored(-diskBytes);
            }
        }

        @Override
        public void onTermEnded() {
            cancel(LeaderRefusal.NOT_THE_LEADER);
            refuseWaiting(LeaderRefusal.NOT_THE_LEADER);
            remove();
        }
    }
}
