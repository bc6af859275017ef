package io.kvcluster.node.version;

import java.util.Comparator;
import java.util.List;

/**
 * Keeps only the sibling with the highest dot. The merge is a lexicographic join: ownership decides first, then the
 * dot, and only records with the same dot merge their contexts. The loser's context is not merged, because the winner's
 * author had not seen it.
 */
record LastWriterWins() implements ConflictPolicy {
    private static final Comparator<Dot> ABSENT_FIRST = Comparator.nullsFirst(Comparator.naturalOrder());

    @Override
    public Merged merge(KeyRecord left, KeyRecord right) {
        int order = compare(left.meta(), right.meta());
        if (order != 0) {
            KeyRecord winner = order > 0 ? left : right;
            KeyRecord loser = order > 0 ? right : left;
            return new Merged(view(winner), discarded(loser.meta(), winner.context()), false);
        }
        Context context = left.context().merge(right.context());
        if (left.siblings().isEmpty()) {
            return new Merged(new KeyRecord(left.ownership(), List.of(), context), 0, false);
        }
        Sibling one = left.siblings().getFirst();
        Sibling other = right.siblings().getFirst();
        int ofOneDot = Sibling.compareWithSameDot(one, other);
        Sibling kept = ofOneDot >= 0 ? one : other;
        return new Merged(
                new KeyRecord(left.ownership(), List.of(kept), context),
                0,
                ofOneDot != 0 && !one.meta().differsOnlyByEmptying(other.meta()));
    }

    @Override
    public MetaMerge merge(RecordMeta current, KeyRecord incoming) {
        RecordMeta offered = incoming.meta();
        int order = compare(current, offered);
        if (order > 0) {
            return new MetaMerge.CurrentCovers(discarded(offered, current.context()));
        }
        if (order < 0) {
            return new MetaMerge.IncomingWins(
                    new Merged(view(incoming), discarded(current, incoming.context()), false));
        }
        if (differ(current, offered)) {
            // Two writes share a dot, or one is emptied. The full merge picks the same one on every replica.
            return new MetaMerge.NeedsBoth();
        }
        // A record written under another policy may have older siblings. Drop them too, or the replicas would never
        // converge.
        if (current.context().covers(offered.context()) && current.siblings().size() <= 1) {
            return new MetaMerge.CurrentCovers(0);
        }
        KeyRecord kept = view(incoming);
        Context context = current.context().merge(incoming.context());
        return new MetaMerge.IncomingWins(
                new Merged(new KeyRecord(kept.ownership(), kept.siblings(), context), 0, false));
    }

    @Override
    public Write write(KeyRecord current, Sibling added, Context seen) {
        Context context = WriteContexts.after(current, added, seen);
        return new Write.Written(new KeyRecord(current.ownership(), List.of(added), context), false);
    }

    @Override
    public KeyRecord view(KeyRecord record) {
        return record.siblings().size() <= 1
                ? record
                : new KeyRecord(record.ownership(), List.of(record.siblings().getFirst()), record.context());
    }

    /** Compares by ownership, then by highest dot. */
    private static int compare(RecordMeta left, RecordMeta right) {
        int byOwner = OwnershipOrder.compare(left, right);
        return byOwner != 0
                ? byOwner
                : ABSENT_FIRST.compare(
                        left.greatest().orElse(null), right.greatest().orElse(null));
    }

    private static boolean differ(RecordMeta left, RecordMeta right) {
        return !left.siblings().isEmpty()
                && !left.siblings().getFirst().equals(right.siblings().getFirst());
    }

    private static int discarded(RecordMeta loser, Context winner) {
        int discarded = 0;
        for (SiblingMeta sibling : loser.siblings()) {
            discarded += winner.covers(sibling.dot()) ? 0 : 1;
        }
        return discarded;
    }
}
