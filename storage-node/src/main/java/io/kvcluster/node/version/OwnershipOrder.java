package io.kvcluster.node.version;

/** Orders two records by ownership. The record from the later owner replaces the other completely. */
final class OwnershipOrder {
    private OwnershipOrder() {}

    /** Positive if the left record wins, negative if the right one does, and 0 if their versions decide. */
    static int compare(RecordMeta left, RecordMeta right) {
        KeyOwnership mine = left.ownership();
        KeyOwnership theirs = right.ownership();
        if (mine == theirs || (mine != KeyOwnership.RELEASED && theirs != KeyOwnership.RELEASED)) {
            return mine.compareTo(theirs);
        }
        int byTimestamp = Long.compare(left.greatestHlc(), right.greatestHlc());
        if (byTimestamp != 0) {
            return byTimestamp;
        }
        // With equal timestamps, one record was derived from the released one: by a new promotion, or by a fence.
        return mine == KeyOwnership.OWNED || theirs == KeyOwnership.OWNED
                ? theirs.compareTo(mine)
                : mine.compareTo(theirs);
    }
}
