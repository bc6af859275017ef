package io.kvcluster.node.storage.log;

import io.kvcluster.node.storage.log.LogEntry.Header;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Distinguishes the unsynced tail of the last segment from corruption.
 *
 * <p>LSNs have no gaps, so a missing entry is identified by its LSN. If that LSN is at or below the highest durable LSN
 * in any batch header, a durable entry was lost, which is corruption. Otherwise the entry was in the unsynced tail.
 * Pages of the tail reach the disk in any order, so valid entries may follow invalid ones there.
 */
final class ActiveSegmentRecovery implements SegmentScan.Visitor {
    private final long firstLsn;
    private long durableLsn;
    private long hlcFloor;
    private long lastLsn;
    private long durableEntries;
    private int durableEnd = SegmentHeader.BYTES;
    private int end = SegmentHeader.BYTES;
    private int lastInvalidEnd = SegmentHeader.BYTES;
    /** Valid entries that are not yet known to be durable. */
    private final ArrayDeque<Header> tail = new ArrayDeque<>();

    /** All arguments come from the segment header. */
    ActiveSegmentRecovery(long firstLsn, long durableLsn, long hlcFloor) {
        this.firstLsn = firstLsn;
        this.durableLsn = durableLsn;
        this.hlcFloor = hlcFloor;
        this.lastLsn = firstLsn - 1;
    }

    @Override
    public void onEntry(Header head, ByteBuffer buffer, int payloadAt) {
        hlcFloor = Math.max(hlcFloor, head.hlc());
        end = head.at().offset() + LogFormat.pad(head.at().length());
        if (head.type() == ControlEntryType.BATCH_HEADER) {
            ControlEntryType.BatchHeader batchHeader = ControlEntryType.readBatchHeader(buffer, payloadAt);
            hlcFloor = Math.max(hlcFloor, batchHeader.hlcFloor());
            if (batchHeader.durableLsn() > durableLsn) {
                durableLsn = batchHeader.durableLsn();
                advanceDurableEnd();
            }
            return;
        }
        Invariant.check(head.lsn() > lastLsn, "LSNs must ascend within a segment");
        lastLsn = head.lsn();
        tail.add(head);
        advanceDurableEnd();
    }

    @Override
    public void onCorruptRange(int from, int to) {
        lastInvalidEnd = Math.max(lastInvalidEnd, to);
    }

    private void advanceDurableEnd() {
        while (!tail.isEmpty() && tail.getFirst().lsn() <= durableLsn) {
            Location at = tail.removeFirst().at();
            durableEntries++;
            durableEnd = at.offset() + LogFormat.pad(at.length());
        }
    }

    /** Returns the highest LSN known to be durable, at least the LSN before the segment's first. */
    long durableLsn() {
        return Math.max(durableLsn, firstLsn - 1);
    }

    long hlcFloor() {
        return hlcFloor;
    }

    /** Returns the LSN of the last valid entry, or the LSN before the segment's first if there is none. */
    long lastLsn() {
        return lastLsn;
    }

    /** Returns the offset at which the durable part ends. */
    int durableEnd() {
        return durableEnd;
    }

    /** Returns the offset at which the last valid entry ends. */
    int end() {
        return end;
    }

    /** Returns the number of durable entries that are missing from this segment. */
    long missingDurableEntries() {
        return durableLsn() - (firstLsn - 1) - durableEntries;
    }

    /** Returns the number of valid entries that are not known to be durable. */
    long tailEntries() {
        return tail.size();
    }

    /** Returns true if data written after the durable part is invalid or missing. */
    boolean tailLost() {
        return lastInvalidEnd > durableEnd || lastLsn - durableLsn() > tail.size();
    }

    /** Returns true if no loss was detected in either the durable part or the tail. */
    boolean isIntact() {
        return missingDurableEntries() == 0 && !tailLost();
    }
}
