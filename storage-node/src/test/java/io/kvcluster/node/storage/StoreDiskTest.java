package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.PowerCut;
import io.kvcluster.node.seams.ProcessHalted;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.log.CompactionBounds;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.LogFiles;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The store on a full, slow or failing disk. */
@Tag("slow")
class StoreDiskTest {
    private static final AppendResult FULL = new AppendResult.Refused(Refusal.DISK_FULL);

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(11));

    private static void runForSeconds(SimulatedStore node, int seconds) {
        node.environment.runFor(TimeUnit.SECONDS.toNanos(seconds));
    }

    private long used() {
        return disk.totalBytes() - disk.freeBytes();
    }

    @Test
    void fullDiskRefusesWritesServesReadsAndRecoversWhenSpaceIsFreed() throws StoreException {
        StoreConfig config = SimulatedStore.config(new Durability.Fsync());
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.append(0, "before", "1");
        disk.capacity(used() + config.log().reserveBytes() - 1);
        runForSeconds(node, 2);

        assertThat(node.append(0, "refused", "2")).isEqualTo(FULL);
        assertThat(node.value(0, "before")).isEqualTo("1");
        assertThat(node.value(0, "refused")).isEqualTo("absent");
        assertThat(node.store.report().log().diskFull()).isTrue();

        // The index of one key adds to the reserve.
        disk.capacity(used() + config.log().reserveBytes() + 100);
        runForSeconds(node, 2);
        assertThat(node.append(0, "after", "3")).isInstanceOf(AppendResult.Durable.class);
        assertThat(node.store.report().log().diskFull()).isFalse();
    }

    @Test
    void fullDiskAtSegmentRolloverRefusesWritesAndLosesNothing() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        StoreConfig config = SimulatedStore.config(new Durability.Fsync());
        disk.capacity(used() + config.log().reserveBytes() + config.segmentBytes());
        List<Integer> acknowledged = new ArrayList<>();
        AppendResult last = null;
        for (int key = 0; !FULL.equals(last); key++) {
            last = node.append(key % 4, "key-" + key, SimulatedStore.value(key));
            if (last instanceof AppendResult.Durable) {
                acknowledged.add(key);
            }
        }
        assertThat(acknowledged).hasSizeGreaterThan(20);

        // Neither graceful shutdown nor startup needs space beyond the reserve.
        node.close();
        disk.onProcessExit();
        node = SimulatedStore.openReady(disk);
        assertThat(node.store.recovery().clean()).isTrue();
        for (int key : acknowledged) {
            assertThat(node.value(key % 4, "key-" + key)).isEqualTo(SimulatedStore.value(key));
        }
        assertThat(node.append(0, "more", "1")).isEqualTo(FULL);
        disk.capacity(Long.MAX_VALUE / 4);
        runForSeconds(node, 3);
        assertThat(node.append(0, "more", "1")).isInstanceOf(AppendResult.Durable.class);
    }

    /**
     * A refused write may already have been timestamped and sent to other replicas. If the store kept its incarnation,
     * its later contexts would cover a write that it does not hold.
     */
    @Test
    void refusingAcceptedWritesIncrementsIncarnationDespiteGracefulShutdown() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        SimulatedStore first = node;
        StoreConfig config = SimulatedStore.config(new Durability.Fsync());
        List<AppendResult> later = new ArrayList<>();
        for (int round = 0; round < 20 && !later.contains(FULL); round++) {
            int from = round * 400;
            int[] open = {400};
            disk.capacity(Long.MAX_VALUE / 4);
            runForSeconds(node, 2);
            first.loop(0).post(() -> {
                boolean[] given = {false};
                for (int key = from; key < from + 400; key++) {
                    first.store.append(0, Key.of("key-" + key), new byte[0], new byte[900], 1 + key, result -> {
                        open[0]--;
                        if (given[0]) {
                            later.add(result);
                        }
                    });
                }
                given[0] = true;
                // The disk fills up while the appends are in flight.
                disk.capacity(used() + config.log().reserveBytes() - 1);
            });
            node.environment.runUntil(() -> open[0] == 0);
        }
        assertThat(later).contains(FULL);
        disk.capacity(Long.MAX_VALUE / 4);
        runForSeconds(node, 2);
        node.close();
        disk.onProcessExit();

        node = SimulatedStore.openReady(disk);
        assertThat(node.store.recovery().clean()).isTrue();
        assertThat(node.store.identity().incarnation()).isEqualTo(2);
        node.close();
        disk.onProcessExit();
        assertThat(SimulatedStore.openReady(disk).store.identity().incarnation())
                .isEqualTo(2);
    }

    @Test
    void hlcReservationWaitsForDiskSpace() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.fillSegments(2);
        disk.capacity(used());
        AppendResult result = node.append(0, "a", "x".repeat(900));
        for (int key = 0; !FULL.equals(result); key++) {
            result = node.append(0, "key-" + key, "x".repeat(900));
        }
        boolean[] reserved = {false};
        // Each reservation must complete, whether or not it fits into the rest of the segment.
        for (int i = 0; i < 200; i++) {
            node.store.reserveHlc(1_000 + i, node.loops[1], () -> reserved[0] = true);
        }
        long last = 5_000;
        node.store.reserveHlc(last, node.loops[1], () -> reserved[0] = true);
        disk.capacity(Long.MAX_VALUE / 4);
        reserved[0] = false;
        node.environment.runUntil(() -> reserved[0]);
        runForSeconds(node, 3);

        node.close();
        disk.onProcessExit();
        assertThat(SimulatedStore.openReady(disk).store.hlcFloor()).isEqualTo(last);
    }

    @Test
    void fsyncErrorExitsWithCode74AndAcknowledgesNothing() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.append(0, "a", "1");
        List<AppendResult> results = new ArrayList<>();
        disk.failForce("log/");
        node.loop(0).post(() -> node.store.append(0, Key.of("b"), new byte[0], new byte[1], 1, results::add));

        assertThatThrownBy(() -> node.environment.runUntil(() -> !results.isEmpty()))
                .isInstanceOfSatisfying(
                        ProcessHalted.class, end -> assertThat(end.exitCode()).isEqualTo(74));
        assertThat(results).isEmpty();
    }

    private static AppendResult put(
            SimulatedStore node, int partition, String key, byte @Nullable [] value, long stamp) {
        return put(node, partition, key, value, stamp, SpacePriority.NORMAL);
    }

    private static AppendResult put(
            SimulatedStore node,
            int partition,
            String key,
            byte @Nullable [] value,
            long stamp,
            SpacePriority priority) {
        Dot dot = new Dot(stamp, new Actor(1, 1));
        Sibling sibling = value == null ? Sibling.tombstone(dot) : Sibling.value(dot, value);
        KeyRecord record = new KeyRecord(KeyOwnership.LEADERLESS, List.of(sibling), Context.of(dot));
        return node.append(
                partition, Key.of(key), RecordCodec.encode(record.meta()), RecordCodec.encode(record), stamp, priority);
    }

    /** A lagging replica stores the records of many committed entries at once. They leave every segment mostly live. */
    @ParameterizedTest
    @EnumSource(names = {"READ_REPAIR", "REPLACEMENT"})
    void largeValuesLeaveTheLastSegmentToCompaction(SpacePriority priority) throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        int keys = 600;
        for (int key = 0; key < keys; key++) {
            put(node, key % 4, "key-" + key, new byte[900], 1 + key);
        }
        runForSeconds(node, 2);
        disk.capacity(used() + 8_000);
        runForSeconds(node, 2);

        for (int key = 0; key < keys; key += 7) {
            put(node, key % 4, "key-" + key, new byte[900], 1_000 + key, priority);
        }

        for (int key = 0; key < keys; key++) {
            if (put(node, key % 4, "key-" + key, null, 10_000 + key).equals(FULL)) {
                runForSeconds(node, 5);
                assertThat(put(node, key % 4, "key-" + key, null, 10_000 + key))
                        .as("delete " + key)
                        .isInstanceOf(AppendResult.Durable.class);
            }
            node.environment.runFor(TimeUnit.MILLISECONDS.toNanos(100));
        }
        runForSeconds(node, 60);
        assertThat(put(node, 0, "more", new byte[900], 1)).isInstanceOf(AppendResult.Durable.class);
    }

    /** A segment of several slices is relocated over time, while small writes keep arriving. */
    @Test
    void deletesLeaveTheLastSegmentToARunningCompaction() throws StoreException {
        int segmentBytes = 16 << 20;
        SimulatedStore node = SimulatedStore.open(
                1,
                disk,
                "boot",
                SimulatedStore.config(new Durability.Fsync(), new CompactionBounds(50, 64 << 10), segmentBytes),
                IndexFactory.of(8 << 20, 64 << 20));
        node.awaitReady();
        for (int key = 0; key < 4_000; key++) {
            put(node, key % 4, "key-" + key, new byte[7_000], 1 + key);
        }
        for (int key = 0; key < 4_000; key += 6) {
            put(node, key % 4, "key-" + key, null, 10_000 + key);
        }
        runForSeconds(node, 2);
        disk.capacity(used() + segmentBytes / 4);
        runForSeconds(node, 3);
        assertThat(node.store.report().compaction().rewrittenBytes())
                .as("a round has begun")
                .isPositive();
        assertThat(node.store.report().compaction().rounds()).isZero();

        for (int i = 0; i < 4_000; i++) {
            Dot dot = new Dot(20_000 + i, new Actor(1, 1));
            KeyRecord gone = new KeyRecord(KeyOwnership.LEADERLESS, List.of(Sibling.tombstone(dot)), Context.of(dot));
            Key key = Key.of("x".repeat(3_000) + i % 8);
            node.runOnLoop(
                    0,
                    () -> node.store.append(
                            0, key, RecordCodec.encode(gone.meta()), RecordCodec.encode(gone), dot.hlc(), _ -> {}));
            node.environment.runFor(TimeUnit.MILLISECONDS.toNanos(1));
        }
        runForSeconds(node, 30);

        assertThat(node.store.report().compaction().rounds()).isPositive();
    }

    @Test
    void aRefusedDeleteStartsTheCompactionOfSegmentsThatAreMostlyLive() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk, IndexFactory.of(8 << 20, 64 << 20));
        for (int key = 0; key < 600; key++) {
            put(node, key % 4, "key-" + key, new byte[900], 1 + key);
        }
        runForSeconds(node, 2);
        disk.capacity(used() + SimulatedStore.config(new Durability.Fsync()).segmentBytes() * 2L);
        runForSeconds(node, 2);
        for (int key = 0; key < 600; key += 50) {
            put(node, key % 4, "key-" + key, null, 1_000 + key);
        }
        for (int key = 0;
                !put(node, key % 4, "absent-".repeat(500) + key, null, 2_000 + key)
                        .equals(FULL);
                key++) {}

        runForSeconds(node, 5);

        assertThat(put(node, 1, "absent-".repeat(501), null, 10_000)).isInstanceOf(AppendResult.Durable.class);
    }

    @Test
    void deletesSucceedOnFullDiskAndFreeSpace() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        StoreConfig config = SimulatedStore.config(new Durability.Fsync());
        disk.capacity(used() + config.log().reserveBytes() + 6L * config.segmentBytes());
        int keys = 0;
        while (put(node, keys % 4, "key-" + keys, new byte[900], 1 + keys) instanceof AppendResult.Durable) {
            keys++;
        }
        assertThat(keys).isGreaterThan(100);
        assertThat(put(node, 0, "more", new byte[900], 1)).isEqualTo(FULL);

        for (int key = 0; key < keys; key++) {
            if (key % 4 != 3) {
                assertThat(put(node, key % 4, "key-" + key, null, 10_000 + key))
                        .as("delete " + key + " of " + keys)
                        .isInstanceOf(AppendResult.Durable.class);
            }
        }
        runForSeconds(node, 60);
        assertThat(put(node, 0, "more", new byte[900], 1)).isInstanceOf(AppendResult.Durable.class);
        assertThat(node.store.report().log().diskFull()).isFalse();
    }

    @Test
    @Tag("lengthy")
    void aPartitionCanBeDroppedFromAFullDisk() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        StoreConfig config = SimulatedStore.config(new Durability.Fsync());
        disk.capacity(used() + config.log().reserveBytes() + 4L * config.segmentBytes());
        for (int key = 0; put(node, 1, "key-" + key, new byte[900], 1 + key) instanceof AppendResult.Durable; key++) {}
        disk.capacity(used() + config.log().reserveBytes() - 1);
        runForSeconds(node, 2);
        assertThat(node.drop(1)).isInstanceOf(AppendResult.Durable.class);
        runForSeconds(node, 60);
        assertThat(put(node, 0, "more", new byte[900], 1)).isInstanceOf(AppendResult.Durable.class);
    }

    /** Index files and the segment for relocations can take the last byte. */
    @Test
    void aCompactedSegmentIsDeletedWithoutAnyFreeSpace() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        StoreConfig config = SimulatedStore.config(new Durability.Fsync());
        disk.capacity(used() + config.log().reserveBytes() + 4L * config.segmentBytes());
        for (int key = 0;
                !put(node, key < 40 ? 1 : 2, "key-" + key, new byte[900], 1 + key)
                        .equals(FULL);
                key++) {}
        runForSeconds(node, 2);

        // The first removal also deletes the checkpoint, which frees some space.
        for (int partition : new int[] {1, 2}) {
            assertThat(node.drop(partition)).isInstanceOf(AppendResult.Durable.class);
            for (int millis = 0; millis < 10_000; millis++) {
                disk.capacity(used());
                node.environment.runFor(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }

        assertThat(disk.list("log")).doesNotContain("00000001.seg", "00000002.seg", "00000003.seg");
    }

    /**
     * Network file systems and thin volumes report a full disk only at fsync. A retried fsync can falsely report
     * success, so no acknowledgement may depend on one.
     */
    @Test
    void diskFullAtFsyncIsNotADiskFailure() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        for (int i = 0; i < 6; i++) {
            node.append(i % 4, "before-" + i, "1");
            disk.failForcesWithDiskFull("log/", 1 + i % 2);
            assertThat(node.append(i % 4, "key-" + i, "value-" + i)).isInstanceOf(AppendResult.Durable.class);
        }
        assertThat(node.store.report().log().diskFull()).isFalse();
        assertThat(disk.exists(FailureRecord.NAME)).isFalse();

        node = SimulatedStore.openReady(disk.afterPowerCut());
        assertThat(node.store.report().suspectPartitions()).isZero();
        for (int i = 0; i < 6; i++) {
            assertThat(node.value(i % 4, "before-" + i)).isEqualTo("1");
            assertThat(node.value(i % 4, "key-" + i)).isEqualTo("value-" + i);
        }
    }

    @Test
    void diskFullAtFsyncRefusesNewWritesAndDelaysAcceptedOnes() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.append(0, "before", "1");
        disk.failForcesWithDiskFull("log/", Integer.MAX_VALUE);
        List<AppendResult> taken = new ArrayList<>();
        node.runOnLoop(
                0, () -> node.store.append(0, Key.of("taken"), "meta of 2".getBytes(), "2".getBytes(), 1, taken::add));
        runForSeconds(node, 10);
        assertThat(taken).isEmpty();
        assertThat(node.append(1, "refused", "3")).isEqualTo(FULL);
        assertThat(node.value(0, "before")).isEqualTo("1");
        assertThat(node.store.report().log().diskFull()).isTrue();

        disk.failForcesWithDiskFull("", 0);
        runForSeconds(node, 5);
        assertThat(taken).singleElement().isInstanceOf(AppendResult.Durable.class);
        assertThat(node.append(1, "after", "4")).isInstanceOf(AppendResult.Durable.class);
        SimulatedStore next = SimulatedStore.openReady(disk.afterPowerCut());
        assertThat(next.value(0, "taken")).isEqualTo("2");
        assertThat(next.value(1, "refused")).isEqualTo("absent");
        assertThat(next.value(1, "after")).isEqualTo("4");
    }

    @Test
    void aPowerCutWhileADiskIsFullAtFsyncsLosesNothingThatWasAcknowledged() throws StoreException {
        for (int seed = 0; seed < 120; seed++) {
            SimulatedDisk one = new SimulatedDisk(new SplittableRandom(seed));
            SimulatedStore node = SimulatedStore.openReady(seed, one, SimulatedStore.SMALL_MEMTABLES);
            one.failForcesWithDiskFull("log/", 1 + seed % 3);
            one.cutAfter(seed);
            int acknowledged = 0;
            try {
                while (acknowledged < 40) {
                    assertThat(node.append(acknowledged % 4, "key-" + acknowledged, SimulatedStore.value(acknowledged)))
                            .isInstanceOf(AppendResult.Durable.class);
                    acknowledged++;
                }
            } catch (PowerCut gone) {
                // Expected. The writes acknowledged so far are checked below.
            }
            SimulatedStore after = SimulatedStore.openReady(one.afterPowerCut());
            assertThat(after.store.report().suspectPartitions())
                    .as("seed " + seed)
                    .isZero();
            for (int key = 0; key < acknowledged; key++) {
                assertThat(after.value(key % 4, "key-" + key))
                        .as("seed " + seed)
                        .isEqualTo(SimulatedStore.value(key));
            }
        }
    }

    @Test
    void diskFullAtPeriodicFsyncHaltsAndMakesAllPartitionsSuspect() throws StoreException {
        StoreConfig periodic = SimulatedStore.config(new Durability.Periodic(500));
        for (int end = 0; end < 4; end++) {
            SimulatedStore node = SimulatedStore.open(1, disk, "boot", periodic);
            node.awaitReady();
            assertThat(node.store.report().suspectPartitions()).isEqualTo(end == 0 ? 0 : 4);
            disk.failForcesWithDiskFull("log/", 1);
            node.append(0, "a" + end, "1");
            assertThatThrownBy(() -> node.environment.runUntil(() -> false))
                    .isInstanceOf(ProcessHalted.class)
                    .hasMessageContaining("disk is full");
            disk.onProcessExit();
        }
    }

    private void failOnce(SimulatedStore node) {
        disk.failForce("log/");
        node.loop(0).post(() -> node.store.append(0, Key.of("b"), new byte[0], new byte[1], 1, result -> {}));
        assertThatThrownBy(() -> node.environment.runUntil(() -> false)).isInstanceOf(ProcessHalted.class);
        disk.onProcessExit();
    }

    @Test
    void thirdDiskFailureWithinAnHourFailsStorePermanently() throws StoreException {
        failOnce(SimulatedStore.openReady(disk));
        failOnce(SimulatedStore.openReady(disk));
        failOnce(SimulatedStore.openReady(disk));

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> SimulatedStore.openReady(disk))
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            failed -> assertThat(failed.kind()).isEqualTo(StoreException.Kind.FAILED))
                    .hasMessageContaining("failed 3 times within an hour")
                    .hasMessageContaining("Input/output error");
        }
    }

    @Test
    @Tag("tier2")
    void diskFailuresThatAreHoursApartDoNotAddUp() throws StoreException {
        for (int failure = 0; failure < 5; failure++) {
            SimulatedStore node = SimulatedStore.openReady(disk);
            runForSeconds(node, 1_801 * (failure + 1) * 2);
            failOnce(node);
        }
        assertThat(SimulatedStore.openReady(disk).store.report().indexReady()).isTrue();
    }

    @Test
    void failuresAnHourApartToTheMillisecondStillCount() {
        FailureRecord.Failures failures = FailureRecord.Failures.NONE
                .with(0, "first")
                .with(1, "second")
                .with(FailureRecord.WINDOW_MILLIS, "third");
        assertThat(failures.failed()).isTrue();
        assertThat(FailureRecord.Failures.NONE
                        .with(0, "first")
                        .with(1, "second")
                        .with(FailureRecord.WINDOW_MILLIS + 1, "third")
                        .failed())
                .isFalse();
        assertThat(failures.with(Long.MAX_VALUE / 2, "much later").failed()).isTrue();
    }

    @Test
    void fullQueueRefusesNewWritesAndCompletesAcceptedOnes() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        List<AppendResult> results = new ArrayList<>();
        node.runOnLoop(0, () -> {
            for (int i = 0; i < 300; i++) {
                node.store.append(0, Key.of("key-" + i), new byte[0], new byte[1], 1, results::add);
            }
        });
        node.environment.runUntil(() -> results.size() == 300);

        assertThat(results.stream().filter(AppendResult.Durable.class::isInstance))
                .hasSize(256);
        assertThat(results.stream().filter(new AppendResult.Refused(Refusal.OVERLOADED)::equals))
                .hasSize(44);
        assertThat(node.append(0, "later", "1")).isInstanceOf(AppendResult.Durable.class);
    }

    @Test
    void queueRefusesWritesAtByteLimit() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        List<AppendResult> results = new ArrayList<>();
        node.runOnLoop(0, () -> {
            for (int i = 0; i < 30; i++) {
                node.store.append(0, Key.of("key-" + i), new byte[0], new byte[20_000], 1, results::add);
            }
        });
        node.environment.runUntil(() -> results.size() == 30);

        // The queue holds 256 KiB, so the 14th record of 20,000 bytes fills it.
        assertThat(results.stream().filter(AppendResult.Durable.class::isInstance))
                .hasSize(14);
    }

    @Test
    void aRecordLargerThanASegmentIsRefusedAndTheLargestThatFitsIsKept() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        int room = LogFiles.largestPayload(SimulatedStore.SEGMENT_BYTES) - RecordPayload.PREFIX_BYTES - 1;
        byte[] largest = new byte[room];
        largest[room - 1] = 42;

        assertThat(node.append(0, Key.of("k"), new byte[0], new byte[room + 1], 1))
                .isEqualTo(new AppendResult.Refused(Refusal.TOO_LARGE));
        assertThat(node.append(0, Key.of("m"), new byte[StoreConfig.MAX_META_BYTES + 1], new byte[0], 1))
                .isEqualTo(new AppendResult.Refused(Refusal.TOO_LARGE));
        assertThat(node.append(0, Key.of("k"), new byte[0], largest, 1)).isInstanceOf(AppendResult.Durable.class);

        disk.onProcessExit();
        SimulatedStore again = SimulatedStore.openReady(disk);
        var found = (RecordStore.Lookup.Found) again.lookup(0, Key.of("k"));
        var read = (RecordStore.ReadResult.Bytes) again.read(0, Key.of("k"), found.at());
        assertThat(read.record()).isEqualTo(largest);
    }

    @Test
    void periodicDurabilityAcknowledgesBeforeTheFsyncAndAPowerCutMakesAllPartitionsSuspect() throws StoreException {
        StoreConfig periodic = SimulatedStore.config(new Durability.Periodic(500));
        SimulatedStore node = SimulatedStore.open(1, disk, "boot-1", periodic);
        node.awaitReady();
        AppendResult.Durable first = (AppendResult.Durable) node.append(0, "a", "1");
        assertThat(node.store.report().durableLsn()).isLessThan(first.lsn());
        runForSeconds(node, 1);
        assertThat(node.store.report().durableLsn()).isGreaterThanOrEqualTo(first.lsn());

        disk.onProcessExit();
        SimulatedStore sameBoot = SimulatedStore.open(1, disk, "boot-1", periodic);
        sameBoot.awaitReady();
        assertThat(sameBoot.store.recovery().clean()).isFalse();
        assertThat(sameBoot.store.report().suspectPartitions()).isZero();

        disk.onProcessExit();
        SimulatedStore otherBoot =
                SimulatedStore.open(1, disk, "boot-2", SimulatedStore.config(new Durability.Fsync()));
        otherBoot.awaitReady();
        assertThat(otherBoot.store.report().suspectPartitions()).isEqualTo(4);
    }

    @Test
    void gracefulShutdownWithPeriodicDurabilityLosesNothingAndIsNotSuspect() throws StoreException {
        StoreConfig periodic = SimulatedStore.config(new Durability.Periodic(60_000));
        SimulatedStore node = SimulatedStore.open(1, disk, "boot-1", periodic);
        node.awaitReady();
        node.append(0, "a", "1");
        node.close();

        SimulatedStore after = SimulatedStore.open(1, disk.afterPowerCut(), "boot-2", periodic);
        after.awaitReady();
        assertThat(after.value(0, "a")).isEqualTo("1");
        assertThat(after.store.report().suspectPartitions()).isZero();
    }
}
