package io.kvcluster.node.version;

/** Orders two records by ownership. The record from the later owner replaces the other completely. */
final class Owners {
    private Owners() {}

    /** Positive if the left record wins, negative if the right one does, and 0 if their versions decide. */
    static int compare(RecordMeta left, RecordMeta right) {
        int mine = left.generation();
        int theirs = right.generation();
        if (mine == theirs || (mine != KeyRecord.RELEASED && theirs != KeyRecord.RELEASED)) {
            return Integer.compare(mine, theirs);
        }
        int byStamp = Long.compare(left.greatestHlc(), right.greatestHlc());
        if (byStamp != 0) {
            return byStamp;
        }
        // With equal timestamps, one record was derived from the released one: by a new promotion, or by a fence.
        return mine == KeyRecord.OWNED || theirs == KeyRecord.OWNED
                ? Integer.compare(theirs, mine)
                : Integer.compare(mine, theirs);
    }
}
