package io.kvcluster.node.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.log.Location;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunIndexTest {
    private static final List<Integer> PARTITIONS = List.of(0, 1, 255, 256, 4_095);

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    private final Map<Integer, TreeMap<Key, IndexEntry>> model = new HashMap<>();
    private SimulatedHost host;
    private Index index;

    private void start(Disk on, long memtableBytes) throws IOException {
        host = new SimulatedHost(on);
        index = IndexFactory.of(memtableBytes, 4 * memtableBytes).create(host, RunSet.EMPTY);
        index.start();
        PARTITIONS.forEach(partition -> model.put(partition, new TreeMap<>()));
    }

    private static IndexEntry entry(int number, int metaBytes) {
        byte[] meta = new byte[metaBytes];
        Arrays.fill(meta, (byte) (number % 3));
        return new IndexEntry(number, new Location(number, 8 * (number % 1_000), 40), meta);
    }

    private void put(int partition, Key key, IndexEntry entry) {
        IndexEntry before = model.get(partition).put(key, entry);
        assertThat(index.put(partition, key, entry)).isEqualTo(before == null ? null : before.at());
    }

    private void remove(int partition, Key key) {
        model.get(partition).remove(key);
        index.remove(partition, key);
    }

    private static String text(Key key, IndexEntry entry) {
        return entry == null
                ? "absent"
                : key.hashCode() + " " + entry.lsn() + entry.at() + entry.meta().length + " "
                        + Arrays.hashCode(entry.meta());
    }

    private static void assertPage(
            Index index,
            int partition,
            NavigableMap<Key, IndexEntry> expected,
            KeyRange range,
            Optional<Key> after,
            int limit) {
        assertThat(index.page(partition, range, after, limit).stream()
                        .map(row -> text(row.key(), new IndexEntry(row.lsn(), row.at(), row.meta())))
                        .toList())
                .isEqualTo(after.map(key -> expected.tailMap(key, false)).orElse(expected).entrySet().stream()
                        .filter(each -> range.contains(each.getKey()))
                        .limit(limit)
                        .map(each -> text(each.getKey(), each.getValue()))
                        .toList());
    }

    private void assertMatchesModel(Index actual) {
        model.forEach((partition, expected) -> {
            assertPage(actual, partition, expected, KeyRange.ALL, Optional.empty(), Integer.MAX_VALUE);
            expected.forEach((key, entry) ->
                    assertThat(text(key, actual.get(partition, key))).isEqualTo(text(key, entry)));
        });
        assertThat(host.failures).isEmpty();
    }

    private RunSet snapshot() {
        AtomicReference<Optional<RunSet>> result = new AtomicReference<>();
        index.snapshot(result::set);
        host.finishBackgroundWork();
        return result.get().orElseThrow();
    }

    private long fileBytes() {
        return disk.totalBytes() - disk.freeBytes();
    }

    @ParameterizedTest
    @ValueSource(ints = {2 << 10, 64 << 10, 1 << 20})
    @Tag("tier2")
    void matchesASortedMapWhileFlushesAndMergesRun(int memtableBytes, @TempDir Path directory) throws IOException {
        start(memtableBytes < 1 << 20 ? disk : new FileDisk(directory), memtableBytes);
        SplittableRandom random = new SplittableRandom(memtableBytes);
        List<Key> keys = new ArrayList<>();
        for (int i = 0; i < memtableBytes / 128 + 100; i++) {
            byte[] bytes = new byte[1 + random.nextInt(i % 50 == 0 ? Limits.KEY_BYTES : 12)];
            random.nextBytes(bytes);
            keys.add(Key.of(bytes));
        }
        for (int i = 0; i < 6_000 + memtableBytes / 16; i++) {
            int partition = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
            Key key = keys.get(random.nextInt(keys.size()));
            switch (random.nextInt(8)) {
                case 0 -> remove(partition, key);
                case 1 -> {
                    KeyRange range = random.nextInt(4) == 0
                            ? KeyRange.of(key)
                            : KeyRange.withPrefix(Arrays.copyOf(key.bytes(), random.nextInt(3)));
                    Optional<Key> after = List.of(
                                    Optional.<Key>empty(), Optional.of(key), Optional.of(keys.get(i % keys.size())))
                            .get(random.nextInt(3));
                    assertPage(index, partition, model.get(partition), range, after, 1 + random.nextInt(20));
                }
                case 2, 3 ->
                    assertThat(text(key, index.get(partition, key)))
                            .isEqualTo(text(key, model.get(partition).get(key)));
                default ->
                    put(
                            partition,
                            key,
                            entry(i, random.nextInt(100) == 0 ? random.nextInt(5_000) : 40 + random.nextInt(2)));
            }
            if (random.nextInt(4) == 0 || index.isFull()) {
                host.runOneTask();
            }
        }
        assertMatchesModel(index);
        RunSet runs = snapshot();
        assertMatchesModel(index);
        assertMatchesModel(
                IndexFactory.withHeap(1 << 20).create(host, host.directory().open(runs.files())));
    }

    @Test
    void aScanCanStartAtBeforeAndAfterEveryKeyOfARunWithSeveralBlocks() throws IOException {
        start(disk, 8 << 20);
        for (int i = 0; i < 6_000; i++) {
            put(1, Key.of("%05d".formatted(2 * i + 1)), entry(i, 200));
        }
        snapshot().release();
        for (int i = 0; i <= 12_001; i++) {
            assertPage(index, 1, model.get(1), KeyRange.ALL, Optional.of(Key.of("%05d".formatted(i))), 2);
        }
    }

    /** Each run lacks some prefixes, and the last one has a removal marker as the only row of others. */
    @Test
    void aScanFindsEveryPrefixInRunsWithSeveralBlocks() throws IOException {
        start(disk, 8 << 20);
        List<String> keys = IntStream.range(0, 6_000)
                .mapToObj(i -> "%d/%d:%d/%d/%d/k".formatted(i % 3, i % 7, i % 11, i % 13, i % 2))
                .distinct()
                .toList();
        for (String run : List.of("[01]/.*", "[12]/[0-3].*")) {
            keys.stream().filter(key -> key.matches(run)).forEach(key -> put(1, Key.of(key), entry(run.length(), 900)));
            snapshot().release();
        }
        keys.stream().filter(key -> key.startsWith("0/3:")).forEach(key -> remove(1, Key.of(key)));
        snapshot().release();

        keys.stream()
                .flatMap(key -> IntStream.rangeClosed(1, key.length() - 2).mapToObj(length -> key.substring(0, length)))
                .distinct()
                .forEach(prefix -> {
                    KeyRange range = KeyRange.withPrefix(Key.of(prefix).bytes());
                    var expected = model.get(1).subMap(Key.of(prefix), true, Key.of(prefix + "~"), true);
                    assertPage(index, 1, expected, range, Optional.empty(), 2);
                    assertPage(index, 1, expected, range, Optional.of(Key.of(prefix + "5")), 2);
                });
    }

    /** The release of commit 1c97c0a2 wrote the block, with the only key "cfg/a" in partition 1. */
    @Test
    void aBlockWithoutPrefixesInItsFilterIsNotSkipped() throws IOException {
        byte[] prefix = Row.key(1, Key.of("cfg/").bytes());
        try (InputStream file = RunIndexTest.class.getResourceAsStream("/earlier/block-1c97c0a2.sst")) {
            Block block = new Block(ByteBuffer.wrap(file.readAllBytes()));
            assertThat(block.mayHavePrefix(prefix)).isTrue();
            assertThat(block.firstKey()).startsWith(prefix);
        }
    }

    @Test
    void aBlockRulesOutMostPrefixesThatItLacks() {
        BlockBuilder builder = new BlockBuilder();
        for (int i = 1_000; i < 2_000; i++) {
            builder.add(new Row(Row.key(1, Key.of(i + "/name").bytes()), Row.REMOVED));
        }
        Block block = new Block(builder.finish().slice());

        assertThat(IntStream.range(0, 1_000)
                        .filter(i ->
                                block.mayHavePrefix(Row.key(1, Key.of(i + "/").bytes()))))
                .hasSizeLessThan(30);
    }

    /** MapDB fails an assertion if its estimate of a page's content is too low. */
    @Test
    void aPageMayBeFilledToAnyByte() throws IOException {
        start(disk, 8 << 20);
        for (int extra = 0; extra < 1_000; extra++) {
            for (int i = 0; i < 40; i++) {
                put(0, Key.of("%02d".formatted(i)), entry(i, i == 0 ? 800 + extra : 2_028));
            }
            snapshot().release();
        }
        assertMatchesModel(index);
    }

    @Test
    void storesTheLargestKeysAndMetadata() throws IOException {
        start(disk, 8 << 20);
        for (int i = 0; i < 40; i++) {
            put(0, Key.of("k".repeat(Limits.KEY_BYTES - 2) + (10 + i)), entry(i, i % 20 == 0 ? 1 << 20 : 2_028));
        }
        assertMatchesModel(index);
        snapshot().release();
        assertMatchesModel(index);
    }

    @Test
    void readsTheKeysOfTheLastFlushFromMemory(@TempDir Path directory) throws IOException {
        FileDisk files = new FileDisk(directory);
        start(files, 8 << 20);
        put(0, Key.of("hot"), entry(1, 10));
        snapshot().release();
        List<String> names = files.list(RunDirectory.NAME);
        assertThat(names).hasSize(1);
        try (Disk.DiskFile run = files.open(RunDirectory.NAME + "/" + names.getFirst())) {
            run.write(ByteBuffer.allocate((int) run.length()), 0);
        }
        assertThat(text(Key.of("hot"), index.get(0, Key.of("hot")))).isEqualTo(text(Key.of("hot"), entry(1, 10)));
    }

    @Test
    void aSnapshotExcludesLaterChanges() throws IOException {
        start(disk, 1 << 10);
        put(0, Key.of("a"), entry(1, 10));
        AtomicReference<Optional<RunSet>> result = new AtomicReference<>();
        index.snapshot(result::set);
        for (int i = 0; i < 100; i++) {
            index.put(0, Key.of(i % 2 == 0 ? "a" : "later" + i), entry(i + 2, 10));
        }
        host.finishBackgroundWork();
        assertMatchesModel(IndexFactory.withHeap(1 << 20)
                .create(host, host.directory().open(result.get().orElseThrow().files())));
    }

    @Test
    void stopsGrowingWhenIncreasingKeysAreRemoved() throws IOException {
        start(disk, 16 << 10);
        long[] largest = new long[2];
        for (int i = 0; i < 60_000; i++) {
            put(0, Key.of("%08d".formatted(i)), entry(i, 40));
            if (i >= 5_000) {
                remove(0, Key.of("%08d".formatted(i - 5_000)));
            }
            host.finishBackgroundWork();
            largest[i / 30_000] = Math.max(largest[i / 30_000], fileBytes());
        }
        assertThat(largest[1]).isLessThan(largest[0] * 11 / 10).isLessThan(3 * 5_000 * 80);
        assertMatchesModel(index);
    }

    @Test
    void aFullDiskFillsTheIndexButLosesNothing() throws IOException {
        start(disk, 1 << 10);
        disk.capacity(10);
        for (int i = 0; !index.isFull(); i++) {
            assertThat(i).isLessThan(100);
            put(0, Key.of("key-" + i), entry(i, 40));
            host.finishBackgroundWork();
        }
        List<Optional<RunSet>> snapshots = new ArrayList<>();
        index.snapshot(snapshots::add);
        assertThat(snapshots).containsExactly(Optional.empty());
        assertThat(disk.list(RunDirectory.NAME)).isEmpty();
        assertMatchesModel(index);

        disk.capacity(1 << 20);
        host.environment.runFor(TimeUnit.SECONDS.toNanos(2));
        assertThat(index.isFull()).isFalse();
        assertMatchesModel(index);
    }

    @Test
    void aMergeDoesNotHideAFlippedBit() throws IOException {
        start(disk, 1 << 20);
        for (int i = 0; i < 4; i++) {
            put(0, Key.of("key-" + i), entry(i, 40));
            snapshot().release();
            if (i == 0) {
                String file =
                        RunDirectory.NAME + "/" + disk.list(RunDirectory.NAME).getFirst();
                disk.flipBit(file, disk.content(file).length - 5, 1);
            }
        }
        assertThat(host.failures)
                .singleElement()
                .satisfies(error ->
                        assertThat(error).hasRootCauseMessage("a block of an index file has a wrong checksum"));
    }

    @Test
    void closingDeletesEveryFileThatNoSnapshotUses() throws IOException {
        start(disk, 1 << 10);
        put(0, Key.of("a"), entry(1, 10));
        RunSet kept = snapshot();
        for (int i = 0; i < 200; i++) {
            index.put(0, Key.of("later" + i), entry(i + 2, 10));
            host.runOneTask();
        }
        index.close();
        host.finishBackgroundWork();
        assertThat(disk.list(RunDirectory.NAME))
                .map(name -> RunDirectory.NAME + "/" + name)
                .containsExactly(kept.files().getFirst().name());
    }
}
