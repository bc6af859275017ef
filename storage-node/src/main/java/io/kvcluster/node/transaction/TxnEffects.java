package io.kvcluster.node.transaction;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.TxnEvaluator;
import io.kvcluster.node.coordinator.GroupLeaders;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.wire.ResponseCodec;
import io.kvcluster.node.wire.TxnCodec;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.proto.txn.TxnKeyState;
import io.kvcluster.proto.txn.TxnReceipt;
import io.kvcluster.proto.txn.TxnWrite;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a transaction, and the writes that it causes in all partitions.
 *
 * @param error null if it succeeded
 * @param version that of its operations' writes; 0 if there are none
 * @param writes includes a tombstone for each expired key, even if the transaction failed
 */
record TxnEffects(
        Outcome.@Nullable NotApplied error, long version, List<Transaction.Result> results, Map<Key, TxnWrite> writes) {
    /** The most that a record takes in an entry besides its key, its value and the previous context. */
    private static final long RECORD_BYTES = 80;

    /** The most that a result takes in a receipt besides its value. */
    private static final long RESULT_BYTES = 40;

    /**
     * <b>Must</b>: one clock reading decides all expiries, and an expired value gets a tombstone. A later leader with a
     * slower clock would otherwise return it again.
     *
     * @param states of all keys
     * @param cancelled see {@code Program.run}
     */
    static TxnEffects of(
            Transaction txn, Map<Key, TxnKeyState> states, long version, long nowMillis, BooleanSupplier cancelled) {
        Map<Key, TxnEvaluator.Value> stored = new HashMap<>();
        Map<Key, TxnWrite> writes = new LinkedHashMap<>();
        states.forEach((key, state) -> {
            long expiry = state.getExpiresAtMillis();
            if (expiry != 0 && (expiry <= nowMillis || state.getVersion() == 0)) {
                writes.put(key, write(key, Optional.empty()));
            } else if (state.getVersion() != 0) {
                stored.put(
                        key,
                        new TxnEvaluator.Value(
                                PeerValueDecoder.bytes(state.getValue()),
                                state.getVersion(),
                                expiry,
                                ValueTypes.decode(state.getValueType())));
            }
        });
        return switch (TxnEvaluator.evaluate(
                txn,
                stored,
                key -> Objects.requireNonNull(states.get(key)).getValueBytes(),
                key -> Objects.requireNonNull(states.get(key)).getGoneVersion(),
                version,
                nowMillis,
                cancelled)) {
            case TxnEvaluator.Failed(Outcome.NotApplied error) -> new TxnEffects(error, 0, List.of(), writes);
            case TxnEvaluator.Succeeded(var changes, var results) -> {
                changes.forEach((key, value) -> writes.put(key, write(key, value)));
                yield new TxnEffects(null, changes.isEmpty() ? 0 : version, results, writes);
            }
        };
    }

    private static TxnWrite write(Key key, Optional<TxnEvaluator.Value> value) {
        TxnWrite.Builder write = TxnWrite.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(key.bytes()));
        value.ifPresent(live -> write.setValue(UnsafeByteOperations.unsafeWrap(live.bytes()))
                .setExpiresAtMillis(live.expiresAtMillis())
                .setValueType(ValueTypes.encode(live.type())));
        return write.build();
    }

    static TxnEffects of(TxnReceipt receipt) {
        return receipt.hasFailure() && ResponseCodec.decode(receipt.getFailure()) instanceof Outcome.NotApplied error
                ? new TxnEffects(error, 0, List.of(), Map.of())
                : new TxnEffects(
                        null, receipt.getResponse().getVersion(), TxnCodec.results(receipt.getResponse()), Map.of());
    }

    /** Returns the effects of an earlier evaluation at a later version. A value that has expired meanwhile is deleted. */
    TxnEffects at(long laterVersion, long nowMillis) {
        Map<Key, TxnWrite> later = new LinkedHashMap<>(writes);
        later.replaceAll((key, write) -> write.getExpiresAtMillis() != 0 && write.getExpiresAtMillis() <= nowMillis
                ? write(key, Optional.empty())
                : write);
        return new TxnEffects(error, version == 0 ? 0 : laterVersion, results, later);
    }

    /** Returns a failure without writes if one Raft entry could not hold these effects. The store would refuse that entry. */
    TxnEffects withinEntryLimit(Transaction txn, Map<Key, TxnKeyState> states) {
        long bytes = resultBytes() + RESULT_BYTES * results.size();
        for (Map.Entry<Key, TxnWrite> write : writes.entrySet()) {
            bytes += RECORD_BYTES
                    + write.getKey().bytes().length
                    + write.getValue().getValue().size()
                    + Objects.requireNonNull(states.get(write.getKey())).getContextBytes();
        }
        if (bytes <= Limits.TXN_ENTRY_BYTES) {
            return this;
        }
        Outcome.NotApplied tooLarge = Outcome.NotApplied.at(
                new Outcome.FailedItem(0, txn.key(), 0),
                Reason.TXN_TOO_LARGE,
                "the transaction's records have " + bytes + " bytes with their version history, more than the limit of "
                        + Limits.TXN_ENTRY_BYTES + "; write fewer keys at once",
                0);
        return new TxnEffects(tooLarge, 0, List.of(), Map.of());
    }

    TxnReceipt.Builder toReceipt() {
        return error == null
                ? TxnReceipt.newBuilder().setResponse(TxnCodec.encode(version, results))
                : TxnReceipt.newBuilder().setFailure(ResponseCodec.encode(error));
    }

    long writtenBytes() {
        return writes.values().stream()
                .mapToLong(write -> write.getValue().size())
                .sum();
    }

    long resultBytes() {
        return results.stream().mapToLong(result -> result.value().length).sum();
    }

    void reportTo(GroupLeaders.TxnCallback callback) {
        if (error == null) {
            callback.committed(version, results);
        } else {
            callback.failed(error);
        }
    }
}
