package io.kvcluster.node.transaction;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.consensus.Proposal;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.coordinator.GroupLeaders.TxnCallback;
import io.kvcluster.node.coordinator.RequestForm;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.txn.TxnAttempt;
import io.kvcluster.proto.txn.TxnFinish;
import io.kvcluster.proto.txn.TxnKeyState;
import io.kvcluster.proto.txn.TxnLock;
import io.kvcluster.proto.txn.TxnLockKey;
import io.kvcluster.proto.txn.TxnParticipant;
import io.kvcluster.proto.txn.TxnReceipt;
import io.kvcluster.proto.txn.TxnSlot;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.proto.txn.TxnStepResult.Status;
import io.kvcluster.proto.txn.TxnWrite;
import io.kvcluster.ring.Ring;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to run a transaction, on the leader of its home partition (ADR 46 and 47). It holds all keys, evaluates
 * the transaction against the whole log, and proposes one entry, whose commit is the commit point. That entry writes all
 * keys of the home's log, and the next transaction on them need not wait for its commit. Only the partitions of other logs
 * take part in two-phase commit. Confined to the partition's loop.
 *
 * <p><b>Must</b>: while an attempt holds keys, it waits only for keys in higher partitions. Attempts could otherwise
 * wait for each other.
 */
final class LeaderTransaction implements LeaderTerm.Work, Requester {
    /** Limits the memory of the responses while all partitions are asked at once. */
    private static final int PARALLEL_VALUE_BYTES = 32 << 10;

    /**
     * With this many partitions in other logs, an attempt reserves all keys in memory before it locks any. A conflict then wastes no
     * entries, and an ordered attempt need not wait for a commit in each partition.
     */
    private static final int MIN_PARTITIONS_TO_RESERVE = 3;

    private enum Phase {
        /** The other partitions are asked to reserve their keys, and not yet to lock them. */
        RESERVING,
        /** The attempt collects its locks, and then evaluates the transaction. */
        LOCKING,
        /** It holds and waits for no more keys: it was refused, restarted or proposed, or has responded. */
        ENDED
    }

    private final LeaderTerm term;
    private final Transaction txn;
    private final TxnCallback callback;

    /** By partition: maps each key to whether its value is needed. */
    private final NavigableMap<Integer, Map<Key, Boolean>> keys = new TreeMap<>();

    private final @Nullable Receipt receipt;

    /** Null unless the entry also claims the caller's key. It is locked like the other keys. */
    private final @Nullable Key claim;

    /** The key has a claim, or may have had one. */
    private boolean claimed;

    /** The number of partitions in other logs. */
    private final int remotePartitions;

    /** Null if there are none. */
    private final @Nullable TxnAttempt attempt;

    private final KeyLoad home;
    private final Loop.Timer timeout;
    /** The partitions of other logs that were asked for their keys. */
    private final Set<Integer> asked = new TreeSet<>();

    /** By partition: the locks in the other partitions of the home's log. */
    private final Map<Integer, LocalLock> localLocks = new LinkedHashMap<>();

    /** By partition of the home's log: the metadata of its keys. */
    private final Map<Integer, Map<Key, RecordMeta>> metas = new LinkedHashMap<>();

    private final Map<Key, TxnKeyState> states = new LinkedHashMap<>();
    private KeyLocks.@Nullable Ticket homeTicket;
    private KeyLocks.@Nullable Ticket receiptTicket;

    /** The partitions are asked one at a time, in ascending order. */
    private boolean ordered;

    private Phase phase = Phase.LOCKING;

    /** The partitions that have granted the requests of this phase. The locks in the home's log count in both. */
    private int granted;

    /** No attempt of this request was applied, and none can be while this one holds the receipt. */
    private boolean foundNoReceipt;

    private long valueBytes;
    private long chargedBytes;

    /** The version must exceed this. */
    private long floor;

    private ScriptThreads.@Nullable Run scripts;

    /** The effects of a transaction with scripts, once they have run. */
    private @Nullable TxnEffects evaluated;

    private LeaderTransaction(LeaderTerm term, Transaction txn, @Nullable Key claim, TxnCallback callback) {
        this.term = term;
        this.txn = txn;
        this.callback = callback;
        Ring ring = term.log.ring();
        txn.keys()
                .forEach((key, needsValue) -> keys.computeIfAbsent(
                                ring.partitionOf(key.bytes()), _ -> new LinkedHashMap<>())
                        .put(key, needsValue));
        Transaction.Idempotency request = txn.idempotency();
        this.receipt = request == null ? null : new Receipt(term, txn, request);
        this.claim = claim;
        if (claim != null) {
            keys.computeIfAbsent(InternalKeys.partitionOf(claim), _ -> new LinkedHashMap<>())
                    .put(claim, false);
        }
        int remote = 0;
        for (int partition : keys.keySet()) {
            remote += term.log.orders(partition) ? 0 : 1;
        }
        this.remotePartitions = remote;
        this.attempt = remote == 0 ? null : term.decisions.begin();
        this.home = new KeyLoad(term, this, keysOf(term.partition));
        this.timeout = term.beforeDeadline(callback, this::onTimeout);
        term.begin(this);
    }

    /** Call from a task of the group. */
    static void start(LeaderTerm term, Transaction txn, TxnCallback callback) {
        if (txn.hasScripts() && !term.context.scripts().isEnabled()) {
            callback.failed(ScriptThreads.NOT_ON_LEADER);
            return;
        }
        Key claim = txn.ifNew() == Transaction.IfNew.CLAIM_AND_APPLY
                        && txn.idempotency() instanceof Transaction.Idempotency request
                ? InternalKeys.claim(term.log.ring().partitionOf(request.nameBytes()), request)
                : null;
        if (claim != null && !term.log.orders(InternalKeys.partitionOf(claim))) {
            callback.refused(LeaderRefusal.CANNOT_SAY); // The sender has another ring.
            return;
        }
        LeaderTransaction first = new LeaderTransaction(term, txn, claim, callback);
        first.phase = first.remotePartitions >= MIN_PARTITIONS_TO_RESERVE ? Phase.RESERVING : Phase.LOCKING;
        first.lockHome();
    }

    private Map<Key, Boolean> keysOf(int partition) {
        return Objects.requireNonNull(keys.get(partition));
    }

    // --- locking

    /** The first attempt starts here, so that a replay needs no other partition. */
    private void lockHome() {
        List<Long> hashes = KeyLocks.hashes(keysOf(term.partition).keySet());
        boolean contended = !term.locks.areFree(hashes);
        Runnable next = () -> continueAtHome(contended);
        if (receipt == null) {
            homeTicket = term.locks.enqueue(hashes, next);
        } else {
            // Two tickets, because the receipt is held longer. Those of one attempt are adjacent in all queues.
            int[] missing = {2};
            Runnable onTicket = () -> {
                if (--missing[0] == 0) {
                    receipt.read(this, this::mayLoadReceipt, earlier -> replayOr(earlier, next));
                }
            };
            receiptTicket = term.locks.enqueue(KeyLocks.hashes(receipt.keys), onTicket);
            homeTicket = term.locks.enqueue(hashes, onTicket);
        }
    }

    private boolean mayLoadReceipt(long bytes) {
        if (bytes > Limits.TXN_SMALL_RESPONSE_BYTES
                && refuseIf(term.log.memory().admitsLoad(bytes) ? null : LeaderRefusal.OVERLOADED)) {
            return false;
        }
        charge(bytes);
        return true;
    }

    private void replayOr(@Nullable TxnReceipt earlier, Runnable next) {
        if (phase == Phase.ENDED) {
            return;
        }
        if (earlier == null) {
            foundNoReceipt = true;
            if (txn.ifNew() == Transaction.IfNew.REFUSE) {
                confirm(() -> {
                    callback.foundNoReceipt();
                    callback.refused(LeaderRefusal.READ_ONLY); // The coordinator knows why it must not write.
                });
            } else {
                next.run();
            }
            return;
        }
        Outcome.NotApplied reused = Objects.requireNonNull(receipt).checkSameRequest(earlier);
        TxnEffects effects = reused == null ? TxnEffects.of(earlier) : new TxnEffects(reused, 0, List.of(), Map.of());
        if (tryHold(effects)) {
            confirm(() -> {
                if (reused == null) {
                    callback.replaying();
                }
                effects.reportTo(callback);
            });
        }
    }

    /** Under contention, asking all partitions at once would only waste entries. */
    private void continueAtHome(boolean contended) {
        boolean homeIsFirst = keys.firstKey() == term.partition;
        if (!ordered && contended && !homeIsFirst) {
            restartInOrder();
        } else if (!refuseIf(term.log.writeObstacle(!txn.onlyDeletes() && !txn.hasScripts(), 0))) {
            ordered |= homeIsFirst && (contended || keys.size() <= 2);
            home.promote(() -> home.readValues(remainingBytes(), this::onHomeLoaded));
        }
    }

    private void onHomeLoaded() {
        metas.put(term.partition, home.metas());
        if (!ordered) {
            requestAllLocks();
        }
        onLocked(term.partition, home.greatestHlc(), home.states());
    }

    private void requestAllLocks() {
        for (int partition : keys.keySet()) {
            if (!metas.containsKey(partition)) {
                lock(partition);
            }
        }
    }

    /** An attempt that fails after its reservations is followed by one without, which waits for each lock. */
    private void restartInOrder() {
        Phase reached = phase;
        abort();
        LeaderTransaction next = new LeaderTransaction(term, txn, claim, callback);
        next.ordered = true;
        next.phase = reached;
        next.lock(keys.firstKey());
    }

    private void lock(int partition) {
        if (partition == term.partition) {
            lockHome();
        } else if (term.log.orders(partition)) {
            lockLocally(partition);
        } else {
            requestLock(partition);
        }
    }

    private void lockLocally(int partition) {
        Consumer<Runnable> atHome = task -> term.log.runIn(term.partition, () -> {
            if (phase != Phase.ENDED) {
                task.run();
            }
        });
        LocalLock.Listener listener = new LocalLock.Listener() {
            @Override
            public void locked(Map<Key, RecordMeta> found, List<TxnKeyState> read, long timestamp) {
                atHome.accept(() -> {
                    metas.put(partition, found);
                    onLocked(partition, timestamp, read);
                });
            }

            @Override
            public void contended() {
                atHome.accept(LeaderTransaction.this::restartInOrder);
            }

            @Override
            public void refused(LeaderRefusal why) {
                atHome.accept(() -> LeaderTransaction.this.refused(why));
            }
        };
        LocalLock lock = new LocalLock(
                keysOf(partition),
                ordered,
                maxValueBytes(),
                callback.deadlineNanos(),
                !term.log.sharesLoopWith(partition),
                listener);
        localLocks.put(partition, lock);
        term.log.inSameTerm(partition, lock, gate -> lock.start((LeaderTerm) gate));
    }

    private int maxValueBytes() {
        return ordered ? remainingBytes() : PARALLEL_VALUE_BYTES;
    }

    private int remainingBytes() {
        return (int) Math.max(0, Limits.TXN_BYTES - valueBytes);
    }

    private void requestLock(int partition) {
        Map<Key, Boolean> wanted = keysOf(partition);
        TxnLock.Builder lock = TxnLock.newBuilder()
                .setWait(ordered)
                .setReserve(phase == Phase.RESERVING)
                .setMaxValueBytes(maxValueBytes())
                .setWrites(txn.writes())
                .setStoresValues(!txn.onlyDeletes())
                .setPutBytes(txn.putBytes(wanted.keySet()));
        wanted.forEach((key, needsValue) -> lock.addKeys(TxnLockKey.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
                .setNeedsValue(needsValue)));
        asked.add(partition);
        TxnStep step = TxnStep.newBuilder()
                .setAttempt(Objects.requireNonNull(attempt))
                .setLock(lock)
                .build();
        term.context.router().send(partition, step, term.log.loop(), callback.deadlineNanos(), result -> {
            if (phase != Phase.ENDED) {
                term.log.run(() -> onLockResult(partition, result));
            } else if (result.getStatus() == Status.DONE || result.getStatus() == Status.RESERVED) {
                term.decisions.abort(
                        step.getAttempt(), List.of(partition)); // The first abort may have overtaken the request.
            }
        });
    }

    private void onLockResult(int partition, TxnStepResult result) {
        if (phase == Phase.ENDED) {
            return;
        }
        if (result.getStatus() == Status.DONE
                && result.getKeysCount() == keysOf(partition).size()) {
            charge(result.getSerializedSize());
            onLocked(partition, result.getTimestamp(), result.getKeysList());
        } else if (result.getStatus() == Status.RESERVED) {
            onGranted(partition);
        } else if (result.getStatus() == Status.CONTENDED) {
            restartInOrder();
        } else {
            refusedBy(partition, LeaderRefusal.of(result.getStatus()));
        }
    }

    private void onLocked(int partition, long timestamp, List<TxnKeyState> found) {
        Iterator<TxnKeyState> each = found.iterator();
        for (Key key : keysOf(partition).keySet()) {
            TxnKeyState state = each.next();
            if (Objects.equals(key, claim)) {
                claimed = state.getVersion() != 0
                        || term.expiry.mayHaveLost(request().firstAttemptMillis(), state.getClaimHorizon());
            } else {
                states.put(key, state);
                valueBytes += state.getValueBytes();
            }
        }
        floor = Math.max(floor, timestamp);
        onGranted(partition);
    }

    private Transaction.Idempotency request() {
        return Objects.requireNonNull(txn.idempotency());
    }

    private void onGranted(int partition) {
        if (++granted < keys.size()) {
            if (ordered) {
                lock(Objects.requireNonNull(keys.higherKey(partition)));
            }
        } else if (phase == Phase.RESERVING) {
            phase = Phase.LOCKING;
            granted = metas.size();
            ordered = false;
            requestAllLocks();
        } else {
            decide();
        }
    }

    // --- deciding

    /** <b>Must</b>: the version exceeds the timestamps of all locks and keys, so that versions follow the serial order. */
    private void decide() {
        if (phase == Phase.ENDED || callback.isAbandoned()) {
            abort();
            return;
        }
        if (claimed) {
            abort();
            callback.failed(Outcome.NotApplied.reusedKey(request().name()));
            return;
        }
        if (txn.hasScripts() && evaluated == null) {
            runScripts();
            return;
        }
        int slot = attempt == null ? 0 : term.slots.findFree();
        RecordMeta slotMeta =
                attempt == null ? RecordMeta.EMPTY : slot < 0 ? null : term.log.latestMeta(term.slots.key(slot));
        if (slotMeta == null) {
            refused(slot < 0 ? LeaderRefusal.OVERLOADED : LeaderRefusal.CANNOT_SAY);
            return;
        }
        long above = Math.max(Math.max(floor, slotMeta.greatestHlc()), receipt == null ? 0 : receipt.greatestHlc());
        term.log.nextDot(above, this::decide).ifPresent(dot -> {
            // It is not before the dot, so a kept expiry is after the dot.
            long nowMillis =
                    Hlc.millis(Math.max(dot.hlc(), term.log.stateMachine().now()));
            TxnEffects effects = (evaluated == null
                            ? TxnEffects.of(txn, states, dot.hlc(), nowMillis, () -> false)
                            : evaluated.at(dot.hlc(), nowMillis))
                    .withinEntryLimit(txn, states);
            if (!tryHold(effects)) {
                return;
            }
            if (effects.writes().isEmpty() && receipt == null) {
                confirm(() -> effects.reportTo(callback));
            } else {
                propose(effects, dot, slot, slotMeta);
            }
        });
    }

    /** <b>Must</b>: the dot is issued afterwards. Markers and repair assume that an issued timestamp is proposed at once. */
    private void runScripts() {
        long now = Math.max(floor, term.log.stateMachine().now());
        Map<Key, TxnKeyState> found = new LinkedHashMap<>(states);
        Transaction evaluating = txn;
        scripts = term.context
                .scripts()
                .offer(
                        cancelled -> TxnEffects.of(evaluating, found, now, Hlc.millis(now), cancelled),
                        effects -> term.log
                                .loop()
                                .post(() -> term.log.run(() -> {
                                    evaluated = effects;
                                    decide();
                                })));
        if (scripts == null && abort()) {
            callback.failed(ScriptThreads.QUEUE_FULL);
        }
    }

    private void onTimeout() {
        if (scripts == null || evaluated != null) {
            refused(LeaderRefusal.LOCK_TIMEOUT);
        } else if (abort()) {
            callback.failed(scripts.timeout());
        }
    }

    private void propose(TxnEffects effects, Dot dot, int slot, RecordMeta slotMeta) {
        dropValues(); // Their charge could refuse this attempt, and each repetition.
        long receiptBytes = receipt == null ? 0 : effects.resultBytes();
        // Only its run shows whether a script stores a value. Locks are released by scripts that delete.
        boolean onlyDeletes =
                txn.hasScripts() ? effects.writes().values().stream().noneMatch(TxnWrite::hasValue) : txn.onlyDeletes();
        boolean storesValues = !onlyDeletes || receiptBytes > Limits.TXN_SMALL_RESPONSE_BYTES;
        if (refuseIf(term.log.writeObstacle(storesValues, effects.writtenBytes() + receiptBytes))) {
            return;
        }
        if (receipt != null && !term.context.quota().admits(receiptBytes, onlyDeletes || receipt.isReusable())) {
            refused(LeaderRefusal.RECEIPTS_FULL);
            return;
        }
        Map<Key, KeyRecord> records = new LinkedHashMap<>();
        metas.values()
                .forEach(ofPartition -> ofPartition.forEach((key, meta) -> {
                    if (effects.writes().get(key) instanceof TxnWrite write) {
                        records.put(key, LeaderTerm.record(meta, dot, write));
                    } else if (Objects.equals(key, claim)) {
                        records.put(key, Claim.record(meta, dot, new RequestForm(txn).claim(), List.of()));
                    }
                }));
        if (receipt != null) {
            records.put(receipt.key, receipt.record(effects.toReceipt(), dot));
        }
        TxnSlot decision = attempt == null ? null : decision(attempt, effects, dot.hlc());
        if (decision != null) {
            records.put(term.slots.key(slot), Slots.record(slotMeta, dot, decision));
        }
        callback.proposed();
        Map<Integer, Runnable> unlock = new LinkedHashMap<>();
        localLocks.forEach((partition, lock) -> unlock.put(partition, () -> lock.onProposed(dot.hlc())));
        if (refuseIf(term.log.propose(records, 0, !storesValues, unlock, new Commit(effects, slot, decision)))) {
            return;
        }
        localLocks.clear();
        if (decision != null) {
            term.slots.take(slot);
        }
        end(decision == null);
    }

    private List<TxnWrite> writesOf(int partition, TxnEffects effects) {
        return keysOf(partition).keySet().stream()
                .map(effects.writes()::get)
                .filter(Objects::nonNull)
                .toList();
    }

    private TxnSlot decision(TxnAttempt id, TxnEffects effects, long version) {
        TxnSlot.Builder decision = TxnSlot.newBuilder().setAttempt(id);
        if (receipt != null) {
            decision.addAllLocked(KeyLocks.hashes(receipt.keys));
        }
        asked.forEach(partition -> decision.addParticipants(TxnParticipant.newBuilder()
                .setPartition(partition)
                .setFinish(TxnFinish.newBuilder().setVersion(version).addAllWrites(writesOf(partition, effects)))));
        return decision.build();
    }

    /** <b>Must</b>: after the proposal, the attempt aborts only if its entry was replaced. */
    private final class Commit implements Proposal {
        private final TxnEffects effects;
        private final int slot;
        private final @Nullable TxnSlot decision;

        Commit(TxnEffects effects, int slot, @Nullable TxnSlot decision) {
            this.effects = effects;
            this.slot = slot;
            this.decision = decision;
        }

        @Override
        public boolean isAbandoned() {
            return callback.isAbandoned() && (decision == null || !term.log.isOpen());
        }

        /** <b>Must</b>: the response follows the last finish, so that listings, feeds and links then have all writes. */
        @Override
        public void committed() {
            Runnable respond = () -> effects.reportTo(callback);
            if (decision == null) {
                respond.run();
            } else {
                term.decisions.finish(slot, decision, receiptTicket, new Decisions.Client(callback, respond));
            }
        }

        @Override
        public void lost() {
            abortParticipants();
            callback.refused(LeaderRefusal.NOT_THE_LEADER);
        }

        @Override
        public void unknown() {
            callback.unknown();
        }
    }

    /**
     * <b>Must</b>: a response without an entry waits until leadership is confirmed, and until the entries that it read are
     * committed in the same term. Otherwise it could reveal a stale state, or one that never takes effect.
     */
    private void confirm(Runnable respond) {
        term.log.afterWholeLog(this, () -> {
            if (abort()) {
                respond.run();
            }
        });
        releaseHome(true);
    }

    private boolean tryHold(TxnEffects effects) {
        return !refuseIf(
                callback.tryHold(Outcome.Committed.bytes(effects.results())) ? null : LeaderRefusal.OVERLOADED);
    }

    // --- ending

    private void charge(long bytes) {
        chargedBytes += bytes;
        term.log.memory().charge(bytes, 0);
    }

    private void dropValues() {
        home.close();
        states.clear();
        charge(-chargedBytes);
    }

    /** Releases the keys of the home's log. */
    private void releaseHome(boolean withReceipt) {
        localLocks.forEach((partition, lock) -> term.log.runIn(partition, lock::release));
        localLocks.clear();
        if (homeTicket != null) {
            homeTicket.release();
        }
        if (receiptTicket != null && withReceipt) {
            receiptTicket.release();
        }
    }

    private void end(boolean releasesReceipt) {
        phase = Phase.ENDED;
        term.end(this);
        timeout.cancel();
        if (scripts != null) {
            scripts.cancel();
        }
        releaseHome(releasesReceipt);
        dropValues();
    }

    /** Returns false if the attempt had already ended. */
    private boolean abort() {
        if (phase == Phase.ENDED) {
            return false;
        }
        end(true);
        abortParticipants();
        return true;
    }

    private void abortParticipants() {
        if (attempt != null) {
            term.decisions.abort(attempt, asked);
        }
    }

    @Override
    public boolean isAbandoned() {
        return phase == Phase.ENDED;
    }

    @Override
    public long deadlineNanos() {
        return callback.deadlineNanos();
    }

    @Override
    public void refused(LeaderRefusal why) {
        refusedBy(term.partition, why);
    }

    private void refusedBy(int partition, LeaderRefusal why) {
        if (abort()) {
            // A deposed leader may lack the receipt.
            if (foundNoReceipt && term.log.isOpen() && (partition != term.partition || knowsItLeads(why))) {
                callback.foundNoReceipt();
            }
            callback.refusedBy(partition, why);
        }
    }

    private static boolean knowsItLeads(LeaderRefusal why) {
        return why != LeaderRefusal.NOT_THE_LEADER && why != LeaderRefusal.TOO_FEW_REPLICAS;
    }

    @Override
    public void onTermEnded() {
        refused(LeaderRefusal.NOT_THE_LEADER);
    }
}
