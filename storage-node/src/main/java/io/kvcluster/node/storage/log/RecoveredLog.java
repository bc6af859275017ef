package io.kvcluster.node.storage.log;

import java.util.List;
import java.util.Optional;

/**
 * The result of log recovery. All of its contents are durable.
 *
 * @param sealed the sealed segments in order, without the active one
 * @param format format version of the active segment
 * @param position write offset in the active segment
 * @param lastLsn the last assigned LSN
 * @param hlcFloor HLC timestamps up to this value must not be issued again
 * @param damages losses of data that had been durable
 * @param gaps segments that compaction removed
 */
public record RecoveredLog(
        List<SealedSegment> sealed,
        SegmentFile active,
        int format,
        int position,
        long lastLsn,
        long hlcFloor,
        boolean clean,
        Tail tail,
        List<Damage> damages,
        SegmentGaps gaps) {
    public RecoveredLog {
        sealed = List.copyOf(sealed);
        damages = List.copyOf(damages);
    }

    /** Returns the valid bytes of a segment, or empty if it does not exist. */
    public Optional<Integer> end(int segment) {
        return segment == active.number()
                ? Optional.of(position)
                : sealed.stream()
                        .filter(each -> each.number() == segment)
                        .findFirst()
                        .map(SealedSegment::end);
    }

    /** Returns true if no entry before the position was moved by recovery, and none after it was lost or compacted. */
    public boolean isCompleteAfter(LogPosition from) {
        // Recovery replaces a segment that has no durable entry.
        boolean reached = end(from.segment()).orElse(SegmentHeader.BYTES) >= from.offset() && lastLsn >= from.lsn();
        return reached && damages.isEmpty() && gaps.gaps().stream().allMatch(gap -> gap.to() < from.segment());
    }

    /**
     * The outcome for the unsynced tail.
     *
     * @param copied number of valid entries that were not known to be durable
     * @param lost whether part of the tail was invalid and was discarded
     */
    public record Tail(long copied, boolean lost) {
        static final Tail NONE = new Tail(0, false);
    }

    /**
     * A loss of data that had been durable.
     *
     * @param records number of missing entries, or 0 if unknown
     */
    public record Damage(int segment, long records, String description) {
        static final String DURABLE_RECORDS_LOST = "durable records are corrupt or missing";
    }
}
