package io.kvcluster.node.storage.log;

/** Where tests find the files of a log: to damage them, or to see that they are there. */
public final class LogFiles {
    public static final String DIRECTORY = SegmentFile.DIRECTORY;

    private LogFiles() {}

    public static String segment(int number) {
        return SegmentFile.name(number);
    }

    /** The index file of a segment. */
    public static String index(int number) {
        return SegmentFile.path(number, SegmentIndex.SUFFIX);
    }

    /** @param name without its directory */
    public static boolean isSegment(String name) {
        return SegmentFile.number(name) > 0;
    }

    /** The largest payload of an entry that compaction can still write again. */
    public static int largestPayload(int segmentBytes) {
        return segmentBytes
                - SegmentHeader.BYTES
                - CommitBatchBuffer.HEADER_BYTES
                - LogFormat.HEADER_BYTES
                - LogFormat.ALIGN
                - ControlEntryType.RELOCATED_PREFIX_BYTES;
    }
}
