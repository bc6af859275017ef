package io.kvcluster.node.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.LeaderRefusal;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.version.SiblingMeta;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.proto.txn.TxnKeyState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Promotes the keys that a transaction holds in one partition, and reads their states after the whole log. One of
 * them may be a claim, which needs no promotion. Confined to the partition's loop.
 */
final class KeyLoad {
    private final LeaderTerm term;
    private final Requester requester;
    private final Map<Key, Boolean> keys;
    private final Map<Key, RecordMeta> metas = new HashMap<>();
    private final Map<Key, ByteString> values = new HashMap<>();
    private long nowMillis;
    private long chargedBytes;
    private int pending;

    /** @param keys maps each key to whether its value is needed */
    KeyLoad(LeaderTerm term, Requester requester, Map<Key, Boolean> keys) {
        this.term = term;
        this.requester = requester;
        this.keys = keys;
    }

    /** Runs {@code then} when the metadata of all keys is known, unless the requester is refused or abandoned. */
    void promote(Runnable then) {
        keys.keySet().forEach(key -> promote(key, then));
    }

    private void promote(Key key, Runnable then) {
        if (!term.log.isOpen() || requester.isAbandoned()) {
            return;
        }
        if (InternalKeys.includes(key)) {
            term.expiry.load(requester, () -> {
                RecordMeta claim = term.log.latestMeta(key);
                if (!requester.isAbandoned() && !requester.refuseIf(claim == null ? LeaderRefusal.CANNOT_SAY : null)) {
                    onFound(key, claim, then);
                }
            });
        } else {
            onFound(key, term.log.ownedMetaOrPromote(key, requester, () -> promote(key, then)), then);
        }
    }

    private void onFound(Key key, @Nullable RecordMeta meta, Runnable then) {
        if (meta != null && metas.put(key, meta) == null && metas.size() == keys.size()) {
            nowMillis = Hlc.millis(term.log.stateMachine().now());
            then.run();
        }
    }

    /** The size of the values that are needed. */
    long valueBytes() {
        long bytes = 0;
        for (Key key : keys.keySet()) {
            bytes += valueBytes(key);
        }
        return bytes;
    }

    private int valueBytes(Key key) {
        RecordMeta meta = meta(key);
        return Objects.requireNonNull(keys.get(key)) && !isGone(meta)
                ? meta.siblings().getFirst().valueBytes()
                : 0;
    }

    /** A record from before a change of the conflict policy can have older siblings, which do not count. */
    private boolean isGone(RecordMeta meta) {
        SiblingMeta latest = meta.siblings().isEmpty() ? null : meta.siblings().getFirst();
        return latest == null
                || latest.tombstone()
                || (latest.expiryMillis() != 0 && latest.expiryMillis() <= nowMillis);
    }

    /** Reads the values, unless they are larger than the limit. Call after {@link #promote}, and {@link #close} afterwards. */
    void readValues(long maxBytes, Runnable then) {
        long bytes = valueBytes();
        if (bytes == 0 || bytes > maxBytes) {
            then.run();
            return;
        }
        if (requester.refuseIf(term.log.memory().admitsLoad(bytes) ? null : LeaderRefusal.OVERLOADED)) {
            return;
        }
        chargedBytes = bytes;
        term.log.memory().charge(bytes, 0);
        List<Key> wanted =
                keys.keySet().stream().filter(key -> valueBytes(key) > 0).toList();
        pending = wanted.size();
        for (Key key : wanted) {
            term.log.readLatest(key, requester, record -> {
                if (!requester.isAbandoned() && accept(key, record) && --pending == 0) {
                    then.run();
                }
            });
        }
    }

    private boolean accept(Key key, KeyRecord record) {
        if (record.greatestHlc() != meta(key).greatestHlc() || record.siblings().isEmpty()) {
            requester.refused(LeaderRefusal.CANNOT_SAY); // The record was lost since its lookup.
            return false;
        }
        Sibling value = record.siblings().getFirst();
        metas.put(key, record.meta()); // It may have expired and been emptied.
        values.put(key, UnsafeByteOperations.unsafeWrap(value.holder(), value.start(), value.valueBytes()));
        return true;
    }

    RecordMeta meta(Key key) {
        return Objects.requireNonNull(metas.get(key));
    }

    /** It does not change once the values are read. */
    Map<Key, RecordMeta> metas() {
        return metas;
    }

    /** The highest timestamp of any key. */
    long greatestHlc() {
        long greatest = 0;
        for (RecordMeta meta : metas.values()) {
            greatest = Math.max(greatest, meta.greatestHlc());
        }
        return greatest;
    }

    /** In the order of the keys. */
    List<TxnKeyState> states() {
        List<TxnKeyState> states = new ArrayList<>(keys.size());
        for (Key key : keys.keySet()) {
            RecordMeta meta = meta(key);
            TxnKeyState.Builder state = TxnKeyState.newBuilder();
            if (!meta.siblings().isEmpty()) {
                SiblingMeta latest = meta.siblings().getFirst();
                state.setVersion(isGone(meta) ? 0 : latest.dot().hlc())
                        .setGoneVersion(
                                isGone(meta) && !term.log.isPromotedAbsence(latest.dot())
                                        ? latest.dot().hlc()
                                        : 0)
                        .setExpiresAtMillis(latest.expiryMillis())
                        .setValueType(ValueTypes.encode(latest.type()));
            }
            if (InternalKeys.includes(key)) {
                state.setClaimHorizon(term.expiry.horizon());
            }
            states.add(state.setValueBytes(valueBytes(key))
                    .setContextBytes(RecordCodec.encodedBytes(meta.context()))
                    .setValue(values.getOrDefault(key, ByteString.EMPTY))
                    .build());
        }
        return states;
    }

    /** Idempotent. */
    void close() {
        term.log.memory().charge(-chargedBytes, 0);
        chargedBytes = 0;
        values.clear();
    }
}
