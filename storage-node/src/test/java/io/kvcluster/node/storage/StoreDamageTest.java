package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.LogFiles;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Recovery from each kind of log damage. */
class StoreDamageTest {
    private static final long IDLE_NANOS = 200_000_000;

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(7));
    private SimulatedStore node;

    @BeforeEach
    void openEmpty() throws StoreException {
        node = SimulatedStore.openReady(disk);
    }

    private void kill() throws StoreException {
        disk.onProcessExit();
        node = SimulatedStore.openReady(disk);
    }

    private void restartGracefully() throws StoreException {
        node.close();
        disk.onProcessExit();
        node = SimulatedStore.openReady(disk);
    }

    private Location locationOf(int key) {
        Lookup lookup = node.lookup(key % 4, Key.of("key-" + key));
        return ((Lookup.Found) lookup).at();
    }

    /** Flips a bit in the key's value. */
    private void damage(int key) {
        Location at = locationOf(key);
        disk.flipBit(LogFiles.segment(at.segment()), at.offset() + at.length() - 3L, 5);
    }

    private int suspects() {
        return node.store.report().suspectPartitions();
    }

    @Test
    void aTornTailIsCutAndTheRestIsKeptAndNothingIsSuspect() throws StoreException {
        node.append(0, "kept", "1");
        node.append(1, "torn", "2");
        Location torn = ((Lookup.Found) node.lookup(1, Key.of("torn"))).at();
        disk.flipBit(LogFiles.segment(torn.segment()), torn.offset() + 8L, 0);

        kill();

        assertThat(node.value(0, "kept")).isEqualTo("1");
        assertThat(node.value(1, "torn")).isEqualTo("absent");
        assertThat(node.store.recovery().tailLost()).isTrue();
        assertThat(suspects()).isZero();
    }

    @Test
    void validRecordsAfterInvalidOnesOfTheTailAreKept() throws StoreException {
        node.append(0, "known durable", "0");
        AppendResult[] results = new AppendResult[2];
        node.loop(0).post(() -> {
            node.store.append(0, Key.of("torn"), new byte[0], "1".getBytes(), 1, r -> results[0] = r);
            node.store.append(0, Key.of("kept"), "meta of 2".getBytes(), "2".getBytes(), 1, r -> results[1] = r);
        });
        node.environment.runUntil(() -> results[1] != null);
        Location torn = ((Lookup.Found) node.lookup(0, Key.of("torn"))).at();
        disk.flipBit(LogFiles.segment(torn.segment()), torn.offset(), 0);

        kill();

        assertThat(node.value(0, "torn")).isEqualTo("absent");
        assertThat(node.value(0, "kept")).isEqualTo("2");
        assertThat(suspects()).isZero();
    }

    @Test
    void idleLogRecordsDurableLsnWithin100Millis() throws StoreException {
        node.append(0, "key-0", "0");
        node.environment.runFor(100_000_000);
        damage(0);

        kill();

        assertThat(suspects())
                .as("damage below the durable LSN is corruption, not a tail")
                .isEqualTo(4);
        assertThat(node.store.report().lostRecords()).isEqualTo(1);
    }

    @Test
    void aFlippedBitInASealedSegmentWithItsIndexFileMakesOnlyThatKeysValueUnreadable() throws StoreException {
        int keys = node.fillSegments(3);
        damage(0);

        kill();

        assertThat(suspects()).isZero();
        assertThat(node.value(0, "key-0")).isEqualTo("corrupt");
        for (int key = 1; key < keys; key++) {
            assertThat(node.value(key % 4, "key-" + key)).isEqualTo(SimulatedStore.value(key));
        }
        node.environment.runFor(2_000_000_000);
        assertThat(node.store.report().corruptReads()).isEqualTo(1);
    }

    @Test
    void aFlippedBitInASealedSegmentWithoutIndexFileMakesAllPartitionsSuspect() throws Exception {
        int keys = node.fillSegments(3);
        damage(0);
        disk.delete(LogFiles.index(1));

        kill();

        assertThat(suspects()).isEqualTo(4);
        assertThat(node.store.report().lostRecords()).isEqualTo(1);
        assertThat(node.value(0, "key-0")).isEqualTo("absent");
        assertThat(node.value(1, "key-1")).isEqualTo(SimulatedStore.value(1));
        assertThat(node.value((keys - 1) % 4, "key-" + (keys - 1))).isEqualTo(SimulatedStore.value(keys - 1));
        assertThat(node.append(0, "key-0", "again")).isInstanceOf(AppendResult.Durable.class);
        assertThat(disk.exists(LogFiles.index(1)))
                .as("a summary without the lost record would hide the damage")
                .isFalse();
    }

    @Test
    void scansSegmentWhenItsIndexFileIsDamaged() throws StoreException {
        int keys = node.fillSegments(3);
        disk.flipBit(LogFiles.index(1), 200, 1);

        kill();

        assertThat(suspects()).isZero();
        for (int key = 0; key < keys; key++) {
            assertThat(node.value(key % 4, "key-" + key)).isEqualTo(SimulatedStore.value(key));
        }
    }

    @Test
    void suspectMarkSurvivesRestartsAndStaysClearedForSameDamage() throws Exception {
        node.fillSegments(3);
        damage(0);
        disk.delete(LogFiles.index(1));
        kill();
        restartGracefully();
        assertThat(suspects()).isEqualTo(4);

        boolean[] saved = {false};
        node.store.clearSuspect(2, node.loop(2), () -> saved[0] = true);
        node.environment.runUntil(() -> saved[0]);
        boolean[] suspect = new boolean[4];
        for (int partition = 0; partition < 4; partition++) {
            suspect[partition] = node.store.isSuspect(partition);
        }
        assertThat(suspect).containsExactly(true, true, false, true);

        restartGracefully();
        kill();
        assertThat(suspects()).isEqualTo(3);
        assertThat(node.store.isSuspect(2)).isFalse();
    }

    @Test
    void aDamagedHeaderOfASealedSegmentMakesAllPartitionsSuspectAndKeepsItsRecords() throws StoreException {
        int keys = node.fillSegments(3);
        disk.flipBit(LogFiles.segment(2), 20, 3);

        kill();

        assertThat(suspects()).isEqualTo(4);
        for (int key = 0; key < keys; key++) {
            assertThat(node.value(key % 4, "key-" + key)).isEqualTo(SimulatedStore.value(key));
        }
    }

    @Test
    void aDamagedHeaderOfTheLastSegmentMakesAllPartitionsSuspectAndKeepsItsRecords() throws StoreException {
        int keys = node.fillSegments(3);
        disk.flipBit(LogFiles.segment(3), 20, 3);

        kill();

        assertThat(suspects()).isEqualTo(4);
        for (int key = 0; key < keys; key++) {
            assertThat(node.value(key % 4, "key-" + key)).isEqualTo(SimulatedStore.value(key));
        }
        assertThat(node.append(0, "new", "1")).isInstanceOf(AppendResult.Durable.class);
    }

    @Test
    void aMissingSegmentMakesAllPartitionsSuspect() throws Exception {
        node.fillSegments(4);
        disk.delete(LogFiles.segment(2));

        kill();

        assertThat(suspects()).isEqualTo(4);
        assertThat(node.value(0, "key-0")).isEqualTo(SimulatedStore.value(0));
    }

    @Test
    void aMissingFirstSegmentMakesAllPartitionsSuspect() throws Exception {
        node.fillSegments(4);
        disk.delete(LogFiles.segment(1));

        kill();

        assertThat(suspects()).isEqualTo(4);
    }

    @Test
    void aTruncatedSegmentMakesAllPartitionsSuspect() throws Exception {
        node.fillSegments(3);
        disk.delete(LogFiles.index(1));
        byte[] content = disk.content(LogFiles.segment(1));
        disk.overwrite(LogFiles.segment(1), Arrays.copyOf(content, content.length / 2));

        kill();

        assertThat(suspects()).isEqualTo(4);
        assertThat(node.value(0, "key-0")).isEqualTo(SimulatedStore.value(0));
    }

    /** Compaction removes the segment and records the last LSN that was assigned. */
    @Test
    void lsnsContinueAfterCompactionRemovesFullyInvalidSegment() throws Exception {
        node.fillSegments(4);
        disk.overwrite(LogFiles.segment(2), new byte[disk.content(LogFiles.segment(2)).length]);
        disk.delete(LogFiles.index(2));
        kill();
        node.environment.runFor(60_000_000_000L);
        assertThat(disk.exists(LogFiles.segment(2))).isFalse();

        node.append(0, "last", "1");
        long before = node.store.report().durableLsn();
        String active = LogFiles.DIRECTORY + "/"
                + disk.list(LogFiles.DIRECTORY).stream()
                        .filter(name -> LogFiles.isSegment(name))
                        .max(String::compareTo)
                        .orElseThrow();
        disk.flipBit(active, 10, 1);
        kill();

        AppendResult.Durable next = (AppendResult.Durable) node.append(0, "next", "2");
        assertThat(next.lsn()).isBetween(before, before + 1_000);
        kill();
        assertThat(node.value(0, "next")).isEqualTo("2");
    }

    @Test
    void detectsActiveSegmentDamageAfterGracefulShutdown() throws StoreException {
        node.append(0, "key-0", "0");
        node.environment.runFor(IDLE_NANOS);
        damage(0);
        node.close();
        disk.onProcessExit();

        node = SimulatedStore.openReady(disk);

        assertThat(node.store.recovery().clean()).isFalse();
        assertThat(suspects()).isEqualTo(4);
    }

    @Test
    void damageFoundWhileWritingIndexFileMakesAllPartitionsSuspect() throws StoreException {
        node.append(0, "key-0", "0");
        damage(0);

        node.fillSegments(2);
        node.environment.runFor(IDLE_NANOS);

        assertThat(suspects()).isEqualTo(4);
        assertThat(disk.exists(LogFiles.index(1))).isFalse();
    }

    @Test
    void theFirstRebuildThatLosesAKnownDamagedRecordMakesAllPartitionsSuspectAgain() throws Exception {
        node.append(0, "key-0", "0");
        damage(0);
        node.fillOtherPartitions(2);
        node.environment.runFor(IDLE_NANOS);
        assertThat(suspects()).isEqualTo(4);
        assertThat(node.keys(0, 10)).as("a repair finds no difference").containsExactly("key-0");
        trustAll();

        restartWithoutIndex();

        assertThat(node.keys(0, 10)).isEmpty();
        assertThat(suspects()).isEqualTo(4);

        trustAll();
        restartWithoutIndex();
        assertThat(suspects()).isZero();
    }

    private void trustAll() {
        for (int partition = 0; partition < 4; partition++) {
            node.store.clearSuspect(partition, node.loop(partition), () -> {});
        }
        node.environment.runUntil(() -> suspects() == 0);
    }

    private void restartWithoutIndex() throws Exception {
        node.close();
        disk.delete(Checkpoint.NAME);
        kill();
    }

    @Test
    void readAtWrongLocationNeverReturnsAnotherKeysValue() throws StoreException {
        node.append(0, "a", "1");
        node.append(0, "b", "2");
        node.append(1, "a", "3");
        disk.onProcessExit();
        node = SimulatedStore.openReady(disk); // The restart empties the cache.
        Location b = ((Lookup.Found) node.lookup(0, Key.of("b"))).at();
        Location other = ((Lookup.Found) node.lookup(1, Key.of("a"))).at();

        assertThat(node.read(0, Key.of("a"), b)).isInstanceOf(ReadResult.Corrupt.class);
        assertThat(node.read(0, Key.of("a"), other)).isInstanceOf(ReadResult.Corrupt.class);
        assertThat(node.read(0, Key.of("b"), new Location(b.segment(), b.offset() + 8, b.length())))
                .isInstanceOf(ReadResult.Corrupt.class);
        assertThat(node.read(0, Key.of("b"), new Location(b.segment(), 1 << 20, 64)))
                .isInstanceOf(ReadResult.Corrupt.class);
        assertThat(node.read(0, Key.of("b"), new Location(99, b.offset(), b.length())))
                .isInstanceOf(ReadResult.Gone.class);
        assertThat(node.read(0, Key.of("b"), b)).isInstanceOf(ReadResult.Bytes.class);
    }

    private DiskFile open(String name) {
        try {
            return disk.open(name);
        } catch (IOException missing) {
            throw new AssertionError(missing);
        }
    }

    private long secret() {
        try {
            String secret = SmallFile.read(disk, StoreFiles.STORE, StoreFiles.StoreFile.class)
                    .orElseThrow()
                    .secret();
            return Long.parseUnsignedLong(secret, 16);
        } catch (IOException | StoreException missing) {
            throw new AssertionError(missing);
        }
    }
}
