package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.PowerCut;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.log.CompactionBounds;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.LogFiles;
import io.kvcluster.node.storage.log.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Runs one data directory through many power cuts. The workload appends increasing versions of a few keys, reads them,
 * and issues HLC timestamps from reservations until the power fails at a random I/O call. After each start the store is
 * checked against everything that it acknowledged or returned.
 */
final class PowerCutRun {
    private static final int KEYS = 24;
    private static final int RESERVED = 256;

    /** Compacts eagerly, so that many power cuts interrupt a compaction. */
    private static final CompactionBounds EAGER = new CompactionBounds(80, 1L << 30);

    private final long seed;
    private final SplittableRandom random;
    private final Durability durability;
    private SimulatedDisk disk;
    private SimulatedStore node;
    private int cuts;
    private int starts;
    private int tailsCopied;
    private int tailsTruncated;
    private long compacted;

    /** Issued and confirmed versions by key. */
    private final Map<Integer, KeyModel> keyModels = new HashMap<>();

    private final Set<IssuedTimestamp> issuedTimestamps = new HashSet<>();
    private long reserved;
    private long reservationAcknowledged;
    private long nextTimestamp;
    private long reportedLsn;
    private int incarnation;
    private boolean incarnationWasUsed;

    private record IssuedTimestamp(int incarnation, long hlc) {}

    private static final class KeyModel {
        private int issued;
        private int acknowledgedOrRead;
    }

    /** The store violated a guarantee. */
    private static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Violation(String what) {
            super(what);
        }
    }

    PowerCutRun(long seed, Durability durability) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.durability = durability;
        this.disk = new SimulatedDisk(random.split());
    }

    void disableLogFsync() {
        disk.ignoreForceOf(LogFiles.DIRECTORY);
    }

    int cuts() {
        return cuts;
    }

    long segmentsCompacted() {
        return compacted;
    }

    int recoveriesThatCopiedTail() {
        return tailsCopied;
    }

    int recoveriesThatLostTail() {
        return tailsTruncated;
    }

    /** Runs until {@code maxCuts} power cuts have occurred and returns the first violation, if any. */
    Optional<String> runUntilCuts(int maxCuts) {
        try {
            while (cuts < maxCuts) {
                runOneProcess();
            }
            return Optional.empty();
        } catch (Violation broken) {
            return Optional.of("after " + cuts + " cuts: " + broken.getMessage());
        }
    }

    private void runOneProcess() {
        if (random.nextBoolean()) {
            disk.cutAtTornWrite(1 + random.nextInt(20));
        } else {
            disk.cutAfter(random.nextInt(random.nextInt(3) == 0 ? 60 : 400));
        }
        try {
            start();
            check();
            if (random.nextInt(4) == 0) {
                throw new PowerCut();
            }
            runWorkload();
        } catch (PowerCut gone) {
            cuts++;
            disk = disk.afterPowerCut();
        }
    }

    private void start() {
        try {
            node = SimulatedStore.open(
                    seed * 1_000 + starts, disk, "boot-" + cuts, SimulatedStore.config(durability, EAGER));
        } catch (StoreException refused) {
            throw new Violation("start refused: " + refused.getMessage());
        }
        starts++;
        RecoveryReport report = node.store.recovery();
        tailsCopied += report.tailRecords() > 0 ? 1 : 0;
        tailsTruncated += report.tailLost() ? 1 : 0;
        int now = node.store.identity().incarnation();
        if (now < incarnation || (incarnationWasUsed && !report.clean() && now == incarnation)) {
            throw new Violation("incarnation " + now + " after " + incarnation);
        }
        incarnationWasUsed = now == incarnation && incarnationWasUsed;
        incarnation = now;
        if (node.store.report().durableLsn() < reportedLsn) {
            throw new Violation("durable LSN " + node.store.report().durableLsn() + " after " + reportedLsn);
        }
        if (node.store.hlcFloor() < reservationAcknowledged) {
            throw new Violation("HLC floor " + node.store.hlcFloor() + " below reservation " + reservationAcknowledged);
        }
        nextTimestamp = node.store.hlcFloor() + 1;
        reserved = node.store.hlcFloor();
        node.awaitReady();
        if (durability instanceof Durability.Fsync && node.store.report().suspectPartitions() > 0) {
            throw new Violation("suspect partitions without corruption");
        }
    }

    private void check() {
        for (int key = 0; key < KEYS; key++) {
            KeyModel promise = keyModels.computeIfAbsent(key, absent -> new KeyModel());
            int found = readVersion(key);
            if (found < promise.acknowledgedOrRead) {
                throw new Violation("key " + key + ": version " + found + " after " + promise.acknowledgedOrRead);
            }
            if (found > promise.issued) {
                throw new Violation("key " + key + ": version " + found + " was never written");
            }
            promise.acknowledgedOrRead = found;
        }
        reportedLsn = Math.max(reportedLsn, node.store.report().durableLsn());
    }

    /** Returns the stored version of the key, or 0 if it is absent. Also verifies the value. */
    private int readVersion(int key) {
        Lookup lookup = node.lookup(key % SimulatedStore.PARTITIONS, name(key));
        if (lookup instanceof Lookup.Absent) {
            return 0;
        }
        if (!(lookup instanceof Lookup.Found found)) {
            throw new Violation("key " + key + ": " + lookup);
        }
        int version = ByteBuffer.wrap(found.meta()).getInt();
        ReadResult read = node.read(key % SimulatedStore.PARTITIONS, name(key), found.at());
        if (read instanceof ReadResult.Gone) {
            return readVersion(key);
        }
        if (!(read instanceof ReadResult.Bytes(byte[] record))
                || !ByteBuffer.wrap(record).equals(value(key, version))) {
            throw new Violation("key " + key + " version " + version + ": " + read);
        }
        return version;
    }

    private void runWorkload() {
        List<Integer> pending = new ArrayList<>();
        int operations = 20 + random.nextInt(400);
        for (int i = 0; i < operations; i++) {
            switch (random.nextInt(8)) {
                case 0 -> readAndCheck(random.nextInt(KEYS));
                case 1 -> node.environment.runFor(random.nextInt(random.nextInt(8) == 0 ? 2_500 : 80) * 1_000_000L);
                case 2 -> reserve();
                default -> {
                    for (int burst = random.nextInt(6); burst >= 0; burst--) {
                        write(random.nextInt(KEYS), pending);
                    }
                }
            }
            if (random.nextInt(3) == 0) {
                node.environment.runUntil(() -> random.nextInt(12) == 0);
            }
            reportedLsn = Math.max(reportedLsn, node.store.report().durableLsn());
        }
        compacted += node.store.report().compaction().rounds();
        if (random.nextInt(4) == 0) {
            node.close();
            reportedLsn = Math.max(reportedLsn, node.store.report().durableLsn());
        } else {
            node.environment.runUntil(pending::isEmpty);
        }
        disk.onProcessExit();
    }

    private void readAndCheck(int key) {
        KeyModel promise = keyModels.get(key);
        int before = promise.acknowledgedOrRead;
        int shown = readVersion(key);
        if (shown < before) {
            throw new Violation("key " + key + " shows version " + shown + " after " + before);
        }
        promise.acknowledgedOrRead = Math.max(promise.acknowledgedOrRead, shown);
    }

    private void reserve() {
        long upTo = Math.max(reserved, nextTimestamp) + RESERVED;
        node.store.reserveHlc(upTo, node.loops[0], () -> {
            reserved = Math.max(reserved, upTo);
            reservationAcknowledged = Math.max(reservationAcknowledged, upTo);
        });
    }

    private void write(int key, List<Integer> pending) {
        if (nextTimestamp > reserved) {
            return;
        }
        IssuedTimestamp stamp = new IssuedTimestamp(incarnation, nextTimestamp++);
        incarnationWasUsed = true;
        if (!issuedTimestamps.add(stamp)) {
            throw new Violation(stamp + " was given twice");
        }
        KeyModel promise = keyModels.get(key);
        int version = ++promise.issued;
        pending.add(version);
        byte[] meta = ByteBuffer.allocate(4).putInt(version).array();
        int partition = key % SimulatedStore.PARTITIONS;
        node.loop(partition)
                .post(() -> node.store.append(
                        partition, name(key), meta, value(key, version).array(), stamp.hlc, result -> {
                            pending.remove((Integer) version);
                            if (result instanceof AppendResult.Durable(long lsn, var _)) {
                                promise.acknowledgedOrRead = Math.max(promise.acknowledgedOrRead, version);
                            }
                        }));
    }

    private static Key name(int key) {
        return Key.of("key-" + key);
    }

    /** Returns deterministic bytes of widely varying length, so that batches span one page or many. */
    private static ByteBuffer value(int key, int version) {
        SplittableRandom bytes = new SplittableRandom(key * 1_000_003L + version);
        byte[] value = new byte[bytes.nextInt(3) == 0 ? bytes.nextInt(7_000) : bytes.nextInt(300)];
        bytes.nextBytes(value);
        return ByteBuffer.wrap(value);
    }
}
