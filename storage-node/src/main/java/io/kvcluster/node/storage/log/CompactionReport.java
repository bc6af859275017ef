package io.kvcluster.node.storage.log;

/**
 * Compaction statistics since the store was opened.
 *
 * @param rounds rounds that removed a segment
 * @param aborted rounds that left their segment in place, for example because of corruption or an index rebuild
 * @param rewrittenBytes bytes relocated
 * @param freedBytes total size of the removed segments
 * @param sealedBytes total size of the sealed segments at the last check
 * @param liveBytes live bytes in the sealed segments at the last check
 */
public record CompactionReport(
        long rounds, long aborted, long rewrittenBytes, long freedBytes, long sealedBytes, long liveBytes) {
    static final CompactionReport NONE = new CompactionReport(0, 0, 0, 0, 0, 0);

    /** Returns live bytes divided by sealed bytes, or 1 if there is no sealed segment. */
    public double liveRatio() {
        return sealedBytes == 0 ? 1 : (double) liveBytes / sealedBytes;
    }
}
