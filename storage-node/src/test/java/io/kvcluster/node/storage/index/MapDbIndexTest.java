package io.kvcluster.node.storage.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.storage.log.Location;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The MapDB index on its own: lookups, paging, file growth and faults of the mapped file. */
class MapDbIndexTest {
    @TempDir
    private Path directory;

    @Test
    void matchesHeapIndexForArbitraryBinaryKeys() throws Exception {
        FileDisk disk = new FileDisk(directory);
        Index mapDb = IndexFactory.mapDb(disk, 32L << 20).create("a.db");
        Index heap = IndexFactory.heap().create("b");
        SplittableRandom random = new SplittableRandom(5);
        List<Key> keys = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            byte[] bytes = new byte[1 + random.nextInt(i % 100 == 0 ? 4_000 : 12)];
            random.nextBytes(bytes);
            Key key = Key.of(bytes);
            keys.add(key);
            IndexEntry entry = new IndexEntry(i, new Location(i, i * 8, 40), new byte[random.nextInt(100)]);
            assertThat(mapDb.put(3, key, entry) == null).isEqualTo(heap.put(3, key, entry) == null);
            if (i % 7 == 0) {
                Key gone = keys.get(random.nextInt(keys.size()));
                mapDb.remove(3, gone);
                heap.remove(3, gone);
            }
        }
        Optional<Key> after = Optional.empty();
        for (List<IndexRow> page = heap.page(3, after, 10); !page.isEmpty(); page = heap.page(3, after, 10)) {
            assertThat(mapDb.page(3, after, 10)).usingRecursiveComparison().isEqualTo(page);
            after = Optional.of(page.getLast().key());
        }
        assertThat(mapDb.page(3, after, 10)).isEmpty();
        mapDb.preallocate(Runnable::run);
        mapDb.close();

        Index reopened = IndexFactory.mapDb(disk, 32L << 20).open("a.db", Set.of(3));
        for (Key key : keys) {
            assertThat(reopened.get(3, key)).usingRecursiveComparison().isEqualTo(heap.get(3, key));
        }
    }

    @Test
    void theFileIsGrownAheadOfNeed() throws Exception {
        FileDisk disk = new FileDisk(directory);
        Index index = IndexFactory.mapDb(disk, 32L << 20).create("a.db");
        long before = Files.size(directory.resolve("a.db"));
        List<Runnable> background = new ArrayList<>();
        index.preallocate(background::add);
        index.preallocate(background::add);
        assertThat(background).as("one growth at a time").hasSize(1);
        background.getFirst().run();
        long grown = Files.size(directory.resolve("a.db"));
        assertThat(grown).isGreaterThan(before + (32 << 20));
        index.preallocate(background::add);
        assertThat(background).as("enough space is already allocated").hasSize(1);
        index.close();
    }

    /** A page beyond the end of the file faults in the same way as a page that a full disk cannot provide. */
    private void truncateWhileMapped(String file) throws IOException {
        try (FileChannel channel = FileChannel.open(directory.resolve(file), StandardOpenOption.WRITE)) {
            channel.truncate(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "finish", "close"})
    void aFaultOfTheMappedFileIsAnExceptionThatCallersRecoverFrom(String step) throws Exception {
        Index index = IndexFactory.mapDb(new FileDisk(directory), 32L << 20).create("a.db");
        IndexEntry entry = new IndexEntry(1, new Location(1, 8, 40), new byte[10]);
        Index.Load load = index.load(0);
        load.put(Key.of("a"), entry);
        truncateWhileMapped("a.db");

        assertThatThrownBy(() -> {
                    switch (step) {
                        case "put" -> IntStream.range(1_000, 9_000).forEach(i -> load.put(Key.of("b" + i), entry));
                        case "finish" -> load.finish();
                        default -> index.close();
                    }
                })
                .isInstanceOf(RuntimeException.class);
    }
}
