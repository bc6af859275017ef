package io.kvcluster.node.storage;

import com.google.common.collect.Maps;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.SpacePriority;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A map-based {@link RecordStore} for tests of other packages. An append becomes visible in a later task of the event
 * loop, as if it had waited for an fsync, so callers see the same pending state as with the real store.
 */
public final class MemoryRecordStore implements RecordStore {
    private record StoredRecord(byte[] meta, byte[] record, Location at, long lsn) {}

    private final Loop loop;
    private final Map<Integer, TreeMap<Key, StoredRecord>> partitions = new HashMap<>();
    private final Map<Integer, Long> repaired = new HashMap<>();
    private final Map<Integer, Long> copyEpochs = new HashMap<>();
    private final Set<Integer> suspects = new HashSet<>();
    private final Set<Integer> beingRebuilt = new HashSet<>();
    private final long hlcFloor;
    private boolean writesDiscarded;
    private long lastLsn;
    /** If true, reads complete in a later task of the event loop, like disk reads. */
    public boolean delayReads;
    /** Highest reserved HLC timestamp. After a restart, timestamps would start above it. */
    public long reservedHlc;
    /** If present, every append is refused immediately with this reason. */
    public Optional<Refusal> immediateRefusal = Optional.empty();
    /** If present, every append is accepted and then refused with this reason, as if writing its batch had failed. */
    public Optional<Refusal> delayedRefusal = Optional.empty();

    public MemoryRecordStore(Loop loop, long hlcFloor) {
        this.loop = loop;
        this.hlcFloor = hlcFloor;
        this.reservedHlc = hlcFloor;
    }

    /** Makes the partition's index available again. */
    public void finishRebuild(int partition) {
        beingRebuilt.remove(partition);
    }

    public void markSuspectNow(int partition) {
        suspects.add(partition);
    }

    private TreeMap<Key, StoredRecord> recordsOf(int partition) {
        return partitions.computeIfAbsent(partition, p -> new TreeMap<>());
    }

    @Override
    public Lookup lookup(int partition, Key key) {
        if (beingRebuilt.contains(partition)) {
            return new Lookup.Unavailable("the index is being rebuilt");
        }
        StoredRecord held = recordsOf(partition).get(key);
        return held == null ? new Lookup.Absent() : new Lookup.Found(held.meta, held.at, held.lsn);
    }

    @Override
    public void reportIndexDamage(int partition, RuntimeException how) {
        beingRebuilt.add(partition);
    }

    @Override
    public void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
        StoredRecord held = recordsOf(partition).get(key);
        ReadResult result =
                held != null && held.at.equals(at) ? new ReadResult.Bytes(held.record) : new ReadResult.Gone();
        if (delayReads) {
            loop.post(() -> done.accept(result));
        } else {
            done.accept(result);
        }
    }

    @Override
    public void append(
            int partition,
            Key key,
            byte[] meta,
            byte[] record,
            long hlc,
            SpacePriority priority,
            Consumer<AppendResult> done) {
        if (immediateRefusal.isPresent()) {
            done.accept(new AppendResult.Refused(immediateRefusal.get()));
            return;
        }
        if (delayedRefusal.isPresent()) {
            Refusal why = delayedRefusal.get();
            loop.post(() -> done.accept(new AppendResult.Refused(why)));
            return;
        }
        long lsn = ++lastLsn;
        loop.post(() -> {
            recordsOf(partition)
                    .put(key, new StoredRecord(meta, record, new Location(1, (int) lsn, record.length), lsn));
            done.accept(new AppendResult.Durable(lsn));
        });
    }

    @Override
    public void markWritesDiscarded() {
        writesDiscarded = true;
    }

    public boolean writesDiscarded() {
        return writesDiscarded;
    }

    @Override
    public void dropPartition(int partition, Consumer<AppendResult> done) {
        long lsn = ++lastLsn;
        loop.post(() -> {
            partitions.remove(partition);
            done.accept(new AppendResult.Durable(lsn));
        });
    }

    @Override
    public Scan scan(int partition, KeyRange range, Optional<Key> after, int limit) {
        if (beingRebuilt.contains(partition)) {
            return new Scan.Unavailable("the index is being rebuilt");
        }
        var rest = after.map(key -> recordsOf(partition).tailMap(key, false)).orElse(recordsOf(partition));
        rest = Maps.filterKeys(rest, range::contains);
        List<IndexRow> rows = rest.entrySet().stream()
                .limit(limit)
                .map(e -> new IndexRow(e.getKey(), e.getValue().meta, e.getValue().at, e.getValue().lsn))
                .toList();
        return new Scan.Page(rows, rows.size() == rest.size());
    }

    @Override
    public long keyCount(int partition) {
        return recordsOf(partition).size();
    }

    @Override
    public boolean removeFromIndex(int partition, Key key, Location at) {
        StoredRecord held = recordsOf(partition).get(key);
        boolean isCurrent = held != null && held.at.equals(at);
        if (isCurrent) {
            recordsOf(partition).remove(key);
        }
        return isCurrent;
    }

    @Override
    public long repairedUpTo(int partition) {
        return repaired.getOrDefault(partition, 0L);
    }

    @Override
    public long lastCopyEpoch(int partition) {
        return copyEpochs.getOrDefault(partition, 0L);
    }

    @Override
    public void beginCopy(int partition, long move, Loop caller, Runnable durable) {
        loop.post(() -> {
            copyEpochs.merge(partition, move, Math::max);
            caller.post(durable);
        });
    }

    @Override
    public void raiseRepairedUpTo(int partition, long hlc, Loop caller, Runnable durable) {
        loop.post(() -> {
            repaired.merge(partition, hlc, Math::max);
            caller.post(durable);
        });
    }

    @Override
    public boolean isSuspect(int partition) {
        return suspects.contains(partition);
    }

    @Override
    public void markSuspect(int partition, Loop caller, Runnable durable) {
        suspects.add(partition);
        caller.post(durable);
    }

    @Override
    public void clearSuspect(int partition, Loop caller, Runnable durable) {
        suspects.remove(partition);
        caller.post(durable);
    }

    @Override
    public void reserveHlc(long upTo, Loop caller, Runnable then) {
        loop.post(() -> {
            reservedHlc = Math.max(reservedHlc, upTo);
            caller.post(then);
        });
    }

    @Override
    public long hlcFloor() {
        return hlcFloor;
    }
}
