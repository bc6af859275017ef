package io.kvcluster.node.storage.index;

import java.util.List;

/**
 * Selects the runs to merge. <b>Must</b>: they are adjacent in age, or an older row would replace a newer one. The
 * policy always selects the newest ones.
 */
final class MergePolicy {
    private static final int MIN_RUNS = 4;

    /** From this number of runs, the newest are merged even if their sizes differ. */
    static final int MANY_RUNS = 16;

    record Size(long bytes, long rows, long removals) {}

    private MergePolicy() {}

    /**
     * Returns how many of the newest runs to merge, or 0.
     *
     * @param runs the runs that are newer than those of any merge in progress, newest first
     * @param all whether they include the oldest run
     * @param freeBytes the space for the output, which is at most as large as the inputs
     */
    static int select(List<Size> runs, boolean all, long freeBytes) {
        int selected = 0;
        long newer = 0;
        long rows = 0;
        long removals = 0;
        for (int count = 1; count <= runs.size(); count++) {
            Size oldest = runs.get(count - 1);
            if (newer + oldest.bytes() > freeBytes) {
                break;
            }
            rows += oldest.rows();
            removals += oldest.removals();
            boolean whole = all && count == runs.size();
            // A row is rewritten only when its run grows by a factor of 3.5, or of 2 if the merge returns space.
            boolean outgrown = count >= MIN_RUNS && 2 * newer >= (whole ? 2 : 5) * oldest.bytes();
            boolean mostlyRemoved = whole && 4 * removals >= rows;
            if (outgrown || mostlyRemoved || (count == MIN_RUNS && runs.size() >= MANY_RUNS)) {
                selected = count;
            }
            newer += oldest.bytes();
        }
        return selected;
    }
}
