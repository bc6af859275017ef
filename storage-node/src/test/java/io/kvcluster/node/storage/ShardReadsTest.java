package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.LogFiles;
import io.kvcluster.node.storage.log.StoreException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The cache admits written records only for partitions that are read on this node. */
class ShardReadsTest {
    private static final int KEYS = 10;

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));

    private static void write(SimulatedStore node, int partition, int version) {
        for (int key = 0; key < KEYS; key++) {
            node.append(partition, "key-" + key, SimulatedStore.value(version));
        }
    }

    /** Reads all keys and returns the number of cache hits. */
    private static long hits(SimulatedStore node, int partition, int version) {
        node.environment.runFor(2_000_000_000);
        long before = node.store.report().cacheHits();
        for (int key = 0; key < KEYS; key++) {
            assertThat(node.value(partition, "key-" + key)).isEqualTo(SimulatedStore.value(version));
        }
        node.environment.runFor(2_000_000_000);
        return node.store.report().cacheHits() - before;
    }

    @Test
    void onlyAnIntactRecordInThePageCacheAvoidsTheReaderThreads() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        for (int version = 1; version <= 10; version++) {
            write(node, 0, version);
        }
        assertThat(node.value(0, "key-0")).isEqualTo(SimulatedStore.value(10));
        disk.enablePageCache();
        assertThat(node.value(0, "key-1")).isEqualTo(SimulatedStore.value(10));
        Location at = ((RecordStore.Lookup.Found) node.lookup(0, Key.of("key-2"))).at();
        disk.flipBit(LogFiles.segment(at.segment()), at.offset() + at.length() - 2L, 3);
        assertThat(node.read(0, Key.of("key-2"), at)).isInstanceOf(RecordStore.ReadResult.Corrupt.class);

        node.environment.runFor(2_000_000_000);
        assertThat(node.store.report().cacheMisses()).isEqualTo(3);
        assertThat(node.store.report().blockingReads()).isEqualTo(2);
    }

    @Test
    void stopsCachingWritesOfUnreadPartitionUntilNextRead() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk);
        write(node, 0, 1);
        assertThat(hits(node, 0, 1)).as("a new store caches writes").isEqualTo(KEYS);
        for (int version = 2; version <= 10; version++) {
            write(node, 0, version);
        }
        assertThat(hits(node, 0, 10)).as("written long after the last read").isZero();
        assertThat(hits(node, 0, 10)).as("read a moment ago").isEqualTo(KEYS);
        write(node, 0, 11);
        assertThat(hits(node, 0, 11)).as("written soon after a read").isEqualTo(KEYS);
    }
}
