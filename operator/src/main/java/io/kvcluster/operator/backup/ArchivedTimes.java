package io.kvcluster.operator.backup;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.kvcluster.operator.backup.ArchiveSample.Progress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Derives from successive samples the periods in which all partitions have recovery points. Not thread-safe.
 *
 * <p><b>Must</b>: a period counts only if the same node processes kept every partition within the objective throughout,
 * and have since uploaded a later recovery point. Nodes report no gap for a change of archiver, and lose what they have
 * not uploaded.
 */
final class ArchivedTimes {
    /** Allows for the age of a report, the length of a round, and the offset between the members' clocks. */
    static final Duration MARGIN = Duration.ofSeconds(3);

    /** A cluster is reconciled every 10 s and whenever a report changes. After a longer pause, a change may have been missed. */
    private static final Duration MAX_SAMPLE_DISTANCE = Duration.ofSeconds(15);

    private final RangeSet<Instant> awaitingUpload = TreeRangeSet.create();
    private ArchiveSample previous = ArchiveSample.NONE;
    private Instant previousAt = Instant.EPOCH;
    private Instant steadyFrom = Instant.MAX;
    private Instant undisturbedSince = Instant.MAX;

    /** Returns the periods that this sample confirms, oldest first. They include both ends. */
    List<Range<Instant>> add(ArchiveSample sample, Instant now) {
        boolean disturbed = !follows(previousAt, now)
                || sample.behind()
                || !sample.archivers().keySet().containsAll(previous.archivers().keySet());
        if (disturbed) {
            awaitingUpload.clear();
            undisturbedSince = now;
        }
        ArchiveSample before = previous;
        previous = sample;
        previousAt = now;
        sample.progress().map(Progress::time).ifPresent(time -> {
            boolean steady = !disturbed
                    && sample.archivers().equals(before.archivers())
                    && before.progress()
                            .filter(earlier -> follows(earlier.time(), time))
                            .isPresent();
            if (!steady) {
                steadyFrom = time.plus(MARGIN);
            } else if (time.isAfter(steadyFrom)) {
                awaitingUpload.add(Range.closed(steadyFrom, time));
                steadyFrom = time;
            }
        });
        awaitingUpload.removeAll(sample.gaps());
        return sample.progress()
                .map(progress -> takeUntil(progress.uploaded().minus(MARGIN)))
                .orElse(List.of());
    }

    /** Whether every report since that time was seen, and no archiver was lost or fell behind. */
    boolean isUndisturbedSince(Instant time) {
        return !undisturbedSince.isAfter(time);
    }

    private List<Range<Instant>> takeUntil(Instant time) {
        List<Range<Instant>> taken =
                List.copyOf(awaitingUpload.subRangeSet(Range.atMost(time)).asRanges());
        awaitingUpload.remove(Range.lessThan(time));
        return taken;
    }

    private static boolean follows(Instant earlier, Instant later) {
        return Range.closed(earlier, earlier.plus(MAX_SAMPLE_DISTANCE)).contains(later);
    }
}
