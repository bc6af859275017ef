package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.SpacePriority;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A store on a simulated disk. Appends become durable in order, after up to a few milliseconds. A crash keeps the
 * durable appends and a random prefix of the pending ones, because the writes of a crashed process remain in the page
 * cache.
 */
final class SimulatedStore {
    private record StoredVersion(byte[] meta, byte[] record, Location at) {}

    private record Append(int partition, Key key, StoredVersion held, long reservation, Runnable done) {}

    private final Map<Integer, Map<Key, StoredVersion>> durable = new HashMap<>();
    private final ArrayDeque<Append> pending = new ArrayDeque<>();
    private final VirtualTime time;
    private final RandomGenerator random;
    private long lsn;
    private long diskBusyUntil;
    private long reserved;
    private final Map<Integer, Long> repaired = new HashMap<>();
    private final Map<Integer, Long> copyEpochs = new HashMap<>();

    /** If positive, every read of a record takes this long. */
    long readNanos;

    SimulatedStore(VirtualTime time, RandomGenerator random) {
        this.time = time;
        this.random = random;
    }

    /** Keeps a random prefix of the pending appends and discards the rest. */
    void crash() {
        int kept = random.nextInt(pending.size() + 1);
        for (int i = 0; i < kept; i++) {
            apply(pending.poll());
        }
        pending.clear();
        diskBusyUntil = time.now();
    }

    private void apply(Append append) {
        if (append.held() != null) {
            durable.computeIfAbsent(append.partition(), _ -> new HashMap<>()).put(append.key(), append.held());
        }
        reserved = Math.max(reserved, append.reservation());
    }

    /** Opens the store for one process. {@code loop} drops the callbacks after that process has crashed. */
    RecordStore openedBy(Loop loop) {
        return new Opened(loop);
    }

    private void enqueue(Append append, Loop loop) {
        pending.add(append);
        diskBusyUntil = Math.max(diskBusyUntil, time.now()) + 50_000 + random.nextInt(2_000_000);
        time.at(diskBusyUntil, () -> {
            if (pending.peek() == append) {
                apply(pending.poll());
                loop.post(append.done());
            }
        });
    }

    private final class Opened implements RecordStore {
        private final Loop loop;
        private final long floor = reserved;
        /**
         * Records that are visible to this process. A durable record becomes visible only when its append callback
         * runs.
         */
        private final Map<Integer, Map<Key, StoredVersion>> visible = new HashMap<>();

        Opened(Loop loop) {
            this.loop = loop;
            durable.forEach((partition, keys) -> visible.put(partition, new HashMap<>(keys)));
        }

        @Override
        public Lookup lookup(int partition, Key key) {
            StoredVersion held = visible.getOrDefault(partition, Map.of()).get(key);
            return held == null ? new Lookup.Absent() : new Lookup.Found(held.meta(), held.at(), 0);
        }

        @Override
        public void reportIndexDamage(int partition, RuntimeException how) {
            throw how;
        }

        @Override
        public void read(int partition, Key key, Location at, Consumer<ReadResult> done) {
            StoredVersion held = visible.getOrDefault(partition, Map.of()).get(key);
            ReadResult result =
                    held != null && held.at().equals(at) ? new ReadResult.Bytes(held.record()) : new ReadResult.Gone();
            if (readNanos > 0) {
                loop.schedule(readNanos, () -> done.accept(result));
            } else if (random.nextBoolean()) {
                done.accept(result);
            } else {
                loop.schedule(random.nextInt(300_000), () -> done.accept(result));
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
            long mine = ++lsn;
            StoredVersion held = new StoredVersion(meta, record, new Location(1, (int) mine, record.length));
            enqueue(
                    new Append(partition, key, held, 0, () -> {
                        visible.computeIfAbsent(partition, _ -> new HashMap<>()).put(key, held);
                        done.accept(new AppendResult.Durable(mine));
                    }),
                    loop);
        }

        @Override
        public void reserveHlc(long upTo, Loop caller, Runnable then) {
            enqueue(new Append(0, null, null, upTo, then), loop);
        }

        @Override
        public long hlcFloor() {
            return floor;
        }

        @Override
        public boolean removeFromIndex(int partition, Key key, Location at) {
            Map<Key, StoredVersion> keys = visible.getOrDefault(partition, Map.of());
            StoredVersion held = keys.get(key);
            boolean lies = held != null && held.at().equals(at);
            if (lies) {
                keys.remove(key);
                durable.get(partition).remove(key, held);
            }
            return lies;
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
            enqueue(
                    new Append(0, null, null, 0, () -> {
                        copyEpochs.merge(partition, move, Math::max);
                        caller.post(durable);
                    }),
                    loop);
        }

        @Override
        public void raiseRepairedUpTo(int partition, long hlc, Loop caller, Runnable durable) {
            enqueue(
                    new Append(0, null, null, 0, () -> {
                        repaired.merge(partition, hlc, Math::max);
                        caller.post(durable);
                    }),
                    loop);
        }

        @Override
        public boolean isSuspect(int partition) {
            return false;
        }

        @Override
        public void markSuspect(int partition, Loop caller, Runnable durable) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void clearSuspect(int partition, Loop caller, Runnable durable) {
            caller.post(durable);
        }

        @Override
        public void markWritesDiscarded() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void dropPartition(int partition, Consumer<AppendResult> done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Scan scan(int partition, KeyRange range, Optional<Key> after, int limit) {
            return new Scan.Page(List.of(), true);
        }

        @Override
        public long keyCount(int partition) {
            return visible.getOrDefault(partition, Map.of()).size();
        }
    }
}
