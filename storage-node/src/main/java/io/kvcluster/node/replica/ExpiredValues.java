package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.replica.Change.Decision;
import io.kvcluster.node.storage.RecordStore.Scan;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.version.SiblingMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Scans one partition's replica and {@linkplain Sibling#emptied empties} its expired values, so that compaction reclaims
 * their bytes without the watermark (ADR 17). Confined to the partition's loop.
 */
public final class ExpiredValues {
    /** A slice ends once it has to read this many bytes of records with siblings. */
    private static final int SLICE_READ_BYTES = 1 << 20;

    /**
     * On a full disk, a scan empties values in only this many of the oldest segments. If it spread over all segments,
     * it could use up the reserve before any of them qualified for compaction.
     */
    private static final int SEGMENTS_ON_FULL_DISK = 4;

    private final ReplicaStorage storage;
    private final PartitionGate gate;
    private final TimestampSource timestamps;
    private final KeyChanges changes;
    private Optional<Key> after = Optional.empty();
    /** The oldest segment in which the current scan has found an expired value. */
    private int oldestSegment = Integer.MAX_VALUE;

    private int lastSegmentOnFullDisk;

    ExpiredValues(ReplicaStorage storage, PartitionGate gate, TimestampSource timestamps, KeyChanges changes) {
        this.storage = storage;
        this.gate = gate;
        this.timestamps = timestamps;
        this.changes = changes;
    }

    /** The earliest expiry of a value that has bytes; {@code Long.MAX_VALUE} for none. */
    static long firstExpiry(RecordMeta meta) {
        long first = Long.MAX_VALUE;
        for (int i = 0; i < meta.siblings().size(); i++) {
            first = Math.min(first, expiryOfBytes(meta.siblings().get(i)));
        }
        return first;
    }

    private static long expiryOfBytes(SiblingMeta sibling) {
        return sibling.expiryMillis() == 0 || sibling.valueBytes() == 0 ? Long.MAX_VALUE : sibling.expiryMillis();
    }

    public boolean isScanning() {
        return after.isPresent();
    }

    /** Whether a value that expired by this time may still have its bytes. */
    public boolean isDue(long expiredByMillis) {
        return (isScanning() || storage.tree().firstExpiryMillis() <= expiredByMillis) && !isSuspect();
    }

    private boolean isSuspect() {
        return storage.store().isSuspect(storage.partition());
    }

    /**
     * Starts or continues a scan with up to {@code rows} keys. The next scan retries refused writes.
     *
     * @param done is posted to the loop when all writes have ended
     * @return the fraction of the examined keys that needed no write
     */
    public double emptySlice(long expiredByMillis, int rows, boolean diskFull, long epoch, Runnable done) {
        if (!isScanning()) {
            storage.tree().forgetExpiries();
            lastSegmentOnFullDisk = oldestSegment == Integer.MAX_VALUE ? -1 : oldestSegment + SEGMENTS_ON_FULL_DISK - 1;
            oldestSegment = Integer.MAX_VALUE;
        }
        Slice slice = new Slice(expiredByMillis, epoch, done);
        Scan scan = storage.store().scan(storage.partition(), after, rows);
        after = Optional.empty();
        if (!(scan instanceof Scan.Page page)) {
            slice.refused(Refusal.RECOVERING);
            return 1;
        }
        int examined = 0;
        int written = 0;
        long readBytes = 0;
        while (examined < page.rows().size() && readBytes < SLICE_READ_BYTES) {
            IndexRow row = page.rows().get(examined++);
            RecordMeta meta = storage.records().meta(row.meta());
            if (meta == null) {
                slice.refused(Refusal.RECOVERING);
                return 1;
            }
            long expiry = firstExpiry(meta);
            if (expiry <= expiredByMillis) {
                oldestSegment = Math.min(oldestSegment, row.at().segment());
            }
            if (expiry <= expiredByMillis && (!diskFull || row.at().segment() <= lastSegmentOnFullDisk)) {
                readBytes += meta.siblings().size() > 1 ? row.at().length() : 0;
                written++;
                slice.empty(row.key());
            } else {
                storage.tree().noteExpiry(expiry);
            }
        }
        if (examined > 0 && (examined < page.rows().size() || !page.last())) {
            after = Optional.of(page.rows().get(examined - 1).key());
        }
        slice.endOne();
        return 1 - (double) written / Math.max(1, examined);
    }

    private final class Slice implements Change, WriteListener {
        private final long expiredByMillis;
        private final long epoch;
        private final Runnable done;
        /** The writes in flight, plus one until all have started. */
        private int open = 1;

        Slice(long expiredByMillis, long epoch, Runnable done) {
            this.expiredByMillis = expiredByMillis;
            this.epoch = epoch;
            this.done = done;
        }

        /** <b>Must</b>: the HLC is durably past the expiry first. A read could otherwise miss the value here and later find it on another replica. */
        void empty(Key key) {
            open++;
            timestamps.whenPast(
                    Hlc.of(expiredByMillis, 0),
                    () -> changes.checkEpochAndChange(
                            key, this, new EpochCheckedWrite(gate, epoch, this).with(SpacePriority.REPLACEMENT)));
        }

        @Override
        public Decision decide(@Nullable RecordMeta meta, @Nullable KeyRecord full) {
            if (isSuspect() || gate.check(epoch) != null) {
                // A drop of the partition may be queued, and the record would survive it.
                return new Decision.Refuse(Refusal.CANNOT_SAY);
            }
            if (meta == null || firstExpiry(meta) > expiredByMillis) {
                return Decision.Covered.COVERED;
            }
            List<Sibling> siblings = new ArrayList<>();
            for (SiblingMeta sibling : meta.siblings()) {
                if (sibling.tombstone() || expiryOfBytes(sibling) <= expiredByMillis) {
                    siblings.add(Sibling.emptied(sibling));
                } else if (full == null) {
                    return Decision.NeedsValues.NEEDS_VALUES;
                } else {
                    siblings.add(full.siblings().get(siblings.size()));
                }
            }
            KeyRecord record = new KeyRecord(meta.ownership(), siblings, meta.context());
            return new Decision.Append(record, RecordCodec.encode(record));
        }

        @Override
        public void durable() {
            endOne();
        }

        @Override
        public void refused(Refusal why) {
            storage.tree().noteExpiry(expiredByMillis);
            endOne();
        }

        void endOne() {
            if (--open == 0) {
                storage.loop().postAfterIo(done);
            }
        }
    }
}
