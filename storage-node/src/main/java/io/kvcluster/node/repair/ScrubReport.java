package io.kvcluster.node.repair;

/**
 * An immutable snapshot of the most recent scrub.
 *
 * @param remaining number of remaining partitions; 0 if no scrub is running
 * @param done number of completed partitions
 * @param damaged number of corrupt records found
 * @param startedMillis Unix time; 0 if there has been no scrub since startup
 * @param endedMillis Unix time; 0 while the scrub is running
 */
public record ScrubReport(
        int remaining, int done, long records, long bytes, long damaged, long startedMillis, long endedMillis) {
    public static final ScrubReport NONE = new ScrubReport(0, 0, 0, 0, 0, 0, 0);

    ScrubReport withRemaining(int partitions) {
        return new ScrubReport(partitions, done, records, bytes, damaged, startedMillis, endedMillis);
    }

    ScrubReport plusRead(int moreRecords, long moreBytes, int moreDamaged) {
        return new ScrubReport(
                remaining, done, records + moreRecords, bytes + moreBytes, damaged + moreDamaged, startedMillis, 0);
    }

    ScrubReport plusPartitionDone() {
        return new ScrubReport(remaining, done + 1, records, bytes, damaged, startedMillis, endedMillis);
    }

    ScrubReport ended(long millis) {
        return new ScrubReport(0, done, records, bytes, damaged, startedMillis, millis);
    }

    /** Combines the reports of two loops, using the earlier start and the later end. */
    ScrubReport plus(ScrubReport other) {
        if (startedMillis == 0 || other.startedMillis == 0) {
            return startedMillis == 0 ? other : this;
        }
        boolean over = endedMillis > 0 && other.endedMillis > 0;
        return new ScrubReport(
                remaining + other.remaining,
                done + other.done,
                records + other.records,
                bytes + other.bytes,
                damaged + other.damaged,
                Math.min(startedMillis, other.startedMillis),
                over ? Math.max(endedMillis, other.endedMillis) : 0);
    }
}
