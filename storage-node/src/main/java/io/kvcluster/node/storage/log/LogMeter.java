package io.kvcluster.node.storage.log;

import io.kvcluster.node.storage.log.LogReport.Distribution;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Collects the statistics for {@link LogReport}. Confined to the log loop. */
final class LogMeter {
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Log.FsyncListener listener;
    private final Distribution.Counter fsyncNanos = Distribution.Counter.doubling(16_384, 18);
    private final Distribution.Counter batchEntries = Distribution.Counter.doubling(1, 14);
    private int entriesSinceForce;
    private long appendedBytes;
    private long sealedBytes;
    private long forcedAt;
    private long reportedAt;

    LogMeter(Log.FsyncListener listener, List<SealedSegment> sealed) {
        this.listener = listener;
        this.sealedBytes = sealed.stream().mapToLong(SealedSegment::end).sum();
    }

    void recordBatch(int entries) {
        batchEntries.add(entries);
        entriesSinceForce += entries;
    }

    void recordAppend(int bytes) {
        appendedBytes += bytes;
    }

    void recordFsync(long beganAt, long endedAt) {
        long nanos = endedAt - beganAt;
        fsyncNanos.add(nanos);
        listener.onFsync(entriesSinceForce, nanos);
        entriesSinceForce = 0;
        forcedAt = endedAt;
    }

    void recordSegmentRemoved(int bytes) {
        sealedBytes -= bytes;
    }

    void recordSegmentSealed(int bytes) {
        sealedBytes += bytes;
    }

    /** Returns true about once a second while the log is being synced. */
    boolean isReportDue() {
        boolean due = forcedAt - reportedAt >= REPORT_NANOS;
        reportedAt = due ? forcedAt : reportedAt;
        return due;
    }

    LogReport report(int segments, int position, boolean full, SegmentAllocator supply) {
        return new LogReport(
                fsyncNanos.publish(),
                batchEntries.publish(),
                segments,
                appendedBytes,
                sealedBytes + position,
                full,
                supply.freeBytes(),
                supply.totalBytes());
    }
}
