package io.kvcluster.node.consensus;

import com.google.common.collect.EvictingQueue;
import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.command.RequestContext.Condition;
import io.kvcluster.node.coordinator.GroupLeaders.Callback;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.coordinator.GroupLeaders.Write;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.MalformedRecordException;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.SiblingMeta;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.raft.Effect;
import io.kvcluster.raft.Term;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads and writes on the leader of a partition's group. Conditions are evaluated against the whole log,
 * including uncommitted entries, but no response is sent before the entries that it depends on are committed. Confined
 * to the partition's loop.
 */
final class LeaderExecutor {
    private static final long RETRY_NANOS = 20_000_000;
    private static final RecordMeta ABSENT = KeyRecord.EMPTY.meta();
    private static final Proposal IGNORE_OUTCOME = new Proposal() {};

    private final RaftContext context;
    private final PartitionLog replica;
    private final int partition;
    private final Supplier<Ring> rings;
    private final Supplier<ConflictPolicy> policies;
    /** The operations that wait for each key promotion in progress. */
    private final Map<Key, List<Waiter>> promotions = new HashMap<>();

    /** The latest tombstones that stand for no delete. Enough for all keys of one transaction. */
    private final Queue<Dot> promotedAbsences = EvictingQueue.create(Limits.TXN_KEYS);

    /** Null unless this replica leads. */
    private @Nullable Leadership term;

    private record Leadership(TermLog log, KeyGate gate) {}

    /** @param write null unless the operation can be the key's first entry */
    private record Waiter(
            Requester callback, Runnable retry, @Nullable FirstWrite write) {}

    private record FirstWrite(Write write, Callback callback) {}

    LeaderExecutor(
            RaftContext context,
            PartitionLog replica,
            int partition,
            Supplier<Ring> rings,
            Supplier<ConflictPolicy> policies) {
        this.context = context;
        this.replica = replica;
        this.partition = partition;
        this.rings = rings;
        this.policies = policies;
    }

    /** Call when the leader or the term changes, and when the log closes. */
    void changeTerm() {
        Leadership ended = term;
        term = replica.isLeader() ? beginTerm() : null;
        if (ended != null) {
            ended.log().close();
            ended.gate().onTermEnded();
        }
    }

    private Leadership beginTerm() {
        TermLog log = new TermLog(context, replica, this, partition, rings);
        return new Leadership(log, context.gates().apply(log));
    }

    /** Null unless this replica leads. */
    @Nullable KeyGate gate() {
        return term == null ? null : term.gate();
    }

    /** Runs the task in a task of the group, once this leader may serve and knows its locks. */
    void inTerm(Requester requester, Consumer<KeyGate> task) {
        replica.run(() -> tryInTerm(requester, task));
    }

    /** As {@link #inTerm}, from a task of the group. */
    void tryInTerm(Requester requester, Consumer<KeyGate> task) {
        if (acceptOrRefuse(requester)
                && term != null
                && term.gate().loadOrQueue(requester, () -> tryInTerm(requester, task))) {
            task.accept(term.gate());
        }
    }

    /**
     * Returns false after refusing the operation, or queueing its retry behind the transactions on the key.
     *
     * <p><b>Must</b>: reads wait too. Another partition may already show the writes of the lock's transaction.
     */
    private boolean admitOrQueue(Key key, Requester requester, Runnable retry) {
        return acceptOrRefuse(requester)
                && term != null
                && term.gate().loadOrQueue(requester, retry)
                && term.gate().admitOrQueue(key, requester, retry);
    }

    // --- writes

    void write(Write write, Callback callback) {
        replica.run(() -> tryWrite(write, callback));
    }

    private void tryWrite(Write write, Callback callback) {
        Runnable retry = () -> tryWrite(write, callback);
        if (!admitOrQueue(write.key(), callback, retry) || callback.refuseIf(replica.writeObstacle(write.value()))) {
            return;
        }
        RecordMeta current =
                ownedMetaOrPromote(write.key(), new Waiter(callback, retry, new FirstWrite(write, callback)));
        if (current == null) {
            return;
        }
        Condition condition = write.condition();
        if (condition != null && !condition.holds(version(current))) {
            confirmMismatch(write, condition, callback);
            return;
        }
        Optional<KeyRecord> record = replica.stateMachine().buildRecord(current, write.value(), write.expiry());
        if (record.isEmpty()) {
            whenTimestampReserved(current, () -> write(write, callback));
            return;
        }
        propose(write.key(), record.get(), callback, () -> callback.written(record.get()));
    }

    /** Returns false if the operation has timed out or was refused by this call. */
    private boolean acceptOrRefuse(Requester callback) {
        if (callback.isAbandoned()) {
            return false;
        }
        if (!replica.isLeader()) {
            return !callback.refuseIf(LeaderRefusal.NOT_THE_LEADER);
        }
        return !callback.refuseIf(replica.isRecovering() ? LeaderRefusal.CANNOT_SAY : null);
    }

    static LeaderRefusal toRefusal(Effect.Refused.Cause why) {
        return why == Effect.Refused.Cause.OVERLOADED ? LeaderRefusal.OVERLOADED : LeaderRefusal.NOT_THE_LEADER;
    }

    private void propose(Key key, KeyRecord record, Callback callback, Runnable committed) {
        callback.proposed();
        Effect.Refused.Cause why = replica.propose(key, record, new Proposal() {
            @Override
            public boolean isAbandoned() {
                return callback.isAbandoned();
            }

            @Override
            public void committed() {
                committed.run();
            }

            @Override
            public void lost() {
                callback.refused(LeaderRefusal.NOT_THE_LEADER);
            }

            @Override
            public void unknown() {
                callback.unknown();
            }
        });
        if (why != null) {
            callback.refused(toRefusal(why));
        }
    }

    /**
     * The condition failed against an entry that may never commit. Either report the committed version after a
     * leadership check, or evaluate the write again.
     */
    private void confirmMismatch(Write write, Condition condition, Callback callback) {

        afterReadIndex(
                callback,
                false,
                () -> whenPromotionCommitted(write.key(), callback, () -> tryWrite(write, callback), () -> {
                    LoggedRecord entry = replica.newestCommitted(write.key());
                    KeyRecord committed = entry == null ? null : entry.record;
                    RecordView held = committed == null
                            ? replica.stateMachine().lookup(write.key())
                            : new RecordView(committed.meta(), null);
                    if (held == null) {
                        callback.refused(LeaderRefusal.CANNOT_SAY);
                        return;
                    }
                    RecordMeta meta = held.meta();
                    long version = meta == null ? 0 : version(meta);
                    if (condition.holds(version)) {
                        // an uncommitted entry caused the mismatch
                        afterLatest(write.key(), callback, () -> tryWrite(write, callback));
                    } else if (meta != null && isExpired(meta)) {
                        deleteExpired(write.key(), meta, callback, () -> tryWrite(write, callback));
                    } else {
                        callback.mismatch(version);
                    }
                }));
    }

    /** Runs the task once the key's latest entry is committed or replaced. */
    void afterLatest(Key key, Requester callback, Runnable then) {
        LoggedRecord latest = replica.newest(key);
        if (latest == null) {
            replica.run(then);
        } else {
            replica.share.whenCommitted(latest.entry, callback::isAbandoned, () -> replica.run(then));
        }
    }

    private void whenTimestampReserved(RecordMeta current, Runnable then) {
        replica.stateMachine()
                .whenTimestampReserved(
                        current.greatestHlc(), () -> context.loop().post(then));
    }

    /**
     * A promoted key's first entry holds the result of its quorum writes, so the key cannot be read before that entry
     * commits.
     *
     * @param retry runs after the entry commits, if it is still uncommitted
     * @param now runs if it is already committed
     */
    private void whenPromotionCommitted(Key key, Callback callback, Runnable retry, Runnable now) {
        LoggedRecord latest = replica.newest(key);
        if (latest == null || replica.newestCommitted(key) != null || isStoredAsOwned(key)) {
            now.run();
        } else {
            replica.share.whenCommitted(latest.entry, callback::isAbandoned, () -> replica.run(retry));
        }
    }

    private boolean isStoredAsOwned(Key key) {
        RecordView held = replica.stateMachine().lookup(key);
        RecordMeta meta = held == null ? null : held.meta();
        return meta != null && meta.ownership() == KeyOwnership.OWNED;
    }

    /** The version of the live value; 0 if there is none. */
    private long version(RecordMeta meta) {
        if (meta.siblings().isEmpty()) {
            return 0;
        }
        SiblingMeta latest = meta.siblings().getFirst();
        boolean gone = latest.tombstone()
                || (latest.expiryMillis() != 0
                        && latest.expiryMillis()
                                <= Hlc.millis(replica.stateMachine().now()));
        return gone ? 0 : latest.dot().hlc();
    }

    // --- reads

    void read(Key key, Callback callback) {
        replica.run(() -> tryRead(key, callback));
    }

    void confirmLeadership(Consumer<Boolean> then) {
        replica.run(() -> {
            if (!replica.isLeader() || replica.isRecovering() || replica.share.admission.readObstacle() != null) {
                then.accept(false);
                return;
            }
            replica.share.read(false, new PendingRead() {
                @Override
                public void ready() {
                    then.accept(true);
                }

                @Override
                public void failed() {
                    then.accept(false);
                }
            });
        });
    }

    private void tryRead(Key key, Callback callback) {
        Runnable retry = () -> tryRead(key, callback);
        boolean proceeds = callback.ignoresLocks() ? acceptOrRefuse(callback) : admitOrQueue(key, callback, retry);
        if (proceeds && ownedMetaOrPromote(key, callback, retry) != null) {
            afterReadIndex(
                    callback,
                    false,
                    () -> whenPromotionCommitted(
                            key,
                            callback,
                            () -> tryRead(key, callback),
                            () -> readCommitted(key, callback, record -> respond(key, record, callback))));
        }
    }

    void readCommitted(Key key, Requester callback, Consumer<@Nullable KeyRecord> then) {
        LoggedRecord entry = replica.newestCommitted(key);
        if (entry != null) {
            then.accept(entry.record);
            return;
        }
        replica.stateMachine().read(key, new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                byte[] encoded = held.encoded();
                KeyRecord record;
                try {
                    record = encoded == null ? null : RecordCodec.decode(encoded);
                } catch (MalformedRecordException damaged) {
                    refused(Refusal.CANNOT_SAY);
                    return;
                }
                replica.run(() -> then.accept(record));
            }

            @Override
            public void refused(Refusal why) {
                callback.refused(LeaderRefusal.CANNOT_SAY);
            }
        });
    }

    private void respond(Key key, @Nullable KeyRecord record, Callback callback) {
        long nowMillis = Hlc.millis(replica.stateMachine().now());
        if (record != null && record.meta().expiredBy(nowMillis) != 0) {
            deleteExpired(key, record.meta(), callback, () -> tryRead(key, callback));
        } else {
            callback.read(record, nowMillis);
        }
    }

    private boolean isExpired(RecordMeta meta) {
        return meta.expiredBy(Hlc.millis(replica.stateMachine().now())) != 0;
    }

    /**
     * <b>Must</b>: no response reveals that a value has expired before its deletion is committed. A later leader with a
     * slower clock would otherwise return the value again.
     *
     * @param retry repeats the operation afterwards
     */
    private void deleteExpired(Key key, RecordMeta expired, Callback callback, Runnable retry) {
        RecordMeta current = admitOrQueue(key, callback, retry) ? ownedMetaOrPromote(key, callback, retry) : null;
        if (current == null) {
            return;
        }
        if (current.equals(expired)) {
            if (callback.refuseIf(replica.writeObstacle(null))) {
                return;
            }
            Optional<KeyRecord> deleted = replica.stateMachine().buildRecord(current, null, Expiry.NEVER);
            if (deleted.isEmpty()) {
                whenTimestampReserved(current, () -> replica.run(retry));
                return;
            }
            Effect.Refused.Cause why = replica.propose(key, deleted.get(), IGNORE_OUTCOME);
            if (why != null) {
                callback.refused(toRefusal(why));
                return;
            }
        }
        afterLatest(key, callback, retry);
    }

    /** <b>Must</b>: only the current term counts. The caller has not seen the locks that a later one inherits. */
    void afterReadIndex(Requester callback, boolean wholeLog, Runnable then) {
        if (callback.refuseIf(replica.share.admission.readObstacle())) {
            return;
        }
        Leadership started = term;
        replica.share.read(wholeLog, new PendingRead() {
            @Override
            public void ready() {
                if (started != null && started.log().isOpen()) {
                    then.run();
                } else {
                    failed();
                }
            }

            @Override
            public void failed() {
                callback.refused(LeaderRefusal.NOT_THE_LEADER);
            }
        });
    }

    // --- key promotion and release

    boolean isPromotedAbsence(Dot dot) {
        return promotedAbsences.contains(dot);
    }

    /** As {@link #ownedMetaOrPromote(Key, Waiter)}, for an operation that cannot be the key's first entry. */
    @Nullable RecordMeta ownedMetaOrPromote(Key key, Requester callback, Runnable retry) {
        return ownedMetaOrPromote(key, new Waiter(callback, retry, null));
    }

    /**
     * Returns the latest metadata of a key that the group owns. Otherwise returns null, after either refusing the
     * operation or scheduling its retry to run once the key is promoted.
     */
    private @Nullable RecordMeta ownedMetaOrPromote(Key key, Waiter waiter) {
        Requester callback = waiter.callback();
        if (!replica.isLeader()) {
            callback.refused(LeaderRefusal.NOT_THE_LEADER);
            return null;
        }
        LoggedRecord entry = replica.newest(key);
        if (entry != null) {
            if (!entry.isRelease || isOnlyWriter()) {
                return entry.meta();
            }
            replica.share.storeNow(); // store the release now; the key can be promoted again afterwards
            context.loop().schedule(RETRY_NANOS, () -> replica.run(waiter.retry()));
            return null;
        }
        RecordView held = replica.stateMachine().lookup(key);
        if (held == null) {
            callback.refused(LeaderRefusal.CANNOT_SAY);
            return null;
        }
        RecordMeta meta = held.meta();
        boolean released = meta != null && meta.ownership() == KeyOwnership.RELEASED;
        if (meta != null && (meta.ownership() == KeyOwnership.OWNED || (released && isOnlyWriter()))) {
            return meta;
        }
        if (meta == null && isOnlyWriter()) {
            return callback.refuseIf(replica.stateMachine().damaged() ? LeaderRefusal.CANNOT_SAY : null)
                    ? null
                    : ABSENT;
        }
        if (!policies.get().equals(ConflictPolicy.LAST_WRITER_WINS)) {
            callback.refused(LeaderRefusal.NEEDS_LAST_WRITER_WINS);
        } else {
            promote(key, meta == null ? 0 : meta.valueBytes(), waiter);
        }
        return null;
    }

    /**
     * In single-leader mode the local replica has every earlier quorum write, so a promotion need not query other
     * replicas.
     *
     * <p><b>Must</b>: false once quorum writes may resume, because an uncommitted entry could then hide an acknowledged
     * write.
     */
    private boolean isOnlyWriter() {
        Ring ring = rings.get();
        return ring.hasSingleLeader(partition)
                && (ring.targetHasSingleLeader(partition)
                        || ring.move(partition).getPhase() == MovePhase.COPY);
    }

    /**
     * Releases a deleted key to leaderless quorums, so that its tombstone can be collected. Requires last-writer-wins,
     * because the key could not be promoted again under another policy.
     */
    void release(Key key) {
        replica.run(() -> {
            RecordView held = replica.stateMachine().lookup(key);
            boolean may = term != null
                    && !replica.isRecovering()
                    && term.gate().isFree(key)
                    && replica.writeObstacle(null) == null
                    && replica.newest(key) == null
                    && !promotions.containsKey(key)
                    && policies.get().equals(ConflictPolicy.LAST_WRITER_WINS);
            RecordMeta meta = held == null ? null : held.meta();
            if (may && meta != null && meta.ownership() == KeyOwnership.OWNED && version(meta) == 0) {
                Optional<KeyRecord> gone = replica.stateMachine().buildRecord(meta, null, Expiry.NEVER);
                if (gone.isPresent()) {
                    context.recentPromotions().remove(key);
                    replica.propose(key, gone.get().withOwnership(KeyOwnership.RELEASED), IGNORE_OUTCOME);
                } else {
                    whenTimestampReserved(meta, () -> release(key));
                }
            }
        });
    }

    /** @param valueBytes the size of the local value, as an estimate of each replica's response */
    private void promote(Key key, long valueBytes, Waiter waiter) {
        List<Waiter> waiting = promotions.get(key);
        if (waiting != null) {
            waiting.add(waiter);
            return;
        }
        Ring ring = rings.get();
        KeyPromotion promotion =
                new KeyPromotion(context, replica, ring, partition, isOnlyWriter(), key, new PromotionListener(key));
        long bytes = valueBytes * ring.holders(partition).size();
        if (waiter.callback().refuseIf(replica.writeObstacle(null))
                || waiter.callback()
                        .refuseIf(bytes > 0 && !context.memory().admitsValue(bytes) ? LeaderRefusal.OVERLOADED : null)
                || waiter.callback()
                        .refuseIf(
                                promotion.canFinishWith(context.peers()::isUp)
                                        ? null
                                        : LeaderRefusal.TOO_FEW_REPLICAS)) {
            return;
        }
        // A replica may be reconnecting, or about to be marked down.
        if (!promotion.canFinishWith(context.peers()::isLinked)
                || !context.promotions().tryLead(replica.stateMachine(), key)) {
            context.loop().schedule(RETRY_NANOS, () -> replica.run(waiter.retry()));
            return;
        }
        promotions.put(key, new ArrayList<>(List.of(waiter)));
        promotion.start(bytes);
    }

    /** Proposes the first entry of a key once its replicas are fenced. */
    private final class PromotionListener implements KeyPromotion.Listener {
        private final Key key;

        PromotionListener(Key key) {
            this.key = key;
        }

        @Override
        public boolean isWanted() {
            List<Waiter> waiting = promotions.get(key);
            if (waiting == null) {
                return false;
            }
            waiting.removeIf(waiter -> waiter.callback().isAbandoned());
            return !waiting.isEmpty();
        }

        @Override
        public void fenced(KeyRecord merged) {
            Runnable promoted = whenPromoted(merged);
            if (merged.siblings().isEmpty() && proposeFirstWrite(merged.meta(), promoted)) {
                retryWaiting(key);
                return;
            }
            Optional<KeyRecord> adopted = firstOwnedRecord(merged);
            if (adopted.isEmpty()) {
                whenTimestampReserved(merged.meta(), () -> replica.run(() -> retryWaiting(key)));
                return;
            }
            if (merged.siblings().isEmpty()) {
                adopted.get().greatest().ifPresent(promotedAbsences::add);
            }
            Effect.Refused.Cause why = replica.propose(key, adopted.get(), new Proposal() {
                @Override
                public void committed() {
                    promoted.run();
                }
            });
            if (why == null) {
                retryWaiting(key);
            } else {
                outdated();
            }
        }

        /**
         * Returns the task to run once the key's first entry is committed.
         *
         * <p><b>Must</b>: the horizon includes the watermark. A write below it may have been read, deleted and collected.
         */
        private Runnable whenPromoted(KeyRecord merged) {
            Term promotedIn = replica.term();
            Outcome.Promotion found = new Outcome.Promotion(
                    merged.greatest().map(Dot::hlc).orElse(0L),
                    Math.max(merged.greatestHlc(), replica.stateMachine().repairedUpTo()));
            return () -> {
                context.recentPromotions().add(key, promotedIn, found);
                context.events().keyPromoted(partition);
            };
        }

        /** An absent key has nothing to adopt, so a waiting write can be its first entry. Returns false if there is no such write. */
        private boolean proposeFirstWrite(RecordMeta absent, Runnable promoted) {
            List<Waiter> waiting = Objects.requireNonNull(promotions.get(key));
            FirstWrite candidate = waiting.getFirst().write();
            if (candidate == null) {
                return false;
            }
            Write write = candidate.write();
            if ((write.condition() != null && !write.condition().holds(0))
                    || replica.writeObstacle(write.value()) != null) {
                return false;
            }
            Optional<KeyRecord> record = replica.stateMachine().buildRecord(absent, write.value(), write.expiry());
            record.ifPresent(first -> {
                waiting.removeFirst();
                Callback callback = candidate.callback();
                propose(key, first, callback, () -> {
                    promoted.run();
                    callback.written(first);
                });
            });
            return record.isPresent();
        }

        @Override
        public void outdated() {
            context.loop().schedule(RETRY_NANOS, () -> retryWaiting(key));
        }
    }

    /**
     * An absent key is promoted as a tombstone with a timestamp. Without one, a leftover copy of the record would win
     * over any later write. Returns empty while no timestamp is available.
     */
    private Optional<KeyRecord> firstOwnedRecord(KeyRecord merged) {
        return merged.siblings().isEmpty()
                ? replica.stateMachine().buildRecord(merged.meta(), null, Expiry.NEVER)
                : Optional.of(merged.withOwnership(KeyOwnership.OWNED));
    }

    /** Retries the waiting operations after the current task. */
    private void retryWaiting(Key key) {
        List<Waiter> waiting = promotions.remove(key);
        if (waiting != null) {
            waiting.forEach(waiter -> replica.run(waiter.retry()));
        }
    }
}
