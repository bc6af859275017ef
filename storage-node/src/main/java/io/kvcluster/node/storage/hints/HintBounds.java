package io.kvcluster.node.storage.hints;

import io.kvcluster.node.storage.log.LogConfig;

/**
 * Limits on stored hints. Sizes are measured in the log.
 *
 * @param targetHints maximum number of hints per target store
 * @param targetBytes maximum bytes per target store
 * @param totalHints maximum number of hints in total; each uses about 150 bytes of heap
 * @param totalBytes maximum bytes in total
 */
public record HintBounds(int targetHints, long targetBytes, int totalHints, long totalBytes) {
    /** A page of hints ends once it reaches this size. */
    public static final int PAGE_BYTES = 1 << 20;

    /** Production defaults. */
    public static final HintBounds DEFAULT = new HintBounds(100_000, 512L << 20, 200_000, 1L << 30);

    public HintBounds {
        LogConfig.checkRange("hints.targetHints", targetHints, 1, 10_000_000);
        LogConfig.checkRange("hints.targetBytes", targetBytes, 1, 1L << 40);
        LogConfig.checkRange("hints.totalHints", totalHints, 1, 10_000_000);
        LogConfig.checkRange("hints.totalBytes", totalBytes, 1, 1L << 40);
    }
}
