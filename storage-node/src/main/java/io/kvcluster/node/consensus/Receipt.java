package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.wire.TxnCodec;
import io.kvcluster.proto.txn.TxnReceipt;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The record that keeps the outcome of a request with an idempotency key, in the request's home partition. Confined to
 * that partition's loop.
 *
 * <p><b>Must</b>: it is read against the whole log while its key is held, and written in the entry of the request's
 * writes. A failed evaluation gets one too, or a delayed repetition could apply after the client has seen the failure.
 */
final class Receipt {
    final Key key;

    private final LeaderTerm term;
    private final String name;
    private final long sequence;
    private final ByteString requestHash;
    private RecordMeta current = RecordMeta.EMPTY;

    Receipt(LeaderTerm term, Transaction txn, Transaction.Idempotency request) {
        this.term = term;
        this.key = InternalKeys.receipt(term.partition, request);
        this.name = request.key();
        this.sequence = request.sequence();
        this.requestHash = TxnCodec.hash(txn);
    }

    /**
     * @param mayLoad reserves memory for a receipt of this size, or refuses the requester
     * @param then receives null if the request is new
     */
    void read(Requester requester, LongPredicate mayLoad, Consumer<@Nullable TxnReceipt> then) {
        RecordMeta meta = term.latestMeta(key);
        if (meta == null) {
            requester.refused(LeaderRefusal.CANNOT_SAY);
            return;
        }
        current = meta;
        if (meta.isDeletedAt(Hlc.millis(term.replica.stateMachine().now()))) {
            then.accept(null);
        } else if (mayLoad.test(meta.valueBytes())) {
            term.readLatest(key, requester, record -> {
                TxnReceipt earlier = decode(record);
                if (earlier == null) {
                    requester.refused(LeaderRefusal.CANNOT_SAY);
                } else {
                    then.accept(Long.compareUnsigned(sequence, earlier.getSequence()) > 0 ? null : earlier);
                }
            });
        }
    }

    /** Null if the value is malformed, or was lost or emptied since its lookup. */
    private static @Nullable TxnReceipt decode(KeyRecord record) {
        try {
            return record.valueBytes() == 0
                    ? null
                    : TxnReceipt.parseFrom(record.siblings().getFirst().value());
        } catch (InvalidProtocolBufferException malformed) {
            return null;
        }
    }

    /** Returns the error if the earlier receipt belongs to another request, and otherwise null. */
    Outcome.@Nullable NotApplied checkSameRequest(TxnReceipt earlier) {
        if (earlier.getSequence() == sequence && earlier.getRequestHash().equals(requestHash)) {
            return null;
        }
        return new Outcome.NotApplied(
                Reason.IDEMPOTENCY_KEY_REUSED,
                false,
                earlier.getSequence() == sequence
                        ? "the idempotency key '" + name
                                + "' was used for a different request in the last 10 minutes; use a new key for each request"
                        : "sequence is " + Long.toUnsignedString(sequence) + ", but must be at least "
                                + Long.toUnsignedString(earlier.getSequence())
                                + ", the last one of this idempotency key");
    }

    long greatestHlc() {
        return current.greatestHlc();
    }

    /** Its ownership is that of a released key, so that it is collected after its expiry without another entry. */
    KeyRecord record(TxnReceipt.Builder outcome, Dot dot, long nowMillis) {
        byte[] value = outcome.setRequestHash(requestHash)
                .setSequence(sequence)
                .build()
                .toByteArray();
        return LeaderTerm.record(current, Sibling.expiring(dot, value, nowMillis + Limits.RECEIPT_MILLIS))
                .withOwnership(KeyOwnership.RELEASED);
    }
}
