package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.LogFiles;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Volumes of a few hundred MiB, as used for trial clusters, and their expansion. */
class SmallDiskTest {
    private static final long VOLUME_BYTES = 241L << 20;

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(5));

    @Test
    void volumeOf256MiBAcceptsWrites() throws Exception {
        disk.capacity(VOLUME_BYTES);
        StoreConfig usual = StoreConfig.of(4, new Durability.Fsync(), 1 << 20);
        SimulatedStore node = SimulatedStore.open(1, disk, "boot", usual.forDiskSize(disk.totalBytes()));
        node.awaitReady();
        for (int i = 0; i < 80; i++) {
            assertThat(node.append(i % 4, Key.of("key-" + i), new byte[40], new byte[1 << 20], 1))
                    .as("MiB " + i)
                    .isInstanceOf(AppendResult.Durable.class);
        }
        assertThat(node.store.report().log().diskFull()).isFalse();
        node.close();
    }

    @Test
    void largeDiskKeepsDefaultConfiguration() {
        StoreConfig usual = StoreConfig.of(4, new Durability.Fsync(), 1 << 20);
        assertThat(usual.forDiskSize(1L << 30)).isEqualTo(usual);
    }

    @Test
    void existingSegmentDoesNotGrowWhenSegmentSizeIncreases() throws Exception {
        StoreConfig small = SimulatedStore.config(new Durability.Fsync());
        SimulatedStore first = SimulatedStore.open(1, disk, "boot", small);
        first.awaitReady();
        first.append(0, "a", "1");
        first.close();
        String segment = disk.list(LogFiles.DIRECTORY).stream()
                .filter(name -> LogFiles.isSegment(name))
                .findFirst()
                .orElseThrow();
        String path = LogFiles.DIRECTORY + "/" + segment;
        int length = disk.content(path).length;
        assertThat(length).isEqualTo(small.segmentBytes());

        SimulatedStore grown = SimulatedStore.open(2, disk, "boot", withSegments(small, 4 * small.segmentBytes()));
        grown.awaitReady();
        grown.fillSegments(grown.segments() + 1);
        assertThat(disk.content(path).length).isLessThanOrEqualTo(length);
        assertThat(grown.value(0, "a")).isEqualTo("1");
        grown.close();
    }

    private static StoreConfig withSegments(StoreConfig from, int segmentBytes) {
        return new StoreConfig(
                from.partitions(),
                from.durability(),
                segmentBytes,
                from.maxBatchBytes(),
                from.queueRecords(),
                from.queueBytes(),
                from.cacheBytes(),
                from.indexReserveBytes(),
                from.readerThreads(),
                from.readerQueue(),
                from.hints(),
                from.compaction());
    }
}
