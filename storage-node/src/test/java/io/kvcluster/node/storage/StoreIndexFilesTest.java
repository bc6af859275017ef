package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.index.IndexFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store reuses its index files after a graceful shutdown and rebuilds them from the log after any damage. */
class StoreIndexFilesTest {
    private static final int KEYS = 120;

    @TempDir
    private Path directory;

    private SimulatedStore open() throws Exception {
        FileDisk disk = new FileDisk(directory);
        return SimulatedStore.openReady(disk, IndexFactory.withHeap(32L << 20));
    }

    private void fillAndClose() throws Exception {
        SimulatedStore node = open();
        for (int key = 0; key < KEYS; key++) {
            assertThat(node.append(key % 4, "key-" + key, "value " + key)).isInstanceOf(AppendResult.Durable.class);
        }
        node.close();
    }

    private List<Path> indexFiles() throws IOException {
        try (var files = Files.list(directory.resolve("index"))) {
            return files.toList();
        }
    }

    private void assertAllDataPresent(SimulatedStore node) {
        for (int key = 0; key < KEYS; key++) {
            assertThat(node.value(key % 4, "key-" + key)).isEqualTo("value " + key);
        }
        assertThat(node.keys(1, 7)).hasSize(KEYS / 4).isSorted();
        assertThat(node.store.report().suspectPartitions()).isZero();
        assertThat(node.append(0, "key-0", "value 0")).isInstanceOf(AppendResult.Durable.class);
    }

    private void assertIndexRebuilt() throws Exception {
        SimulatedStore node = open();
        assertThat(node.store.recovery().clean())
                .as("the log was closed gracefully")
                .isTrue();
        assertAllDataPresent(node);
        assertThat(node.store.report().indexRebuilds()).isPositive();
        node.close();
        assertIndexReused();
    }

    private void assertIndexReused() throws Exception {
        SimulatedStore node = open();
        assertAllDataPresent(node);
        assertThat(node.store.report().indexRebuilds()).isZero();
        assertThat(node.store.report().keys()).isEqualTo(KEYS);
        node.close();
    }

    @Test
    void gracefulShutdownKeepsTheIndex() throws Exception {
        fillAndClose();
        assertThat(indexFiles()).as("the checkpoint and one run per loop").hasSize(3);
        assertIndexReused();
    }

    @Test
    void aDeletedIndexIsRebuiltFromTheLog() throws Exception {
        fillAndClose();
        for (Path file : indexFiles()) {
            Files.delete(file);
        }
        assertIndexRebuilt();
    }

    @Test
    void oneDeletedIndexFileIsRebuiltFromTheLog() throws Exception {
        fillAndClose();
        Files.delete(indexFiles().getFirst());
        assertIndexRebuilt();
    }

    @Test
    void anIndexOfRandomBytesIsRebuiltFromTheLog() throws Exception {
        fillAndClose();
        for (Path file : indexFiles()) {
            byte[] bytes = new byte[(int) Files.size(file)];
            new SplittableRandom(1).nextBytes(bytes);
            Files.write(file, bytes);
        }
        assertIndexRebuilt();
    }

    @Test
    void anIndexWithOneFlippedBitAnywhereIsRebuiltFromTheLog() throws Exception {
        fillAndClose();
        Path file = indexFiles().getLast();
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 3] ^= 4;
        Files.write(file, bytes);
        assertIndexRebuilt();
    }

    @Test
    void aTruncatedIndexIsRebuiltFromTheLog() throws Exception {
        fillAndClose();
        for (Path file : indexFiles()) {
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 5_000));
        }
        assertIndexRebuilt();
    }

    @Test
    void theIndexDoesNotDependOnTheCleanMarker() throws Exception {
        fillAndClose();
        Files.delete(directory.resolve(CleanMarker.NAME));
        SimulatedStore node = open();
        assertThat(node.store.recovery().clean()).isFalse();
        assertAllDataPresent(node);
        assertThat(node.store.report().indexRebuilds()).isZero();
    }
}
