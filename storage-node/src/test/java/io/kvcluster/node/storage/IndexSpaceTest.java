package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.index.Index;
import io.kvcluster.node.storage.index.IndexEntry;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.index.IndexRow;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The index files of two event loops on a nearly full disk. */
class IndexSpaceTest {
    private static final int FIRST_BYTES = 16 << 10;
    private static final int GROWTH_BYTES = 4 << 10;
    private static final int PUTS_PER_GROWTH = 50;

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(17));
    private boolean damaged;

    /** Creates heap indexes that each have a growing file, to use disk space like a file-based index. */
    private final class FileBackedIndexFactory implements IndexFactory {
        @Override
        public boolean isPersistent() {
            return false;
        }

        @Override
        public Index open(String file, Set<Integer> partitions) {
            throw new IllegalStateException("nothing outlives the process");
        }

        @Override
        public Index create(String name) {
            return new FileBackedIndex(name);
        }
    }

    private final class FileBackedIndex implements Index {
        private final Index index = IndexFactory.heap().create("heap");
        private final Disk.DiskFile file;
        private int puts;

        FileBackedIndex(String name) {
            try {
                file = disk.create(name, FIRST_BYTES);
            } catch (IOException full) {
                throw new IllegalStateException(full);
            }
        }

        private void put() {
            if (++puts % PUTS_PER_GROWTH == 0) {
                try {
                    file.write(ByteBuffer.allocate(GROWTH_BYTES), file.length());
                } catch (IOException full) {
                    throw new IllegalStateException(full);
                }
            }
        }

        @Override
        public IndexEntry get(int partition, Key key) {
            if (damaged) {
                throw new IllegalStateException("a page of the tree is damaged");
            }
            return index.get(partition, key);
        }

        @Override
        public Location put(int partition, Key key, IndexEntry entry) {
            put();
            return index.put(partition, key, entry);
        }

        @Override
        public List<IndexRow> page(int partition, Optional<Key> after, int limit) {
            return index.page(partition, after, limit);
        }

        @Override
        public void remove(int partition, Key key) {
            index.remove(partition, key);
        }

        @Override
        public Load load(int partition) {
            Load load = index.load(partition);
            return new Load() {
                @Override
                public void put(Key key, IndexEntry entry) {
                    FileBackedIndex.this.put();
                    load.put(key, entry);
                }

                @Override
                public void finish() {
                    load.finish();
                }
            };
        }

        @Override
        public void preallocate(Executor background) {}

        @Override
        public void close() {}

        @Override
        public void abandon() {}
    }

    private long used() {
        return disk.totalBytes() - disk.freeBytes();
    }

    @Test
    void deletesOldIndexFilesBeforeCreatingNewOnes() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk, new FileBackedIndexFactory());
        for (int key = 0; key < 300; key++) {
            node.append(key % 4, "key-" + key, "1");
        }
        disk.capacity(used() + FIRST_BYTES / 2);
        damaged = true;
        node.lookup(0, Key.of("key-0"));
        node.lookup(1, Key.of("key-1"));
        node.environment.runFor(TimeUnit.SECONDS.toNanos(5));
        damaged = false;
        node.environment.runFor(TimeUnit.SECONDS.toNanos(30));

        assertThat(node.store.report().indexReady()).isTrue();
        assertThat(disk.list(PartitionRuns.DIRECTORY)).hasSize(2);
        assertThat(node.value(0, "key-0")).isEqualTo("1");
    }

    @Test
    void retriesIndexThatCannotGrowWithoutLeakingFiles() throws StoreException {
        SimulatedStore node = SimulatedStore.openReady(disk, new FileBackedIndexFactory());
        long before = used();
        disk.capacity(
                before + SimulatedStore.config(new Durability.Fsync()).log().reserveBytes() + (200 << 10));
        int key = 0;
        while (node.append(key % 4, "key-" + key, "1") instanceof AppendResult.Durable) {
            key++;
        }
        disk.capacity(used());
        for (int more = 0; more < 100; more++) {
            node.append(more % 4, "key-" + more, "2");
        }
        node.environment.runFor(TimeUnit.MINUTES.toNanos(2));
        assertThat(node.store.report().indexReady()).isFalse();

        disk.capacity(Long.MAX_VALUE / 4);
        node.environment.runFor(TimeUnit.SECONDS.toNanos(30));
        assertThat(node.store.report().indexReady()).isTrue();
        assertThat(disk.list(PartitionRuns.DIRECTORY)).hasSize(2);
        assertThat(node.append(0, "after", "3")).isInstanceOf(AppendResult.Durable.class);
    }

    @Test
    void reserveCoversIndexGrowthOfAllLoops() {
        for (int loops = 1; loops <= 64; loops++) {
            StoreConfig config = StoreConfig.of(64, new Durability.Fsync(), 1, loops);
            assertThat(config.indexReserveBytes()).isGreaterThanOrEqualTo(IndexFactory.mapDbGrowthBytes(loops));
        }
        assertThat(StoreConfig.of(64, new Durability.Fsync(), 1, 8).log().reserveBytes())
                .isEqualTo(3 * (64L << 20));
    }
}
