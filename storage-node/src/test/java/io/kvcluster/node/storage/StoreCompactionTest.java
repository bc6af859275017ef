package io.kvcluster.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.RecordStore.AppendResult;
import io.kvcluster.node.storage.RecordStore.Lookup;
import io.kvcluster.node.storage.RetentionRule.Candidate;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.log.CompactionBounds;
import io.kvcluster.node.storage.log.CompactionReport;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.LogFiles;
import io.kvcluster.node.storage.log.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compaction reclaims space without losing or resurrecting data, including across crashes. */
class StoreCompactionTest {
    private SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(17));
    private SimulatedStore node;

    @BeforeEach
    void openEmpty() throws StoreException {
        node = SimulatedStore.openReady(disk);
    }

    private void runForSeconds(int seconds) {
        node.environment.runFor(seconds * 1_000_000_000L);
    }

    private void kill() throws StoreException {
        disk.onProcessExit();
        node = SimulatedStore.openReady(disk);
    }

    private Location locationOf(int partition, String key) {
        return ((Lookup.Found) node.lookup(partition, Key.of(key))).at();
    }

    private boolean removeFromIndex(int partition, String key) {
        return node.await(
                partition,
                done -> done.accept(node.store.removeFromIndex(partition, Key.of(key), locationOf(partition, key))));
    }

    private long logBytes() {
        return node.store.report().log().logBytes();
    }

    private long liveBytes() {
        return node.store.report().liveBytes().values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private void overwrite(int keys, int times) {
        for (int version = 0; version < times; version++) {
            for (int key = 0; key < keys; key++) {
                assertThat(node.append(key % 4, "key-" + key, SimulatedStore.value(key * 1_000 + version)))
                        .isInstanceOf(AppendResult.Durable.class);
            }
            runForSeconds(1);
        }
    }

    @Test
    void overwritesKeepLogWithinTwiceLiveBytesAndLoseNothing() throws StoreException {
        overwrite(100, 20);
        // Files are deleted after the next checkpoint, which may take another five seconds.
        runForSeconds(10);

        assertThat(logBytes() - 2L * SimulatedStore.SEGMENT_BYTES).isLessThanOrEqualTo(2 * liveBytes());
        assertThat(node.segments()).isEqualTo(node.store.report().log().segments());
        assertThat(node.store.report().compaction().rounds()).isGreaterThan(20);
        assertThat(node.store.report().compaction().liveRatio()).isBetween(0.5, 1.0);
        for (int restart = 0; restart < 2; restart++) {
            for (int key = 0; key < 100; key++) {
                assertThat(node.value(key % 4, "key-" + key)).isEqualTo(SimulatedStore.value(key * 1_000 + 19));
            }
            node.close();
            disk = restart == 0 ? disk : disk.afterPowerCut();
            kill();
            assertThat(node.store.recovery().clean()).isTrue();
            assertThat(node.store.report().suspectPartitions()).isZero();
        }
    }

    /** The writes need six times the base compaction rate. Compaction must speed up before the log grows too large. */
    @Test
    @Tag("tier2")
    void compactionRateFollowsWriteRate() throws StoreException {
        int keys = 600;
        StoreConfig slow = SimulatedStore.config(new Durability.Fsync(), new CompactionBounds(50, 512 << 10));
        disk = new SimulatedDisk(new SplittableRandom(23));
        node = SimulatedStore.open(1, disk, "boot", slow);
        node.awaitReady();
        SplittableRandom random = new SplittableRandom(5);
        double worst = 0;
        for (int i = 0; i < 12 * keys; i++) {
            int key = i < keys ? i : random.nextInt(keys);
            node.append(key % 4, "key-" + key, SimulatedStore.value(i));
            node.environment.runFor(5_000_000);
            worst = i < 3 * keys ? 0 : Math.max(worst, (double) logBytes() / liveBytes());
        }
        assertThat(worst).isBetween(1.3, 2.0);
        CompactionReport report = node.store.report().compaction();
        assertThat((double) report.rewrittenBytes() / report.freedBytes())
                .as("rewritten bytes per freed byte")
                .isBetween(0.25, 0.6);
    }

    /** All segments of a bulk load reach any fixed live ratio at the same time. */
    @Test
    @Tag("tier2")
    void aBulkLoadIsCompactedGraduallyWhileItsKeysAreOverwritten() throws StoreException {
        disk = new SimulatedDisk(new SplittableRandom(23));
        StoreConfig config =
                SimulatedStore.config(new Durability.Fsync(), new CompactionBounds(50, 1 << 20), 256 << 10);
        node = SimulatedStore.open(1, disk, "boot", config, IndexFactory.of(1 << 20, 64 << 20));
        node.awaitReady();
        int keys = 7_000;
        String value = "v".repeat(1_000);
        IntStream.range(0, keys).forEach(key -> node.append(key % 4, "key-" + key, value));
        SplittableRandom random = new SplittableRandom(5);
        List<Long> roundsPerStep = new ArrayList<>();
        for (int step = 0; step < 24; step++) {
            long before = node.store.report().compaction().rounds();
            for (int i = 0; i < keys / 20; i++) {
                int key = random.nextInt(keys);
                node.append(key % 4, "key-" + key, value);
            }
            runForSeconds(3);
            roundsPerStep.add(node.store.report().compaction().rounds() - before);
        }

        assertThat(node.store.report().compaction().rounds()).isGreaterThan(25);
        assertThat(roundsPerStep).allMatch(rounds -> rounds <= 9);
    }

    /** The writes exceed the limit on entries, and the disk is full before the amplification would raise that limit. */
    @Test
    @Tag("tier2")
    void aDiskWithLittleFreeSpaceDoesNotFillWithSmallDeadRecords() throws StoreException {
        StoreConfig config = SimulatedStore.config(new Durability.Fsync(), new CompactionBounds(50, 2 << 20));
        disk = new SimulatedDisk(new SplittableRandom(23));
        node = SimulatedStore.open(1, disk, "boot", config, IndexFactory.of(1 << 20, 64 << 20));
        node.awaitReady();
        node.fillSegments(120);
        runForSeconds(10);
        long reserve = config.log().reserveBytes() + node.store.report().index().fileBytes();
        disk.capacity(disk.totalBytes() - disk.freeBytes() + reserve + 45L * config.segmentBytes());

        for (int i = 0; i < 25_000; i++) {
            assertThat(node.append(i % 4, "hot-" + i % 8, "v"))
                    .as("write %d", i)
                    .isInstanceOf(AppendResult.Durable.class);
            node.environment.runFor(1_000_000);
        }
    }

    @Test
    void deletingAllKeysReclaimsAllButLastSegments() throws StoreException {
        overwrite(100, 2);
        for (int key = 0; key < 100; key++) {
            node.append(key % 4, "key-" + key, "tombstone");
        }
        for (int key = 0; key < 100; key++) {
            assertThat(removeFromIndex(key % 4, "key-" + key)).isTrue();
        }
        node.fillOtherPartitions(1);
        runForSeconds(10);
        node.fillOtherPartitions(1);
        runForSeconds(10);

        assertThat(node.segments()).isLessThanOrEqualTo(4);
        kill();
        for (int key = 0; key < 100; key++) {
            assertThat(node.value(key % 4, "key-" + key)).isIn("absent", "tombstone");
        }
    }

    @Test
    void retainsCollectedTombstoneWhileColdSegmentHoldsOlderValue() throws StoreException {
        node.append(0, "deleted", "old value");
        int cold = node.fillSegments(3);
        assertThat(locationOf(0, "key-0").segment()).isEqualTo(1);
        node.append(0, "deleted", "tombstone");
        int tombstoneAt = locationOf(0, "deleted").segment();
        removeFromIndex(0, "deleted");
        for (int i = 0; i < 6; i++) {
            for (int version = 0; version < 30; version++) {
                node.append(1, "hot", SimulatedStore.value(version));
            }
            runForSeconds(3);
        }

        assertThat(node.store.report().compaction().rounds()).isPositive();
        assertThat(disk.exists(LogFiles.segment(1)))
                .as("the cold segment stays")
                .isTrue();
        assertThat(disk.exists(LogFiles.segment(tombstoneAt)))
                .as("the tombstone's segment is removed")
                .isFalse();
        kill();
        assertThat(node.value(0, "deleted")).isIn("tombstone", "absent");
        for (int key = 0; key < cold; key++) {
            assertThat(node.value(key % 4, "key-" + key)).isEqualTo(SimulatedStore.value(key));
        }
    }

    @Test
    void retainsPartitionDropWhileSegmentHoldsDroppedRecords() throws StoreException {
        for (int i = 0; i < 20; i++) {
            node.append(i == 7 ? 2 : 0, "key-" + i, SimulatedStore.value(i));
        }
        node.fillOtherPartitions(1);
        assertThat(node.drop(2)).isInstanceOf(AppendResult.Durable.class);
        for (int i = 0; i < 8; i++) {
            for (int version = 0; version < 30; version++) {
                node.append(1, "hot", SimulatedStore.value(version));
            }
            runForSeconds(3);
        }
        assertThat(disk.exists(LogFiles.segment(1))).isTrue();
        kill();
        assertThat(node.value(2, "key-7")).isEqualTo("absent");
        assertThat(node.keys(2, 10)).isEmpty();
        assertThat(node.value(0, "key-8")).isEqualTo(SimulatedStore.value(8));
    }

    @Test
    void relocatesPendingHintsButNotAcknowledgedOnes() throws StoreException {
        HintLog.AppendResult[] results = new HintLog.AppendResult[4];
        for (int i = 0; i < 4; i++) {
            int at = i;
            node.store.hints().append(9, i, Key.of("h" + i), new byte[100], 1, node.loops[0], r -> results[at] = r);
            node.environment.runUntil(() -> results[at] != null);
        }
        boolean[] done = {false};
        long second = ((HintLog.AppendResult.Stored) results[1]).id();
        node.store.hints().acknowledge(9, second, node.loops[0], () -> done[0] = true);
        node.environment.runUntil(() -> done[0]);
        for (int i = 0; i < 6; i++) {
            for (int version = 0; version < 30; version++) {
                node.append(1, "hot", SimulatedStore.value(version));
            }
            runForSeconds(3);
        }
        assertThat(disk.exists(LogFiles.segment(1))).isFalse();
        for (int restart = 0; restart < 2; restart++) {
            HintLog.PageResult[] page = {null};
            node.environment.runUntil(() -> node.store.hints().report().recovered());
            node.store.hints().page(9, 0, 10, node.loops[0], found -> page[0] = found);
            node.environment.runUntil(() -> page[0] != null);
            assertThat(((HintLog.Page) page[0]).hints())
                    .extracting(hint -> hint.key().toString())
                    .containsExactly("h2", "h3");
            assertThat(node.store.hints().report().hints()).isEqualTo(2);
            kill();
        }
    }

    @Test
    void recoversFromFullDiskByCompactingOverwrittenRecords() throws StoreException {
        StoreConfig config = SimulatedStore.config(new Durability.Fsync());
        disk.capacity(disk.totalBytes() - disk.freeBytes() + config.log().reserveBytes() + 8L * config.segmentBytes());
        int refused = 0;
        int written = 0;
        for (int i = 0; written < 1_500; i++) {
            AppendResult result = node.append(i % 4, "key-" + i % 40, SimulatedStore.value(i));
            if (result instanceof AppendResult.Durable) {
                written++;
            } else {
                assertThat(result).isEqualTo(new AppendResult.Refused(Refusal.DISK_FULL));
                refused++;
                runForSeconds(2);
                assertThat(refused).as("writes are served again").isLessThan(300);
            }
        }
        assertThat(refused).isPositive();
        assertThat(disk.freeBytes()).isPositive();
        disk.onProcessExit();
        node = SimulatedStore.openReady(disk);
        assertThat(node.store.report().suspectPartitions()).isZero();
    }

    @Test
    void keepsSegmentOfUnreadableLiveRecordAndReportsCorruption() throws Exception {
        node.append(0, "damaged", SimulatedStore.value(1));
        Location damaged = locationOf(0, "damaged");
        for (int version = 0; version < 60; version++) {
            node.append(1, "hot", SimulatedStore.value(version));
        }
        disk.flipBit(LogFiles.segment(1), damaged.offset() + 200L, 1);
        runForSeconds(5);
        assertThat(disk.exists(LogFiles.segment(1))).isTrue();
        assertThat(node.store.report().corruptReads()).isPositive();
        assertThat(node.store.report().compaction().aborted()).isPositive();
        kill();
        assertThat(node.value(0, "damaged"))
                .as("reported as corrupt, never as absent")
                .isEqualTo("corrupt");

        node.append(0, "damaged", "repaired");
        runForSeconds(130);
        assertThat(disk.exists(LogFiles.segment(1))).isFalse();
        assertThat(node.value(0, "damaged")).isEqualTo("repaired");
    }

    // --- randomized restarts and power cuts ---

    @Test
    @Tag("tier2")
    void nothingIsLostOrResurrectedAcrossRestartsAndPowerCuts() {
        int cuts = 0;
        long removed = 0;
        for (int seed = 0; cuts < 200; seed++) {
            CompactionRun run = new CompactionRun(seed, ShadowRetentionRule::new);
            assertThat(run.runUntilStarts(12)).as("seed %d", seed).isEmpty();
            cuts += run.cuts();
            removed += run.segmentsRemoved();
        }
        assertThat(removed).as("segments that were compacted").isGreaterThan(200);
    }

    private static boolean findsViolation(RetentionRule.Factory rule, int seeds) {
        for (int seed = 0; seed < seeds; seed++) {
            Optional<String> found = new CompactionRun(seed, rule).runUntilStarts(12);
            if (found.isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** A faulty retention rule that never retains records, or never retains partition drops. */
    private record FaultyRetentionRule(RetentionRule delegate, boolean skipRecords, boolean skipDrops)
            implements RetentionRule {
        @Override
        public boolean mustRetain(Candidate record, long dropped) {
            return !skipRecords && delegate.mustRetain(record, dropped);
        }

        @Override
        public boolean mustRetainDrop(int partition, long lsn) {
            return !skipDrops && delegate.mustRetainDrop(partition, lsn);
        }
    }

    @Test
    void aTombstoneThatLeavesTheLogTooEarlyIsCaught() {
        assertThat(findsViolation(others -> new FaultyRetentionRule(new ShadowRetentionRule(others), true, false), 60))
                .isTrue();
    }

    @Test
    void aDropThatLeavesTheLogTooEarlyIsCaught() {
        assertThat(findsViolation(others -> new FaultyRetentionRule(new ShadowRetentionRule(others), false, true), 60))
                .isTrue();
    }

    /**
     * Returns the number of acknowledged keys that are lost when the power fails after compaction has removed segments.
     * If {@code lying} is set, fsyncs of the log have no effect during the compaction.
     */
    private int countLostKeys(boolean lying, int seed) throws StoreException {
        disk = new SimulatedDisk(new SplittableRandom(seed));
        node = SimulatedStore.openReady(disk);
        int cold = node.fillSegments(2);
        for (int version = 0; version < 40; version++) {
            for (int key = 1; key < cold; key += key % 7 == 5 ? 2 : 1) {
                node.append(key % 4, "key-" + key, SimulatedStore.value(key));
            }
            if (node.segments() > 3) {
                break;
            }
        }
        if (lying) {
            disk.ignoreForceOf(LogFiles.DIRECTORY + "/");
        }
        runForSeconds(4);
        assertThat(node.store.report().compaction().rounds()).isPositive();
        disk = disk.afterPowerCut();
        node = SimulatedStore.openReady(disk);
        int lost = 0;
        for (int key = 0; key < cold; key++) {
            lost += node.value(key % 4, "key-" + key).equals(SimulatedStore.value(key)) ? 0 : 1;
        }
        return lost;
    }

    @Test
    @Tag("tier2")
    void aSegmentThatIsRemovedBeforeItsCopiesAreDurableIsCaught() throws StoreException {
        int withLies = 0;
        for (int seed = 0; seed < 30; seed++) {
            assertThat(countLostKeys(false, seed)).as("seed %d", seed).isZero();
            withLies += countLostKeys(true, seed);
        }
        assertThat(withLies).isPositive();
    }
}
