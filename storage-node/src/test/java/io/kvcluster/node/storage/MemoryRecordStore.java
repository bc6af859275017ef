package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.SpacePriority;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A map-based {@link RecordStore} for tests of other packages. An append becomes visible in a later task of the event
 * loop, as if it had waited for an fsync, so callers see the same pending state as with the real store.
 */
public final class MemoryRecordStore implements RecordStore {
    private record StoredRecord(byte[] meta, byte[] record, Location at, long lsn) {}

    private record Write(Runnable apply, Runnable done) {}

    private final @Nullable RandomGenerator random;
    private final LongSupplier nowNanos;
    private final Queue<Write> pending = new ArrayDeque<>();
    private final Map<Integer, Map<Key, StoredRecord>> partitions = new HashMap<>();
    private final Map<Integer, Long> repaired = new HashMap<>();
    private final Map<Integer, Long> copyEpochs = new HashMap<>();
    private final Set<Integer> suspects = new HashSet<>();
    private final Set<Integer> beingRebuilt = new HashSet<>();
    private Loop loop;
    private long hlcFloor;
    private long busyUntilNanos;
    private boolean writesDiscarded;
    private long lastLsn;
    /** If positive, every read of a record takes this long. */
    public long readNanos;
    /** Highest reserved HLC timestamp. After a restart, timestamps would start above it. */
    public long reservedHlc;
    /** If present, every append is refused immediately with this reason. */
    public Optional<Refusal> immediateRefusal = Optional.empty();
    /** If present, every append is accepted and then refused with this reason, as if writing its batch had failed. */
    public Optional<Refusal> delayedRefusal = Optional.empty();

    /** An open store without delays. */
    public MemoryRecordStore(Loop loop, long hlcFloor) {
        this(null, () -> 0);
        reservedHlc = hlcFloor;
        openedBy(loop);
    }

    /** A store whose writes complete in order, after up to a few milliseconds each. Call {@link #openedBy} first. */
    public MemoryRecordStore(@Nullable RandomGenerator random, LongSupplier nowNanos) {
        this.random = random;
        this.nowNanos = nowNanos;
    }

    /** Opens the store for one process. The loop must drop its tasks after that process has crashed. */
    public RecordStore openedBy(Loop process) {
        loop = process;
        hlcFloor = reservedHlc;
        return this;
    }

    /** Keeps a random prefix of the pending writes, because the writes of a crashed process remain in the page cache. */
    public void crash() {
        for (int kept = random == null ? 0 : random.nextInt(pending.size() + 1); kept > 0; kept--) {
            pending.remove().apply().run();
        }
        pending.clear();
        busyUntilNanos = 0;
    }

    private void write(Runnable apply, Runnable done) {
        long now = nowNanos.getAsLong();
        busyUntilNanos = Math.max(busyUntilNanos, now) + (random == null ? 0 : 50_000 + random.nextInt(2_000_000));
        pending.add(new Write(apply, done));
        loop.schedule(busyUntilNanos - now, () -> {
            Write oldest = pending.remove();
            oldest.apply().run();
            oldest.done().run();
        });
    }

    /** Makes the partition's index available again. */
    public void finishRebuild(int partition) {
        beingRebuilt.remove(partition);
    }

    public void markSuspectNow(int partition) {
        suspects.add(partition);
    }

    private Map<Key, StoredRecord> recordsOf(int partition) {
        return partitions.computeIfAbsent(partition, _ -> new HashMap<>());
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
        if (random != null) {
            throw how; // simulations damage no index, so the caller has a bug
        }
        beingRebuilt.add(partition);
    }

    @Override
    public void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
        StoredRecord held = recordsOf(partition).get(key);
        ReadResult result =
                held != null && held.at.equals(at) ? new ReadResult.Bytes(held.record) : new ReadResult.Gone();
        if (readNanos > 0) {
            loop.schedule(readNanos, () -> done.accept(result));
        } else if (random != null && !random.nextBoolean()) {
            loop.schedule(random.nextInt(300_000), () -> done.accept(result));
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
        StoredRecord stored = new StoredRecord(meta, record, new Location(1, (int) lsn, record.length), lsn);
        write(() -> recordsOf(partition).put(key, stored), () -> done.accept(new AppendResult.Durable(lsn)));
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
        write(() -> partitions.remove(partition), () -> done.accept(new AppendResult.Durable(lsn)));
    }

    @Override
    public Scan scan(int partition, KeyRange range, Optional<Key> after, int limit) {
        if (beingRebuilt.contains(partition)) {
            return new Scan.Unavailable("the index is being rebuilt");
        }
        List<IndexRow> rest = recordsOf(partition).entrySet().stream()
                .filter(e -> range.contains(e.getKey())
                        && (after.isEmpty() || e.getKey().compareTo(after.get()) > 0))
                .sorted(Map.Entry.comparingByKey())
                .map(e -> new IndexRow(e.getKey(), e.getValue().meta, e.getValue().at, e.getValue().lsn))
                .toList();
        return new Scan.Page(rest.stream().limit(limit).toList(), rest.size() <= limit);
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
        write(() -> copyEpochs.merge(partition, move, Math::max), () -> caller.post(durable));
    }

    @Override
    public void raiseRepairedUpTo(int partition, long hlc, Loop caller, Runnable durable) {
        write(() -> repaired.merge(partition, hlc, Math::max), () -> caller.post(durable));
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
        write(() -> reservedHlc = Math.max(reservedHlc, upTo), () -> caller.post(then));
    }

    @Override
    public long hlcFloor() {
        return hlcFloor;
    }
}
