package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.index.RunDirectory;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.LogFiles;
import io.kvcluster.node.storage.log.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Scripted crashes around the index checkpoint. */
class CheckpointTest {
    /** Large enough that only the test's steps cause a checkpoint. */
    private static final IndexFactory LARGE = IndexFactory.withHeap(32 << 20);

    private SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(5));
    private SimulatedStore node;

    @BeforeEach
    void open() throws StoreException {
        node = SimulatedStore.openReady(disk, LARGE);
    }

    private void restartGracefully() throws StoreException {
        node.close();
        disk.onProcessExit();
        open();
    }

    private void cutPower() throws StoreException {
        disk = disk.afterPowerCut();
        open();
    }

    private void runForSeconds(int seconds) {
        node.environment.runFor(TimeUnit.SECONDS.toNanos(seconds));
    }

    private Location location(String key) {
        return ((Lookup.Found) node.lookup(0, Key.of(key))).at();
    }

    private void collect(String key) {
        Location at = location(key);
        node.runOnLoop(
                0,
                () -> assertThat(node.store.removeFromIndex(0, Key.of(key), at)).isTrue());
    }

    /** Fills segments with overwrites of one key, which compaction then removes. */
    private void writeGarbage(int records) {
        for (int i = 0; i < records; i++) {
            node.append(1, "hot", SimulatedStore.value(i));
        }
    }

    private void assertRebuilds(int expected) {
        assertThat(node.store.report().indexRebuilds()).isEqualTo(expected);
    }

    @Test
    void replaysWritesAndDropsInOrder() throws StoreException {
        node.append(0, "overwritten", "1");
        node.append(2, "dropped", "1");
        restartGracefully();
        node.append(0, "overwritten", "2");
        node.append(2, "also dropped", "1");
        node.drop(2);
        node.append(2, "after the drop", "1");
        cutPower();

        assertRebuilds(0);
        assertThat(node.value(0, "overwritten")).isEqualTo("2");
        assertThat(node.keys(2, 10)).containsExactly("after the drop");
        assertThat(node.store.report().keys()).isEqualTo(2);
    }

    @Test
    void aPowerCutRightAfterTheCheckpointDoesNotMoveItsRecords() throws Exception {
        node.append(0, "a", "1");
        node.close();
        disk.delete(CleanMarker.NAME);
        disk.syncDirectory("");
        cutPower();
        assertRebuilds(0);
        assertThat(node.value(0, "a")).isEqualTo("1");
    }

    @Test
    void noCheckpointContainsHalfADrop() throws StoreException {
        node.close();
        node = SimulatedStore.openReady(disk);
        for (int i = 0; i < 6_000; i++) {
            node.append(0, "key-" + i, "1");
        }
        runForSeconds(10);
        byte[] before = disk.content(Checkpoint.NAME);
        node.runOnLoop(0, () -> node.store.dropPartition(0, _ -> {}));
        long end = node.environment.clock().nanos() + TimeUnit.SECONDS.toNanos(10);
        node.environment.runUntil(() -> !Arrays.equals(disk.content(Checkpoint.NAME), before)
                || node.environment.clock().nanos() > end);
        disk.onProcessExit();
        open();
        assertRebuilds(0);
        assertThat(node.keys(0, 10)).isEmpty();
    }

    @Test
    void aSecondDropDuringTheFirstRemovesTheRecordsBetweenThem() throws StoreException {
        for (int i = 0; i < 1_100; i++) {
            node.append(0, "key-" + i, "1");
        }
        List<AppendResult> results = new ArrayList<>();
        node.runOnLoop(0, () -> {
            node.store.dropPartition(0, results::add);
            node.store.append(0, Key.of("between"), new byte[0], new byte[0], 1, results::add);
            node.store.dropPartition(0, results::add);
        });
        node.environment.runUntil(() -> results.size() == 3);
        assertThat(results).hasOnlyElementsOfType(AppendResult.Durable.class);
        assertThat(node.keys(0, 10)).isEmpty();
    }

    @Test
    void aCompactedSegmentStaysUntilANewerCheckpointIsDurable() throws StoreException {
        node.append(0, "collected", "tombstone");
        String segment = LogFiles.segment(location("collected").segment());
        restartGracefully();
        collect("collected");
        node.environment.stopWorkers("index-files");
        writeGarbage(40);
        runForSeconds(10);
        assertThat(node.store.report().compaction().rounds()).isPositive();
        assertThat(disk.exists(segment)).isTrue();

        node.environment.startWorkers("index-files");
        runForSeconds(10);
        assertThat(disk.exists(segment)).isFalse();
        cutPower();
        assertRebuilds(0);
        assertThat(node.value(0, "collected")).isEqualTo("absent");
    }

    @Test
    void compactionDeletesTheCheckpointIfItCannotBeReplaced() throws StoreException {
        node.append(0, "kept", "1");
        String segment = LogFiles.segment(location("kept").segment());
        restartGracefully();
        disk.failForcesWithDiskFull(RunDirectory.NAME, Integer.MAX_VALUE);
        writeGarbage(40);
        runForSeconds(40);
        assertThat(disk.exists(segment)).isFalse();
        assertThat(disk.exists(Checkpoint.NAME)).isFalse();
        cutPower();
        assertThat(node.value(0, "kept")).isEqualTo("1");
    }

    @Test
    void aCopyOfADeadRecordDoesNotUndoADelete() throws StoreException {
        // The first version stays in a live segment, so compaction must retain the second, whose segment is garbage.
        node.append(0, "deleted", "first");
        node.fillOtherPartitions(1);
        runForSeconds(10);
        node.append(0, "deleted", "second");
        int second = location("deleted").segment();
        writeGarbage(40);
        node.append(0, "deleted", "tombstone");
        collect("deleted");
        restartGracefully();

        node.environment.stopWorkers("index-files");
        runForSeconds(3);
        assertThat(node.store.report().compaction().rewrittenBytes()).isPositive();
        assertThat(disk.exists(LogFiles.segment(second))).isTrue();
        cutPower();
        assertRebuilds(0);
        assertThat(node.value(0, "deleted")).isEqualTo("absent");
    }

    @Test
    void aCheckpointFromBeforeACompactionIsNotUsed() throws StoreException {
        node.append(0, "a", "1");
        restartGracefully();
        Map<String, byte[]> old = new HashMap<>();
        disk.list(RunDirectory.NAME)
                .forEach(name -> old.put(RunDirectory.NAME + "/" + name, disk.content(RunDirectory.NAME + "/" + name)));
        // The checkpoint's own segments stay live. Only a later one, with the new value, is compacted.
        node.fillOtherPartitions(1);
        writeGarbage(5);
        node.append(0, "a", "2");
        writeGarbage(80);
        runForSeconds(20);
        node.close();
        old.forEach(disk::overwrite);
        cutPower();
        assertRebuilds(2);
        assertThat(node.value(0, "a")).isEqualTo("2");
    }

    @Test
    void aFlippedBitInAnyByteOfTheIndexFilesLosesNothing() throws StoreException {
        node.append(0, "a", "1");
        node.append(1, "b", "2");
        node.close();
        for (String name : disk.list(RunDirectory.NAME)) {
            String file = RunDirectory.NAME + "/" + name;
            for (int offset = 0; offset < disk.content(file).length; offset++) {
                SimulatedDisk copy = disk.afterPowerCut();
                copy.flipBit(file, offset, offset % 8);
                node = SimulatedStore.openReady(copy, LARGE);
                assertRebuilds(2);
                assertThat(node.value(0, "a") + node.value(1, "b")).isEqualTo("12");
            }
        }
    }
}
