package io.kvcluster.node.version;

import java.util.List;
import java.util.Optional;

/**
 * A record without its values. The index stores it, and it is usually enough to decide whether an incoming record is
 * new.
 */
public record RecordMeta(KeyOwnership ownership, List<SiblingMeta> siblings, Context context) {
    public static final RecordMeta EMPTY = new RecordMeta(KeyOwnership.LEADERLESS, List.of(), Context.EMPTY);

    public RecordMeta {
        List<SiblingMeta> copy = List.copyOf(siblings);
        RecordRules.check(copy, SiblingMeta::dot, context);
        siblings = copy;
    }

    /** The highest dot; empty if there are no siblings. */
    public Optional<Dot> greatest() {
        return siblings.isEmpty()
                ? Optional.empty()
                : Optional.of(siblings.getFirst().dot());
    }

    /** The highest timestamp in the record. The key's next timestamp must exceed it. */
    public long greatestHlc() {
        return context.greatestHlc();
    }

    /** The latest expiry at or before the HLC time {@code nowMillis}; 0 if no sibling has expired. */
    public long expiredBy(long nowMillis) {
        long latest = 0;
        for (SiblingMeta sibling : siblings) {
            if (sibling.expiryMillis() <= nowMillis) {
                latest = Math.max(latest, sibling.expiryMillis());
            }
        }
        return latest;
    }

    /** The earliest expiry at or after {@code fromMillis}; 0 if there is none. */
    public long firstExpiryFrom(long fromMillis) {
        long first = 0;
        for (int i = 0; i < siblings.size(); i++) {
            long expiry = siblings.get(i).expiryMillis();
            if (expiry != 0 && expiry >= fromMillis && (first == 0 || expiry < first)) {
                first = expiry;
            }
        }
        return first;
    }

    /** Whether every sibling is a tombstone, or has expired at or before the HLC time {@code millis}. */
    public boolean isDeletedAt(long millis) {
        for (SiblingMeta sibling : siblings) {
            if (!sibling.tombstone() && (sibling.expiryMillis() == 0 || sibling.expiryMillis() > millis)) {
                return false;
            }
        }
        return true;
    }

    /** Whether a sibling is that write, emptied or not. */
    public boolean hasWrite(SiblingMeta write) {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).isSameWrite(write)) {
                return true;
            }
        }
        return false;
    }

    /** The total size of all values. */
    public long valueBytes() {
        long sum = 0;
        for (SiblingMeta sibling : siblings) {
            sum += sibling.valueBytes();
        }
        return sum;
    }

    /**
     * A 64-bit hash of the ownership, dots and context. Replicas with equal digests hold the same record. It is part of
     * the peer protocol and must not change between releases.
     */
    public long digest() {
        return digestAs(ownership);
    }

    /** Like {@link #digest}, but unaffected by a promotion, which changes no version. */
    public long versionsDigest() {
        return digestAs(KeyOwnership.LEADERLESS);
    }

    private long digestAs(KeyOwnership owner) {
        Hash64 hash = new Hash64().add(owner.code()).add(siblings.size());
        for (int i = 0; i < siblings.size(); i++) {
            hash.add(siblings.get(i).dot());
        }
        for (int i = 0; i < context.entries().size(); i++) {
            Context.Entry entry = context.entries().get(i);
            hash.add(entry.hlc(), entry.actor());
        }
        return hash.value();
    }
}
