package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.FileDisk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RecordStore.ReadResult;
import io.kvcluster.node.storage.hints.HintBounds;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.log.CompactionBounds;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.node.version.Actor;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.Dot;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.Sibling;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A data directory written by the release of commit cf8dbb8 opens without data loss. It contains every entry type,
 * entries relocated by compaction, hints, watermarks and the copy epoch of a started move. {@code
 * earlier/WriteStore.java} generated it, and this test repeats the expected contents.
 */
class EarlierStoreTest {
    /** The keys are in the first eight partitions. The ninth was dropped. */
    private static final int PARTITIONS = 9;

    private static final int KEYS = 160;
    private static final Actor ONE = new Actor(0x11, 1);
    private static final Actor TWO = new Actor(0x22, 3);

    @TempDir
    private Path directory;

    private SystemEnvironment environment;
    private Loop loop;
    private Store store;

    @Test
    void rebuildsTheEarlierIndexOnce() throws Exception {
        unpack();
        open();
        assertThat(store.recovery().clean()).isTrue();
        assertThat(store.report().indexRebuilds()).isOne();
        assertAllDataPresent();
        close();
        open();
        assertThat(store.report().indexRebuilds()).isZero();
        assertAllDataPresent();
        close();
    }

    @Test
    void rebuildsFromLogWithoutCleanMarkerOrSegmentIndexFiles() throws Exception {
        unpack();
        Files.delete(directory.resolve("clean"));
        try (var files = Files.list(directory.resolve("log"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".hints")).toList()) {
                Files.delete(file);
            }
        }
        open();
        assertThat(store.recovery().clean()).isFalse();
        assertThat(store.report().indexRebuilds()).isPositive();
        assertAllDataPresent();
        close();
        open();
        assertAllDataPresent();
        close();
    }

    private void unpack() throws IOException {
        try (InputStream kept = EarlierStoreTest.class.getResourceAsStream("/earlier/store-cf8dbb8.zip");
                ZipInputStream files = new ZipInputStream(kept)) {
            for (ZipEntry next = files.getNextEntry(); next != null; next = files.getNextEntry()) {
                Path file = directory.resolve(next.getName());
                if (next.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.createDirectories(file.getParent());
                    Files.copy(files, file);
                }
            }
        }
    }

    private void open() throws IOException, StoreException {
        FileDisk disk = new FileDisk(directory);
        environment = new SystemEnvironment(disk);
        loop = environment.newLoop("core-0", 4_096);
        StoreConfig config = new StoreConfig(
                PARTITIONS,
                new Durability.Fsync(),
                64 << 10,
                16 << 10,
                1_024,
                4 << 20,
                1 << 20,
                1 << 20,
                1,
                64,
                HintBounds.DEFAULT,
                CompactionBounds.DEFAULT);
        store = Store.open(
                config, environment, IndexFactory.withHeap(32L << 20), new Loop[] {loop}, StoreListener.NONE);
        Awaitility.await().until(() -> store.report().indexReady());
        Awaitility.await().until(() -> store.hints().report().recovered());
    }

    private void close() throws InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        store.close(closed::countDown);
        assertThat(closed.await(60, TimeUnit.SECONDS)).isTrue();
        environment.close();
    }

    private <T> T callOnLoop(Consumer<Consumer<T>> question) throws Exception {
        CompletableFuture<T> answer = new CompletableFuture<>();
        loop.post(() -> question.accept(answer::complete));
        return answer.get(60, TimeUnit.SECONDS);
    }

    private void assertAllDataPresent() throws Exception {
        assertThat(store.identity().clusterId()).isEqualTo("earlier");
        assertThat(store.hlcFloor()).isGreaterThanOrEqualTo(5_000_000);
        assertThat(store.repairedUpTo(2)).isEqualTo(777);
        assertThat(store.lastCopyEpoch(3)).isEqualTo(12);
        assertThat(store.isSuspect(4)).isTrue();
        assertThat(store.report().suspectPartitions()).isEqualTo(1);
        assertThat(store.report().keys()).isEqualTo(KEYS);
        for (int key = 0; key < KEYS; key++) {
            assertThat(read(key % 8, key)).as("key %d", key).isEqualTo(record(key, key % 10 == 0 ? 0 : 7));
        }
        Key dropped = Key.of("key-" + KEYS);
        assertThat(this.<Lookup>callOnLoop(done -> done.accept(store.lookup(8, dropped))))
                .isInstanceOf(Lookup.Absent.class);
        assertThat(hints(0x22)).containsExactly(record(2, 9), record(4, 9));
        assertThat(hints(0x23)).containsExactly(record(1, 9), record(3, 9), record(5, 9));
    }

    private KeyRecord read(int partition, int key) throws Exception {
        Key name = Key.of("key-" + key);
        ReadResult read = callOnLoop(done -> {
            Lookup.Found found = (Lookup.Found) store.lookup(partition, name);
            assertThat(RecordCodec.decodeMeta(found.meta())).isNotNull();
            store.read(partition, name, found.at(), done);
        });
        return RecordCodec.decode(((ReadResult.Bytes) read).record());
    }

    private List<KeyRecord> hints(long target) throws Exception {
        HintLog.PageResult page = callOnLoop(done -> store.hints().page(target, 0, 100, loop, done));
        return ((HintLog.Page) page)
                .hints().stream().map(hint -> RecordCodec.decode(hint.record())).toList();
    }

    /** Returns the expected record. {@code key % 4} selects a value, a tombstone, an expiring value or two siblings. */
    private static KeyRecord record(int key, int version) {
        Dot dot = new Dot(10_000L * (version + 1) + key, ONE);
        byte[] value = (key + "/" + version + " " + "x".repeat(300)).getBytes();
        return switch (key % 4) {
            case 0 -> new KeyRecord(KeyOwnership.LEADERLESS, List.of(Sibling.value(dot, value)), Context.of(dot));
            case 1 -> new KeyRecord(KeyOwnership.LEADERLESS, List.of(Sibling.tombstone(dot)), Context.of(dot));
            case 2 ->
                new KeyRecord(
                        KeyOwnership.LEADERLESS,
                        List.of(Sibling.expiring(dot, value, 4_000_000_000_000L)),
                        Context.of(dot));
            default -> {
                Dot other = new Dot(dot.hlc() + 1, TWO);
                yield new KeyRecord(
                        KeyOwnership.LEADERLESS,
                        List.of(Sibling.value(other, value), Sibling.value(dot, new byte[] {1})),
                        Context.of(dot).with(other));
            }
        };
    }
}
