package io.kvcluster.node.storage.log;

import io.kvcluster.node.seams.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the segments that compaction removed, so that recovery can distinguish them from lost segments.
 *
 * <p>A segment header holds the end position of the preceding segment. When a segment is removed, that position is
 * preserved here. The record is saved before files are deleted; a listed file that still exists is deleted at the next
 * start.
 *
 * @param gaps unordered; there are no more gaps than remaining segments
 */
record SegmentGaps(List<Gap> gaps) {
    static final String NAME = "compacted";
    private static final Logger log = LoggerFactory.getLogger(SegmentGaps.class);
    private static final SegmentGaps NONE = new SegmentGaps(List.of());

    SegmentGaps {
        gaps = List.copyOf(gaps);
    }

    /**
     * A run of removed segments.
     *
     * @param previous the segment before the gap, or 0 if there is none
     * @param previousEnd number of valid bytes in that segment
     * @param firstLsn the first LSN after that segment, or 0 if unknown
     * @param from the lowest segment number in the gap
     * @param to the highest segment number in the gap
     * @param lastLsn at least the highest LSN in the gap
     * @param hlcFloor HLC timestamps up to this value must not be issued again
     */
    record Gap(int previous, int previousEnd, long firstLsn, int from, int to, long lastLsn, long hlcFloor) {
        boolean contains(int number) {
            return number >= from && number <= to;
        }
    }

    /** Reads the gaps. If the file is absent or damaged, compacted segments count as lost. */
    static SegmentGaps read(Disk disk) throws IOException, StoreException {
        try {
            return SmallFile.read(disk, NAME, SegmentGaps.class).orElse(NONE);
        } catch (StoreException damaged) {
            if (damaged.kind() == StoreException.Kind.NEWER_FORMAT) {
                throw damaged;
            }
            log.error(
                    "Failed to read the list of compacted segments; they will count as missing: {}",
                    damaged.getMessage());
            return NONE;
        }
    }

    void save(Disk disk) throws IOException {
        SmallFile.write(disk, NAME, this);
    }

    void reserveSpace(Disk disk) throws IOException {
        SmallFile.reserve(disk, NAME, this);
    }

    boolean contains(int number) {
        return gaps.stream().anyMatch(gap -> gap.contains(number));
    }

    /** Maps the predecessor named in a segment header to the nearest one that was not compacted. */
    int presentBefore(int previous) {
        return gaps.stream()
                .filter(gap -> gap.contains(previous))
                .findFirst()
                .map(Gap::previous)
                .orElse(previous);
    }

    @Nullable Gap after(int segment) {
        return gaps.stream().filter(gap -> gap.previous == segment).findFirst().orElse(null);
    }

    /**
     * Returns a copy that also records {@code removed}, merging adjacent gaps.
     *
     * @param before the remaining segment that precedes it, or null if there is none
     */
    SegmentGaps with(@Nullable SealedSegment before, SealedSegment removed, long hlcFloor) {
        int previous = before == null ? 0 : before.number();
        Gap left = after(previous);
        Gap right = after(removed.number());
        List<Gap> all = new ArrayList<>(gaps);
        all.remove(left);
        all.remove(right);
        long firstLsn = before == null || before.lastLsn() == SealedSegment.UNKNOWN ? 0 : before.lastLsn() + 1;
        long lastLsn = Math.max(removed.lastLsn(), removed.segment().firstLsn());
        all.add(new Gap(
                previous,
                before == null ? 0 : before.end(),
                left == null ? firstLsn : left.firstLsn,
                left == null ? removed.number() : left.from,
                right == null ? removed.number() : right.to,
                right == null ? lastLsn : Math.max(lastLsn, right.lastLsn),
                hlcFloor));
        return new SegmentGaps(all);
    }

    /** Returns the highest LSN of any removed segment. */
    long lastLsn() {
        // Earlier releases stored Long.MAX_VALUE for a segment without valid entries.
        return gaps.stream()
                .mapToLong(Gap::lastLsn)
                .filter(lsn -> lsn < Long.MAX_VALUE)
                .max()
                .orElse(0);
    }

    long hlcFloor() {
        return gaps.stream().mapToLong(Gap::hlcFloor).max().orElse(0);
    }
}
