package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.PowerCut;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.StoreException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs one data directory through many restarts while compaction is active. The workload writes, deletes and collects
 * hot and cold keys, drops partitions, and stores and acknowledges hints. Each process stops by graceful shutdown, by a
 * kill, or by a power cut at a random I/O call. After each start the store is checked against a model: no acknowledged
 * write is lost and no deleted value reappears.
 */
final class CompactionRun {
    private static final int HOT = 6;
    private static final int KEYS = 120;
    private static final long[] TARGETS = {0x11, 0x22};

    private final long seed;
    private final SplittableRandom random;
    private final RetentionRule.Factory rule;
    private SimulatedDisk disk;
    private SimulatedStore node;
    private int starts;
    private int cuts;
    private long segmentsRemoved;
    private long lastRemoved;
    private final Map<Integer, KeyModel> histories = new HashMap<>();
    private final Map<Long, HintModel> hintModels = new HashMap<>();

    /** The model of one key. Versions ascend, and each is a value or a tombstone. */
    private static final class KeyModel {
        private int issued;
        private int acknowledged;
        /**
         * Highest version that may have been collected or dropped. The key may be absent if this is at least the
         * acknowledged version.
         */
        private int possiblyRemovedUpTo;
        /** Highest version that a durable partition drop removed. */
        private int droppedUpTo;

        private final TreeSet<Integer> tombstones = new TreeSet<>();
    }

    private static final class HintModel {
        private final TreeMap<Long, String> pending = new TreeMap<>();
        private long acknowledgeRequestedUpTo;
    }

    private static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Violation(String what) {
            super(what);
        }
    }

    CompactionRun(long seed, RetentionRule.Factory rule) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.rule = rule;
        this.disk = new SimulatedDisk(random.split());
    }

    int cuts() {
        return cuts;
    }

    long segmentsRemoved() {
        return segmentsRemoved;
    }

    /** Runs up to {@code maxLives} processes in sequence and returns the first violation, if any. */
    Optional<String> runUntilStarts(int maxLives) {
        try {
            while (starts < maxLives) {
                runOneProcess();
            }
            return Optional.empty();
        } catch (Violation broken) {
            return Optional.of("in life " + starts + ": " + broken.getMessage());
        }
    }

    private void runOneProcess() {
        // Only a rebuild shows whether compaction has kept what shadows a deleted value.
        if (random.nextBoolean() && disk.exists(Checkpoint.NAME)) {
            disk.overwrite(Checkpoint.NAME, new byte[0]);
        }
        if (starts > 0 && random.nextInt(3) > 0) {
            disk.cutAfter(random.nextInt(random.nextInt(3) == 0 ? 100 : 1_500));
        }
        lastRemoved = 0;
        try {
            node = SimulatedStore.openReady(
                    seed * 1_000 + starts, disk, "boot-" + cuts, SimulatedStore.config(new Durability.Fsync()), rule);
            if (node.store.report().suspectPartitions() > 0) {
                throw new Violation("suspect partitions without corruption");
            }
            check();
            loadColdKeys();
            runWorkload();
            check();
            if (random.nextInt(3) == 0) {
                node.close();
            }
            disk.onProcessExit();
        } catch (StoreException refused) {
            throw new Violation("start refused: " + refused.getMessage());
        } catch (PowerCut gone) {
            cuts++;
            disk = disk.afterPowerCut();
        }
        starts++;
        segmentsRemoved += lastRemoved;
    }

    /**
     * Writes the cold keys in the first process. Their segments stay mostly live, so a cold value that is deleted later
     * remains on disk for a long time.
     */
    private void loadColdKeys() {
        for (int key = HOT; starts == 0 && key < KEYS; key++) {
            write(key, false);
            if (key % 20 == 0) {
                node.environment.runFor(10_000_000);
            }
        }
    }

    private void runWorkload() {
        for (int step = 40 + random.nextInt(80); step > 0; step--) {
            switch (random.nextInt(14)) {
                case 0 -> node.environment.runFor(random.nextInt(4_000) * 1_000_000L);
                case 1 -> deleteAndCollect(HOT + random.nextInt(KEYS - HOT));
                case 2 -> storeHint(TARGETS[random.nextInt(2)]);
                case 3 -> acknowledgeHints(TARGETS[random.nextInt(2)]);
                case 4 -> drop(random.nextInt(SimulatedStore.PARTITIONS));
                case 5 -> collect(random.nextInt(HOT));
                default -> {
                    for (int burst = random.nextInt(5); burst >= 0; burst--) {
                        write(random.nextInt(HOT), random.nextInt(6) == 0);
                    }
                }
            }
            if (random.nextInt(3) == 0) {
                node.environment.runUntil(() -> random.nextInt(10) == 0);
            }
            lastRemoved = node.store.report().compaction().rounds();
        }
        node.environment.runFor(random.nextInt(3) * 1_500_000_000L);
        lastRemoved = node.store.report().compaction().rounds();
    }

    private static int partition(int key) {
        return key % SimulatedStore.PARTITIONS;
    }

    private KeyModel keyModel(int key) {
        return histories.computeIfAbsent(key, absent -> new KeyModel());
    }

    private void write(int key, boolean tombstone) {
        KeyModel history = keyModel(key);
        int version = ++history.issued;
        if (tombstone) {
            history.tombstones.add(version);
        }
        byte[] meta = ByteBuffer.allocate(4).putInt(version).array();
        byte[] value = tombstone ? new byte[0] : value(key, version);
        node.loop(partition(key))
                .post(() -> node.store.append(partition(key), name(key), meta, value, version, result -> {
                    if (result instanceof AppendResult.Durable) {
                        history.acknowledged = Math.max(history.acknowledged, version);
                    }
                }));
    }

    private void deleteAndCollect(int key) {
        int before = keyModel(key).acknowledged;
        write(key, true);
        node.environment.runFor(20_000_000);
        if (keyModel(key).acknowledged > before) {
            collect(key);
        }
    }

    /** Removes the key from the index if its current record is a tombstone. */
    private void collect(int key) {
        KeyModel history = keyModel(key);
        node.runOnLoop(partition(key), () -> {
            if (node.store.lookup(partition(key), name(key)) instanceof Lookup.Found found
                    && history.tombstones.contains(version(found))
                    && node.store.removeFromIndex(partition(key), name(key), found.at())) {
                history.possiblyRemovedUpTo = Math.max(history.possiblyRemovedUpTo, version(found));
            }
        });
    }

    private void drop(int partition) {
        if (random.nextInt(4) > 0) {
            return;
        }
        Map<Integer, Integer> hidden = new HashMap<>();
        node.loop(partition).post(() -> {
            for (int key = partition; key < KEYS; key += SimulatedStore.PARTITIONS) {
                hidden.put(key, keyModel(key).issued);
            }
            node.store.dropPartition(partition, result -> {
                if (result instanceof AppendResult.Durable) {
                    hidden.forEach(
                            (key, version) -> keyModel(key).droppedUpTo = Math.max(keyModel(key).droppedUpTo, version));
                }
            });
            hidden.forEach((key, version) ->
                    keyModel(key).possiblyRemovedUpTo = Math.max(keyModel(key).possiblyRemovedUpTo, version));
        });
        node.environment.runUntil(() -> !hidden.isEmpty());
    }

    private HintModel hintModel(long target) {
        return hintModels.computeIfAbsent(target, absent -> new HintModel());
    }

    private void storeHint(long target) {
        String text = "hint " + random.nextInt(1_000_000);
        node.store.hints().append(target, 1, Key.of("h"), text.getBytes(), 1, node.loops[0], result -> {
            if (result instanceof HintLog.AppendResult.Stored(long id)) {
                hintModel(target).pending.put(id, text);
            }
        });
    }

    private void acknowledgeHints(long target) {
        HintModel shelf = hintModel(target);
        if (shelf.pending.isEmpty()) {
            return;
        }
        long upTo = random.nextBoolean() ? shelf.pending.firstKey() : shelf.pending.lastKey();
        shelf.acknowledgeRequestedUpTo = Math.max(shelf.acknowledgeRequestedUpTo, upTo);
        node.store
                .hints()
                .acknowledge(
                        target,
                        upTo,
                        node.loops[1],
                        () -> shelf.pending.headMap(upTo, true).clear());
    }

    // --- checks against the model ---

    private void check() {
        for (int key = 0; key < KEYS; key++) {
            check(key);
        }
        node.environment.runUntil(() -> node.store.hints().report().recovered());
        for (long target : TARGETS) {
            check(target);
        }
    }

    private void check(int key) {
        KeyModel history = keyModel(key);
        int shown = storedVersion(key);
        if (shown == 0 && history.possiblyRemovedUpTo < history.acknowledged) {
            throw new Violation("key " + key + " is absent after version " + history.acknowledged);
        }
        if (shown != 0 && (shown < history.acknowledged || shown > history.issued)) {
            throw new Violation("key " + key + " shows version " + shown + " after " + history.acknowledged);
        }
        if (shown != 0 && shown <= history.droppedUpTo) {
            throw new Violation("key " + key + " shows version " + shown + ", dropped up to " + history.droppedUpTo);
        }
        history.acknowledged = Math.max(history.acknowledged, shown);
    }

    private int storedVersion(int key) {
        AtomicReference<Integer> answer = new AtomicReference<>();
        node.loop(partition(key)).post(() -> readVersion(key, answer));
        node.environment.runUntil(() -> answer.get() != null);
        return answer.get();
    }

    private void readVersion(int key, AtomicReference<Integer> answer) {
        switch (node.store.lookup(partition(key), name(key))) {
            case Lookup.Absent() -> answer.set(0);
            case Lookup.Unavailable(String why) -> throw new Violation("key " + key + ": " + why);
            case Lookup.Found found ->
                node.store.read(partition(key), name(key), found.at(), read -> {
                    int version = version(found);
                    byte[] expected = keyModel(key).tombstones.contains(version) ? new byte[0] : value(key, version);
                    switch (read) {
                        case ReadResult.Bytes(byte[] record) -> {
                            if (!ByteBuffer.wrap(record).equals(ByteBuffer.wrap(expected))) {
                                throw new Violation("key " + key + " version " + version + " has other bytes");
                            }
                            answer.set(version);
                        }
                        case ReadResult.Gone() -> readVersion(key, answer);
                        case ReadResult.Corrupt(String why) -> throw new Violation("key " + key + ": " + why);
                        case ReadResult.Overloaded() -> throw new Violation("key " + key + ": overloaded");
                    }
                });
        }
    }

    private void check(long target) {
        AtomicReference<HintLog.Page> page = new AtomicReference<>();
        while (page.get() == null) {
            AtomicReference<HintLog.PageResult> result = new AtomicReference<>();
            node.store.hints().page(target, 0, 1_000, node.loops[0], result::set);
            node.environment.runUntil(() -> result.get() != null);
            if (result.get() instanceof HintLog.Page found) {
                page.set(found);
            }
        }
        Map<Long, String> shown = new TreeMap<>();
        page.get().hints().forEach(hint -> shown.put(hint.id(), new String(hint.record())));
        hintModel(target)
                .pending
                .tailMap(hintModel(target).acknowledgeRequestedUpTo, false)
                .forEach((id, text) -> {
                    if (!text.equals(shown.get(id))) {
                        throw new Violation("hint " + id + " shows " + shown.get(id) + " instead of " + text);
                    }
                });
        if (!page.get().lost().isEmpty()) {
            throw new Violation("hints are lost");
        }
    }

    private static int version(Lookup.Found found) {
        return ByteBuffer.wrap(found.meta()).getInt();
    }

    private static Key name(int key) {
        return Key.of("key-" + key);
    }

    private static byte[] value(int key, int version) {
        SplittableRandom bytes = new SplittableRandom(key * 1_000_003L + version);
        byte[] value = new byte[key < HOT ? bytes.nextInt(4_000) : 500 + bytes.nextInt(1_000)];
        bytes.nextBytes(value);
        return value;
    }
}
