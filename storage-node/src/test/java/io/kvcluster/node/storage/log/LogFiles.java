package io.kvcluster.node.storage.log;

/** Gives tests the paths of log files, so that they can damage the files or check that they exist. */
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

    /** @param name file name without its directory */
    public static boolean isSegment(String name) {
        return SegmentFile.number(name) > 0;
    }

    /** Returns the largest entry payload that compaction can still relocate. */
    public static int largestPayload(int segmentBytes) {
        return segmentBytes
                - SegmentHeader.BYTES
                - CommitBatchBuffer.HEADER_BYTES
                - LogFormat.HEADER_BYTES
                - LogFormat.ALIGN
                - ControlEntryType.RELOCATED_PREFIX_BYTES;
    }
}
