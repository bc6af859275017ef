package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.index.RunDirectory;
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
import org.junit.jupiter.api.Test;

/** The index files of two event loops on a nearly full disk. */
class IndexSpaceTest {
    private static final IndexFactory TINY_HEAP = IndexFactory.of(1 << 10, 4 << 10);

    private static final Dot DOT = new Dot(1, new Actor(1, 1));

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(17));

    private long used() {
        return disk.totalBytes() - disk.freeBytes();
    }

    private static void runForSeconds(SimulatedStore node, int seconds) {
        node.environment.runFor(TimeUnit.SECONDS.toNanos(seconds));
    }

    private SimulatedStore openWithKeys(int keys) throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk, TINY_HEAP);
        for (int key = 0; key < keys; key++) {
            assertThat(node.append(key % 4, "key-" + key, "1")).isInstanceOf(AppendResult.Durable.class);
            node.environment.runFor(1);
        }
        runForSeconds(node, 10);
        return node;
    }

    @Test
    void aRebuildReusesTheSpaceOfTheDiscardedIndex() throws StoreException {
        SimulatedStore node = openWithKeys(300);
        disk.capacity(used() + (4 << 10));
        for (int partition : List.of(0, 1)) {
            node.runOnLoop(
                    partition, () -> node.store.reportIndexDamage(partition, new IllegalStateException("damaged")));
        }
        runForSeconds(node, 30);

        assertThat(node.store.report().indexRebuilds()).isEqualTo(4);
        assertThat(node.store.report().indexReady()).isTrue();
        assertThat(node.store.report().keys()).isEqualTo(300);
    }

    /** The index is several times as large as the fixed reserve, and every delete and relocation adds a row to it. */
    @Test
    void deletingEveryKeyOnAFullDiskReturnsTheSpace() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk, IndexFactory.of(4 << 10, 1 << 20));
        disk.capacity(used() + (3 << 20));
        List<Key> keys = new ArrayList<>();
        while (true) {
            Key key = Key.of(Long.toHexString(new SplittableRandom(keys.size()).nextLong()));
            node.environment.runFor(TimeUnit.MILLISECONDS.toNanos(10));
            if (!(write(node, key, Sibling.value(DOT, new byte[300])) instanceof AppendResult.Durable)) {
                break;
            }
            keys.add(key);
        }
        assertThat(keys).hasSizeGreaterThan(1_500);
        for (Key key : keys) {
            for (int attempt = 0;
                    !(write(node, key, Sibling.tombstone(DOT)) instanceof AppendResult.Durable);
                    attempt++) {
                assertThat(attempt)
                        .as("attempts to delete key %d", keys.indexOf(key))
                        .isLessThan(120);
                runForSeconds(node, 1);
            }
            node.environment.runFor(TimeUnit.MILLISECONDS.toNanos(10));
        }
        runForSeconds(node, 120);
        assertThat(write(node, Key.of("new"), Sibling.value(DOT, new byte[300])))
                .isInstanceOf(AppendResult.Durable.class);
    }

    /** The index file of a segment of tombstones is almost as large as the segment. */
    @Test
    void aBurstOfDeletesLeavesOneSegmentForCompaction() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk, IndexFactory.of(1 << 20, 4 << 20));
        Key hot = Key.of("k".repeat(500));
        runForSeconds(node, 2);
        // Enough for one index file, one more segment of deletes, and one segment for compaction.
        disk.capacity(used() + 3 * SimulatedStore.SEGMENT_BYTES + (10 << 10));
        runForSeconds(node, 2);

        for (int delete = 0; delete < 400; delete++) {
            // The second key keeps a few records of each segment live, so that compaction needs space.
            Key key = delete % 20 == 0 ? Key.of("other-" + delete) : hot;
            List<AppendResult> results = new ArrayList<>();
            KeyRecord record = new KeyRecord(KeyOwnership.LEADERLESS, List.of(Sibling.tombstone(DOT)), Context.of(DOT));
            node.runOnLoop(
                    0,
                    () -> node.store.append(
                            0,
                            key,
                            RecordCodec.encode(record.meta()),
                            RecordCodec.encode(record),
                            1,
                            SpacePriority.REPLACEMENT,
                            results::add));
            for (int millis = 0; results.isEmpty(); millis++) {
                assertThat(millis).as("wait for delete %d", delete).isLessThan(30_000);
                node.environment.runFor(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
        runForSeconds(node, 30);
        assertThat(write(node, hot, Sibling.tombstone(DOT))).isInstanceOf(AppendResult.Durable.class);
        assertThat(node.store.report().compaction().rounds()).isPositive();
    }

    private static AppendResult write(SimulatedStore node, Key key, Sibling sibling) {
        KeyRecord record = new KeyRecord(KeyOwnership.LEADERLESS, List.of(sibling), Context.of(DOT));
        return node.append(key.hashCode() & 3, key, RecordCodec.encode(record.meta()), RecordCodec.encode(record), 1);
    }

    @Test
    void anIndexThatCannotFlushServesReadsAndRefusesWritesUntilThereIsSpace() throws StoreException {
        SimulatedStore node = openWithKeys(20);
        disk.failForcesWithDiskFull(RunDirectory.NAME, Integer.MAX_VALUE);
        int keys = 20;
        while (node.append(0, "key-" + keys, "1") instanceof AppendResult.Durable) {
            assertThat(keys++).isLessThan(200);
        }
        runForSeconds(node, 120);
        assertThat(node.append(0, "after", "3")).isEqualTo(new AppendResult.Refused(Refusal.OVERLOADED));
        assertThat(node.value(0, "key-0")).isEqualTo("1");
        assertThat(node.value(0, "key-" + (keys - 1))).isEqualTo("1");

        disk.failForcesWithDiskFull(RunDirectory.NAME, 0);
        runForSeconds(node, 2);
        assertThat(node.append(0, "after", "3")).isInstanceOf(AppendResult.Durable.class);
    }
}
