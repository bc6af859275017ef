package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.TxnEvaluator;
import io.kvcluster.node.command.TxnEvaluator.Value;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.TxnCallback;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.version.SiblingMeta;
import io.kvcluster.raft.Term;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs one transaction on the leader of its key (ADR 46). It is evaluated against the whole log and proposed in the same task, so
 * the next transaction on the key need not wait for its commit. Confined to the partition's loop.
 */
final class LeaderTransaction {
    private static final byte[] EMPTY = {};

    private final Loop loop;
    private final RaftReplica replica;
    private final LeaderExecutor executor;
    private final Transaction txn;
    private final Key key;
    private final TxnCallback callback;

    LeaderTransaction(Loop loop, RaftReplica replica, LeaderExecutor executor, Transaction txn, TxnCallback callback) {
        this.loop = loop;
        this.replica = replica;
        this.executor = executor;
        this.txn = txn;
        this.key = txn.key();
        this.callback = callback;
    }

    /** Also restarts the transaction after a wait, because the key may have changed meanwhile. */
    void start() {
        replica.run(() -> attempt(null));
    }

    /** @param loaded the record that the previous attempt read from the store */
    private void attempt(@Nullable KeyRecord loaded) {
        if (!executor.mayServe(callback) || isRefused(replica.writeObstacle(txn.onlyDeletes() ? null : EMPTY))) {
            return;
        }
        RecordMeta current = executor.ownedMetaOrPromote(key, callback, this::start);
        if (current == null) {
            return;
        }
        RaftEntry latest = replica.newest(key);
        KeyRecord record = latest == null ? loaded : latest.record;
        if (!txn.readsValue() || current.valueBytes() == 0) {
            evaluate(current, EMPTY);
        } else if (record != null && record.meta().equals(current)) {
            evaluate(current, record.siblings().getFirst().value());
        } else if (latest != null) {
            executor.afterLatest(key, callback, this::start); // An evicted entry is read back when it is applied.
        } else if (loaded != null) {
            loop.post(this::start); // The key changed during the read.
        } else if (tryHold(current.valueBytes())) {
            executor.readCommitted(key, callback, stored -> attempt(stored == null ? KeyRecord.EMPTY : stored));
        }
    }

    private void evaluate(RecordMeta current, byte[] bytes) {
        Optional<Dot> issued = replica.stateMachine().nextDot(current);
        if (issued.isEmpty()) {
            executor.whenTimestampReserved(current, this::start);
            return;
        }
        Dot dot = issued.get();
        // Must: one clock reading decides all expiries. It is not before the dot, so a kept expiry is after the dot.
        long nowMillis = Hlc.millis(Math.max(dot.hlc(), replica.stateMachine().now()));
        Value before = null;
        if (!current.isDeletedAt(nowMillis)) {
            SiblingMeta live = current.siblings().getFirst();
            before = new Value(bytes, live.dot().hlc(), live.expiryMillis());
        }
        switch (TxnEvaluator.evaluate(txn, before, dot.hlc(), nowMillis)) {
            case TxnEvaluator.Changed changed -> propose(current, dot, changed);
            case TxnEvaluator.Evaluation _
            when current.expiredBy(nowMillis) != 0 -> executor.deleteExpired(key, current, callback, this::start);
            case TxnEvaluator.Failed(Outcome.NotApplied error) -> confirm(() -> callback.failed(error));
            case TxnEvaluator.Unchanged(List<Transaction.Result> results) ->
                confirm(() -> callback.committed(null, results));
        }
    }

    private void propose(RecordMeta current, Dot dot, TxnEvaluator.Changed changed) {
        Value after = changed.after();
        if (isRefused(replica.writeObstacle(after == null ? null : after.bytes()))
                || !tryHold(Outcome.Committed.bytes(changed.results()))) {
            return;
        }
        Sibling sibling =
                after == null ? Sibling.tombstone(dot) : Sibling.expiring(dot, after.bytes(), after.expiresAtMillis());
        KeyRecord record = new KeyRecord(
                KeyOwnership.OWNED, List.of(sibling), current.context().with(dot));
        executor.propose(key, record, callback, () -> callback.committed(record, changed.results()));
    }

    /**
     * <b>Must</b>: a response without an entry waits until leadership is confirmed, and until the entry that it read is
     * committed in the same term. Otherwise it could reveal a stale state, or one that never takes effect.
     */
    private void confirm(Runnable respond) {
        Term term = replica.term();
        RaftEntry latest = replica.newest(key);
        long index = latest == null ? 0 : latest.index;
        Runnable respondInTerm = () -> {
            if (!isRefused(replica.term().equals(term) ? null : LeaderRefusal.NOT_THE_LEADER)) {
                respond.run();
            }
        };
        executor.afterReadIndex(callback, () -> replica.whenCommitted(index, callback::isAbandoned, respondInTerm));
    }

    private boolean tryHold(long bytes) {
        return !isRefused(callback.tryHold(bytes) ? null : LeaderRefusal.OVERLOADED);
    }

    private boolean isRefused(@Nullable LeaderRefusal obstacle) {
        return LeaderExecutor.isRefused(callback, obstacle);
    }
}
