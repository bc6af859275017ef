package io.kvcluster.node.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.wire.TxnCodec;
import io.kvcluster.proto.txn.TxnReceipt;
import java.util.List;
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
    /** The form of the keys that the Java client chooses. */
    private static final int UUID_CHARACTERS = 36;

    /** The key under which it is written. */
    final Key key;

    /** The keys under which an earlier attempt may have written it, starting with {@link #key}. */
    final List<Key> keys;

    private final LeaderTerm term;
    private final String name;
    private final long sequence;
    private final long firstAttemptMillis;
    private final ByteString requestHash;
    private RecordMeta current = RecordMeta.EMPTY;
    private long greatestHlc;

    Receipt(LeaderTerm term, Transaction txn, Transaction.Idempotency request) {
        this.term = term;
        this.keys = keys(term, request);
        this.key = keys.getFirst();
        this.name = request.name();
        this.firstAttemptMillis = request.firstAttemptMillis();
        this.sequence = request.sequence();
        this.requestHash = TxnCodec.hash(txn);
    }

    /**
     * A library's random key belongs to no identity, because its client gains or loses one when authentication is turned on
     * or off. Stored receipts of release 1.0.0 and earlier can belong to the identity.
     */
    private static List<Key> keys(LeaderTerm term, Transaction.Idempotency request) {
        Key own = InternalKeys.receipt(term.partition, request);
        if (request.sequence() == 0 || request.caller().isEmpty() || !isUuid(request.key())) {
            return List.of(own);
        }
        Key shared = InternalKeys.receipt(term.partition, request.as(request.key(), ""));
        return List.of(shared, own);
    }

    private static boolean isUuid(String key) {
        return key.length() == UUID_CHARACTERS
                && key.charAt(8) == '-'
                && key.charAt(13) == '-'
                && key.charAt(14) == '4';
    }

    /**
     * @param mayLoad reserves memory for a receipt of this size, or refuses the requester
     * @param then receives null if the request is new
     */
    void read(Requester requester, LongPredicate mayLoad, Consumer<@Nullable TxnReceipt> then) {
        Key latest = key;
        RecordMeta meta = RecordMeta.EMPTY;
        for (Key each : keys) {
            RecordMeta found = term.log.latestMeta(each);
            if (found == null) {
                requester.refused(LeaderRefusal.CANNOT_SAY);
                return;
            }
            current = each.equals(key) ? found : current;
            if (found.valueBytes() > 0 && found.greatestHlc() > meta.greatestHlc()) {
                latest = each;
                meta = found;
            }
        }
        greatestHlc = Math.max(current.greatestHlc(), meta.greatestHlc());
        if (sequence == 0 && meta.greatestHlc() <= term.context.forgottenHlc().get()) {
            meta = RecordMeta.EMPTY;
        }
        // The receipt of an earlier release has an expiry, and counts for as long as it has its bytes.
        if (meta.valueBytes() == 0) {
            onAbsent(requester, then);
        } else if (mayLoad.test(meta.valueBytes())) {
            term.log.readLatest(latest, requester, record -> {
                TxnReceipt earlier = decode(record);
                if (earlier == null) {
                    requester.refused(LeaderRefusal.CANNOT_SAY);
                } else if (Long.compareUnsigned(sequence, earlier.getSequence()) > 0) {
                    onAbsent(requester, then);
                } else {
                    then.accept(earlier);
                }
            });
        }
    }

    private void onAbsent(Requester requester, Consumer<@Nullable TxnReceipt> then) {
        if (firstAttemptMillis == 0) {
            then.accept(null);
            return;
        }
        term.expiry.load(requester, () -> {
            if (term.expiry.mayHaveLost(firstAttemptMillis)) {
                requester.refused(LeaderRefusal.RECEIPT_EXPIRED);
            } else {
                then.accept(null);
            }
        });
    }

    /** Whether a small receipt would not add to the stored ones for long: a library overwrites its own. */
    boolean isReusable() {
        return sequence != 0;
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
        if (earlier.getSequence() == sequence) {
            return Outcome.NotApplied.reusedKey(name);
        }
        return new Outcome.NotApplied(
                Reason.IDEMPOTENCY_KEY_REUSED,
                false,
                "sequence is " + Long.toUnsignedString(sequence) + ", but must be at least "
                        + Long.toUnsignedString(earlier.getSequence())
                        + ", the last one of this idempotency key");
    }

    long greatestHlc() {
        return greatestHlc;
    }

    KeyRecord record(TxnReceipt.Builder outcome, Dot dot) {
        byte[] value = outcome.setRequestHash(requestHash)
                .setSequence(sequence)
                .build()
                .toByteArray();
        return record(current, Sibling.value(dot, value));
    }

    /** A receipt or a claim has the ownership of a released key, so that its tombstone is collected without another entry. */
    static KeyRecord record(RecordMeta current, Sibling write) {
        return LeaderTerm.record(current, write).withOwnership(KeyOwnership.RELEASED);
    }
}
