package io.kvcluster.node.replica;

import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.version.SiblingMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a corrupt record. The index supplies its dots and context, and the values come from the other replicas, even
 * if no single one has them all. A normal merge would ignore those values as already known. A version counts as
 * recovered only if some replica has it or has superseded it.
 */
final class Salvage implements Change {
    private final KeyRecord found;
    private final byte[] encoded;
    private final Change merge;
    private final long lostUpTo;
    private final Consumer<List<Dot>> losing;
    private boolean lost;

    /**
     * @param found the other replicas' records, merged
     * @param merge merges {@code found} with the current record
     * @param lostUpTo a missing version at or below this timestamp exists on no replica; 0 if unknown
     * @param losing receives the discarded dots before the append
     */
    Salvage(KeyRecord found, byte[] encoded, Change merge, long lostUpTo, Consumer<List<Dot>> losing) {
        this.found = found;
        this.encoded = encoded;
        this.merge = merge;
        this.lostUpTo = lostUpTo;
        this.losing = losing;
    }

    @Override
    public Decision decide(@Nullable RecordMeta meta, @Nullable KeyRecord full) {
        if (meta == null || full != null) {
            return merge.decide(meta, full); // the key is gone, or a newer version is pending in memory
        }
        Decision byDots = merge.decide(meta, null);
        if (byDots instanceof Decision.Append) {
            return byDots;
        }
        List<Sibling> whole = new ArrayList<>();
        List<Dot> missing = new ArrayList<>();
        for (SiblingMeta damaged : meta.siblings()) {
            Sibling copy = copyOf(damaged);
            if (copy != null) {
                whole.add(copy);
            } else if (!isSuperseded(meta, damaged)) {
                missing.add(damaged.dot());
            }
        }
        if (missing.isEmpty()) {
            KeyRecord again = new KeyRecord(meta.ownership(), whole, meta.context());
            Decision merged = merge.decide(again.meta(), again);
            return merged instanceof Decision.Covered ? new Decision.Append(again, RecordCodec.encode(again)) : merged;
        }
        if (missing.stream().anyMatch(dot -> dot.hlc() > lostUpTo)) {
            return new Decision.Refuse(Refusal.CANNOT_SAY);
        }
        // Drop the context too: if it covered the lost versions, it would delete any copy that appears later.
        lost = true;
        losing.accept(missing);
        return new Decision.Append(found, encoded);
    }

    /** A leaderless write that a promotion missed covers the promoted version, but does not replace it. */
    private boolean isSuperseded(RecordMeta meta, SiblingMeta damaged) {
        return found.context().covers(damaged.dot())
                && (meta.ownership() != KeyOwnership.OWNED || found.ownership() != KeyOwnership.LEADERLESS);
    }

    /** Whether the appended record discards a version. */
    boolean hasLost() {
        return lost;
    }

    private @Nullable Sibling copyOf(SiblingMeta damaged) {
        if (damaged.tombstone()) {
            return Sibling.emptied(damaged); // the index has all data of a tombstone
        }
        for (Sibling sibling : found.siblings()) {
            if (sibling.dot().equals(damaged.dot())) {
                return sibling;
            }
        }
        return null;
    }
}
