package io.kvcluster.node.storage.log;

import java.util.List;

/**
 * One log user's part of a compaction round. It first relocates live entries slice by slice, then selects the dead
 * entries that must be retained.
 */
public interface SegmentRewrite {
    /**
     * Relocates the live entries of a slice and switches to each new location once it is durable. May also append other
     * entries that must be durable before the segment is removed. Runs on the log loop.
     *
     * @param entries the entries of this user's types, in segment order
     * @param relocation tracks the appends of this slice
     */
    void rewrite(List<StoredEntry> entries, Relocation relocation);

    /**
     * Returns true if some dead entries may have to be retained, which {@link #offsetsToRetain} then decides. Runs on the log
     * loop after the last slice.
     */
    boolean hasRetentionCandidates();

    /**
     * Selects the dead entries to retain. Runs once, on a worker.
     *
     * <p><b>Must</b>: an entry that shadows others (a tombstone, a partition drop or a hint acknowledgement) stays in
     * the log while another segment holds an entry that it shadows. A rebuild would otherwise resurrect that entry.
     *
     * @param others summaries of all other segments, including the active one
     * @return the offsets of the entries to retain
     */
    List<Integer> offsetsToRetain(List<SegmentSummary> others);

    /**
     * Returns true if the user has reread the log during this round and may again reference entries that it had
     * dropped. The segment is then kept for now. Runs on the log loop.
     */
    default boolean isOutdated() {
        return false;
    }
}
