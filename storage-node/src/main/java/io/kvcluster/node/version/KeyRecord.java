package io.kvcluster.node.version;

import java.util.List;
import java.util.Optional;

/**
 * A replica's complete state of one key. Immutable, and compared by content.
 *
 * @param generation which protocol controls the key
 * @param siblings distinct dots in descending order; empty only in {@link #EMPTY} and after a merge that removed all
 * @param context covers every sibling's dot and every dot that they superseded
 */
public record KeyRecord(int generation, List<Sibling> siblings, Context context) {
    /** A key that was never written. The identity element of a merge. */
    public static final KeyRecord EMPTY = new KeyRecord(0, List.of(), Context.EMPTY);

    /** The partition's group is taking the key over: this replica takes no write of a quorum any more. Never leaves the replica. */
    public static final int FENCED = 1;
    /** The partition's group decides on the key. Beats what replicas decided before, whole. */
    public static final int OWNED = 2;
    /**
     * The group gave a deleted key back to its quorums. It is compared with all others by stamp. Replicas take no write of a quorum before they have
     * collected it, when every one of them has it or had it.
     */
    public static final int RELEASED = 3;

    public KeyRecord {
        List<Sibling> copy = List.copyOf(siblings);
        RecordRules.check(generation, copy, Sibling::dot, context);
        siblings = copy;
    }

    /** Whether a partition's group decides on a key of this generation, or is about to. */
    public static boolean isOfGroup(int generation) {
        return generation != 0 && generation != RELEASED;
    }

    /** The same versions under another owner. */
    public KeyRecord of(int owner) {
        return owner == generation ? this : new KeyRecord(owner, siblings, context);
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

    /** The total size of all values. */
    public long valueBytes() {
        long sum = 0;
        for (Sibling sibling : siblings) {
            sum += sibling.meta().valueBytes();
        }
        return sum;
    }

    public RecordMeta meta() {
        if (siblings.size() == 1) {
            return new RecordMeta(generation, List.of(siblings.getFirst().meta()), context);
        }
        SiblingMeta[] metas = new SiblingMeta[siblings.size()];
        for (int i = 0; i < metas.length; i++) {
            metas[i] = siblings.get(i).meta();
        }
        return new RecordMeta(generation, List.of(metas), context);
    }

    /** See {@link RecordMeta#digest()}. */
    public long digest() {
        return meta().digest();
    }
}
