package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.index.Index;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.index.RunDirectory;
import io.kvcluster.node.storage.index.RunSet;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.IndexedEntry;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.LogFiles;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Recovery from an index that throws. The log keeps running and the index is
 * rebuilt.
 */
class IndexRecoveryTest {
    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(13));
    private final FaultyIndexFactory faultyIndexes = new FaultyIndexFactory();

    /** Creates indexes that fail on demand. */
    private static final class FaultyIndexFactory implements IndexFactory {
        private int throwAfterCalls = Integer.MAX_VALUE;

        @Override
        public Index create(Index.Host host, RunSet runs) {
            Index index = SimulatedStore.SMALL_MEMTABLES.create(host, runs);
            return (Index) Proxy.newProxyInstance(
                    Index.class.getClassLoader(), new Class<?>[] {Index.class}, (_, method, arguments) -> {
                        if (Set.of("get", "put", "insert", "page", "remove").contains(method.getName())
                                && --throwAfterCalls <= 0) {
                            throwAfterCalls = Integer.MAX_VALUE;
                            throw new IllegalStateException("a page of the table is damaged");
                        }
                        return method.invoke(index, arguments);
                    });
        }
    }

    private void restart() {
        disk.onProcessExit();
    }

    private static void runForSeconds(SimulatedStore node, int seconds) {
        node.environment.runFor(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void anIndexThatThrowsOnALookupIsDiscardedAndRebuiltWithEverythingThatWasAcknowledged() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk, faultyIndexes);
        int keys = node.fillSegments(3);
        List<AppendResult> onTheirWay = new ArrayList<>();
        faultyIndexes.throwAfterCalls = 1;
        node.runOnLoop(0, () -> {
            node.store.append(0, Key.of("on its way"), "meta of 1".getBytes(), "1".getBytes(), 1, onTheirWay::add);
            assertThat(node.store.lookup(0, Key.of("key-0"))).isInstanceOf(Lookup.Unavailable.class);
            node.store.append(0, Key.of("refused"), new byte[0], new byte[0], 1, onTheirWay::add);
            assertThat(onTheirWay).containsExactly(new AppendResult.Refused(Refusal.RECOVERING));
        });
        assertThat(node.value(1, "key-1"))
                .as("the other loop's index is intact")
                .isEqualTo(SimulatedStore.value(1));

        runForSeconds(node, 3);
        node.awaitReady();
        assertThat(onTheirWay).hasSize(2);
        assertThat(node.value(0, "on its way")).isEqualTo("1");
        assertThat(node.value(0, "refused")).isEqualTo("absent");
        for (int key = 0; key < keys; key++) {
            assertThat(node.value(key % 4, "key-" + key)).isEqualTo(SimulatedStore.value(key));
        }
        assertThat(node.store.report().indexRebuilds()).isEqualTo(3);
    }

    @Test
    void anIndexThatThrowsAtAnyCallLosesNothing() throws Exception {
        for (int calls = 1; calls < 60; calls += 4) {
            SimulatedDisk fresh = new SimulatedDisk(new SplittableRandom(calls));
            FaultyIndexFactory failing = new FaultyIndexFactory();
            failing.throwAfterCalls = calls;
            SimulatedStore node = SimulatedStore.openReady(fresh, failing);
            int written = 0;
            for (int key = 0; key < 40; key++) {
                AppendResult result = node.append(key % 2, "key-" + key, "value " + key);
                if (result instanceof AppendResult.Refused(Refusal why)) {
                    assertThat(why).isEqualTo(Refusal.RECOVERING);
                    runForSeconds(node, 2);
                    node.awaitReady();
                    key--;
                } else {
                    written++;
                }
                node.keys(3, 5);
            }
            runForSeconds(node, 2);
            node.awaitReady();
            assertThat(written).isEqualTo(40);
            for (int key = 0; key < 40; key++) {
                String value = node.value(key % 2, "key-" + key);
                if (value.equals("cannot say")) {
                    runForSeconds(node, 2);
                    node.awaitReady();
                    value = node.value(key % 2, "key-" + key);
                }
                assertThat(value).isEqualTo("value " + key);
            }
        }
    }

    @Test
    void retriesARebuildThatFails() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk, faultyIndexes);
        node.append(0, "a", "1");
        restart();
        faultyIndexes.throwAfterCalls = 1;
        SimulatedStore again = SimulatedStore.openReady(disk, faultyIndexes);
        assertThat(again.value(0, "a")).isEqualTo("1");
        assertThat(again.store.report().indexRebuilds()).isEqualTo(3);
    }

    @Test
    void usesIntactIndexImmediatelyWithoutRebuild() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk, faultyIndexes);
        node.append(0, "a", "1");
        node.append(1, "b", "2");
        node.close();
        restart();

        SimulatedStore again = SimulatedStore.openReady(disk, faultyIndexes);
        assertThat(again.environment.clock().nanos())
                .as("startup did not wait for a timer")
                .isZero();
        assertThat(again.value(0, "a")).isEqualTo("1");
        assertThat(again.value(1, "b")).isEqualTo("2");
        assertThat(again.store.report().indexRebuilds()).isZero();
        assertThat(again.store.report().keys()).isEqualTo(2);
    }

    @Test
    void twoIndexesThatBreakTogetherAreRebuiltOneAfterTheOther() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk, faultyIndexes);
        int keys = node.fillSegments(3);
        for (int partition = 0; partition < 2; partition++) {
            faultyIndexes.throwAfterCalls = 1;
            assertThat(node.lookup(partition, Key.of("key-0"))).isInstanceOf(Lookup.Unavailable.class);
        }
        assertThat(node.store.report().availablePartitions()).isZero();

        runForSeconds(node, 3);
        node.awaitReady();
        for (int key = 0; key < keys; key++) {
            assertThat(node.value(key % 4, "key-" + key)).isEqualTo(SimulatedStore.value(key));
        }
        assertThat(node.store.report().indexRebuilds()).isEqualTo(4);
    }

    @Test
    void retriesRebuildAfterTransientLogReadError() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.append(0, "a", "1");
        restart();
        SimulatedStore again = SimulatedStore.open(2, disk, "boot", new Durability.Fsync());
        again.environment.stopWorkers("log-files");
        disk.failReads("log/", 1);

        runForSeconds(again, 4);
        assertThat(again.store.report().indexReady()).isFalse();
        runForSeconds(again, 4);
        assertThat(again.store.report().indexReady()).isTrue();
        assertThat(again.value(0, "a")).isEqualTo("1");
    }

    @Test
    void persistsSuspectMarksBeforeAnyPartitionIsAvailable() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.fillSegments(3);
        Location at = ((Lookup.Found) node.lookup(0, Key.of("key-0"))).at();
        disk.flipBit(LogFiles.segment(at.segment()), at.offset() + 40L, 2);
        disk.delete(LogFiles.index(at.segment()));
        restart();
        List<Boolean> suspected = new ArrayList<>();
        RecordingListener listening =
                new RecordingListener(partition -> suspected.add(disk.exists(SuspectPartitions.NAME)));

        SimulatedStore again = SimulatedStore.openWithListener(disk, listening);
        // With the log-files worker stopped, only the index rebuild reads the segment.
        again.environment.stopWorkers("log-files");
        again.awaitReady();

        assertThat(suspected).containsExactly(true, true, true, true);
        assertThat(again.store.report().suspectPartitions()).isEqualTo(4);
    }

    @Test
    void reportsRebuildProgressOncePerSecond() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk);
        node.fillSegments(3);
        restart();
        RecordingListener listening = new RecordingListener(partition -> {});
        SimulatedStore again = SimulatedStore.openWithListener(disk, listening, TimeUnit.SECONDS.toNanos(10));
        again.awaitReady();

        assertThat(listening.progress)
                .extracting(RecoveryProgress::toString)
                .containsExactly("1 of 3 segments read, 0 s left");
    }

    /** Records recovery progress and forwards partition availability to a callback. */
    private static final class RecordingListener implements StoreListener {
        private final List<RecoveryProgress> progress = new ArrayList<>();
        private final IntConsumer available;

        private RecordingListener(IntConsumer available) {
            this.available = available;
        }

        @Override
        public void progress(RecoveryProgress told) {
            progress.add(told);
        }

        @Override
        public void partitionAvailable(int partition) {
            available.accept(partition);
        }

        @Override
        public void onFsync(int records, long nanos) {}
    }

    @Test
    void anIndexThatThrowsDuringTheReplayIsRebuilt() throws Exception {
        SimulatedStore.openReady(disk, faultyIndexes).close();
        SimulatedStore.openReady(disk, faultyIndexes).append(0, "a", "1");
        restart();
        faultyIndexes.throwAfterCalls = 1;
        SimulatedStore again = SimulatedStore.openReady(disk, faultyIndexes);
        assertThat(again.store.recovery().indexFound()).isTrue();
        assertThat(again.value(0, "a")).isEqualTo("1");
        assertThat(again.store.report().indexRebuilds()).isEqualTo(2);
    }

    @Test
    void partitionsBecomeAvailableOneByOne() throws Exception {
        SimulatedStore node = SimulatedStore.openReady(disk);
        for (int key = 0; key < 40; key++) {
            node.append(key % 4, "key-" + key, "value " + key);
        }
        restart();
        disk.delete(Checkpoint.NAME);
        List<Integer> available = new ArrayList<>();
        List<Integer> seen = new ArrayList<>();
        RecordingListener listener = new RecordingListener(available::add);
        SimulatedStore again = SimulatedStore.openWithListener(disk, listener);
        again.environment.runUntil(() -> {
            seen.add(again.store.report().availablePartitions());
            return again.store.report().indexReady();
        });
        assertThat(available).containsExactlyInAnyOrder(0, 1, 2, 3);
        assertThat(seen).isSorted().contains(0, 1, 2, 3, 4);
    }

    @Test
    void progressEstimatesRemainingSeconds() {
        RecoveryProgress progress =
                RecoveryProgress.of(RecoveryProgress.Phase.READING_SEGMENTS, 2, 8, TimeUnit.SECONDS.toNanos(4));
        assertThat(progress.secondsLeft()).isEqualTo(12);
        assertThat(progress).hasToString("2 of 8 segments read, 12 s left");
        assertThat(RecoveryProgress.of(RecoveryProgress.Phase.LOADING_PARTITIONS, 0, 8, 1))
                .hasToString("0 of 8 partitions loaded");
    }

    private static IndexedEntry record(int partition, int lsn, String key, byte[] meta) {
        return new IndexedEntry(RecordType.RECORD, partition, lsn, new Location(1, lsn * 8, 40), key.getBytes(), meta);
    }

    @Test
    void spillsRunsToFilesAboveMemoryBudget() throws Exception {
        disk.makeDirectory(RunDirectory.NAME);
        PartitionRuns runs = new PartitionRuns(disk, partition -> partition != 2, 4096, TestMemory.account());
        SplittableRandom random = new SplittableRandom(17);
        int[] newest = new int[500];
        for (int lsn = 1; lsn <= 5_000; lsn++) {
            int key = random.nextInt(500);
            newest[key] = lsn;
            runs.visit(record(1, lsn, "key-" + key, new byte[key]));
            runs.visit(record(2, lsn, "unwanted", new byte[0]));
        }
        runs.visit(new IndexedEntry(
                RecordType.PARTITION_DROPPED, 1, 1_000, new Location(1, 0, 0), new byte[0], new byte[0]));
        assertThat(disk.list(RunDirectory.NAME)).hasSize(1);
        assertThat(runs.items()).isEqualTo(5_000);

        SortedRun run = runs.take(1);
        assertThat(disk.list(RunDirectory.NAME)).isEmpty();
        List<Key> keys = new ArrayList<>();
        boolean more = true;
        while (more) {
            int before = keys.size();
            more = run.feed(64, (key, entry) -> {
                keys.add(key);
                int number = Integer.parseInt(key.toString().substring(4));
                assertThat(entry.lsn()).isEqualTo(newest[number]).isGreaterThanOrEqualTo(1_000);
                assertThat(entry.at()).isEqualTo(new Location(1, newest[number] * 8, 40));
                assertThat(entry.meta()).hasSize(number);
            });
            assertThat(keys.size() - before).isLessThanOrEqualTo(64);
        }
        long alive = IntStream.of(newest).filter(lsn -> lsn >= 1_000).count();
        assertThat(keys).isSorted().doesNotHaveDuplicates().hasSize((int) alive);
        assertThat(runs.take(3).feed(1, (key, entry) -> {
                    throw new AssertionError("nothing was collected");
                }))
                .isFalse();
    }
}
