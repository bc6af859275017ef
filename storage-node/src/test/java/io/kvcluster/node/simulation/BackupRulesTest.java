package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import io.kvcluster.node.backup.DamagedArchiveException;
import io.kvcluster.node.backup.RecoveryPoint;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** One script for each safety rule of the archive, and a check that each fails without its rule. */
@Tag("slow")
class BackupRulesTest {
    private static final String RESTORED = "the restored values";
    private static final String POINT = "the recovery point";
    private static final String WATERMARK = "the watermark";
    private static final String COLLECTED = "the replicas that have collected the tombstone";
    private static final Duration LONG_HOLD = Duration.ofDays(1);
    private static final Duration SHORT_HOLD = Duration.ofSeconds(1);

    @Test
    void aRecoveryPointHasTheEarlierWritesAndNoLaterOne() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        Map<Long, String> expected = new TreeMap<>();
        for (int i = 0; i < 5; i++) {
            cluster.put(cluster.key, "value " + i);
            cluster.runForMillis(250);
            expected.put(backup.millis(), "value " + i);
            cluster.runForMillis(10);
        }
        cluster.delete(cluster.key);
        long afterDelete = backup.awaitUpload();

        for (Map.Entry<Long, String> each : expected.entrySet()) {
            assertThat(backup.restore(each.getKey())).as(RESTORED).isEqualTo(Map.of(cluster.key, each.getValue()));
        }
        assertThat(backup.restore(afterDelete)).as(RESTORED).isEmpty();
    }

    @Test
    void anotherReplicaContinuesTheChainWithoutASnapshot() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        List<Key> keys = cluster.keys(2);
        cluster.put(keys.getFirst(), "before");
        backup.awaitUpload();
        long snapshots = snapshots(backup);

        cluster.replicas.getFirst().takeOffline();
        cluster.put(cluster.replicas.getLast(), keys.getLast(), "after", ConsistencyLevel.QUORUM);

        assertThat(backup.restore(backup.awaitUpload()))
                .isEqualTo(Map.of(keys.getFirst(), "before", keys.getLast(), "after"));
        assertThat(snapshots(backup)).isEqualTo(snapshots);
    }

    private static long snapshots(BackupScript backup) {
        return backup.archive.objects().keySet().stream()
                .filter(name -> name.contains("/snapshots/" + WatchScript.PARTITION + "/"))
                .count();
    }

    @Test
    void anOutageDelaysNoWriteAndHasNoRecoveryPoints() throws IOException {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        List<Key> keys = cluster.keys(2);
        backup.archive.setAvailable(false);
        cluster.put(keys.getFirst(), "buffered");
        backup.failArchive();
        cluster.put(keys.getLast(), "not read yet");
        long during = backup.awaitUpload();
        backup.archive.setAvailable(true);
        long after = backup.awaitUpload();

        assertThat(catchThrowable(() -> backup.pointsAt(during)))
                .as(POINT)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("archived nothing at that time");

        assertThat(backup.restore(after))
                .isEqualTo(Map.of(keys.getFirst(), "buffered", keys.getLast(), "not read yet"));
    }

    @Test
    void aHoldKeepsATombstoneUntilItIsArchived() throws IOException {
        BackupScript backup = deletedDuringAnOutage(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        long deleted = backup.millis();
        cluster.overflowJournals(cluster.record("filler"), cluster.replicas);
        for (int i = 0; i < 8; i++) {
            cluster.replicas.forEach(machine -> cluster.script.triggerRepair(machine, WatchScript.PARTITION));
            cluster.runForMillis(1_000);
        }
        assertThat(cluster.replicas)
                .as(WATERMARK)
                .allMatch(machine -> cluster.script.repairedUpToMillis(machine, WatchScript.PARTITION) < deleted);

        backup.archive.setAvailable(true);
        assertThat(backup.restore(backup.awaitUpload())).isEmpty();
        assertThat(backup.lostChains).isZero();
        cluster.collect(cluster.key);
    }

    @Test
    void aTombstoneThatIsCollectedAfterItLeftTheJournalsEndsTheChain() throws IOException {
        BackupScript backup = deletedDuringAnOutage(SHORT_HOLD);
        backup.cluster.collect(backup.cluster.key);
        backup.cluster.overflowJournals(backup.cluster.record("filler"), backup.cluster.replicas);
        assertNewChainWithoutTheKey(backup);
    }

    @Test
    void aTombstoneThatIsCollectedBeforeItIsReadEndsTheChain() throws IOException {
        BackupScript backup = deletedDuringAnOutage(SHORT_HOLD);
        backup.cluster.collect(backup.cluster.key);
        assertNewChainWithoutTheKey(backup);
    }

    /** Followers learn of a commit late, so each round finds the release among their unapplied entries. */
    @Test
    void roundsDoNotPromoteAReleasedKeyAgain() {
        BackupScript backup = new BackupScript(LONG_HOLD);
        WatchScript cluster = backup.cluster;
        SimMachine leader = cluster.electLeader();
        cluster.put(leader, cluster.key, "deleted later", ConsistencyLevel.STRONG);
        StrongScript.applied(cluster.script.delete(leader, cluster.key, ConsistencyLevel.STRONG));
        cluster.otherReplicas(leader).forEach(follower -> cluster.slow(leader, follower, 50));

        for (int i = 0; i < 40; i++) {
            cluster.replicas.forEach(machine -> cluster.script.triggerRepair(machine, WatchScript.PARTITION));
            cluster.runForMillis(2_000);
        }

        assertThat(cluster.replicas)
                .as(COLLECTED)
                .allMatch(machine ->
                        cluster.replica(machine).record(cluster.key).siblings().isEmpty());
    }

    private static BackupScript deletedDuringAnOutage(Duration maxHold) {
        BackupScript backup = new BackupScript(maxHold);
        backup.cluster.put(backup.cluster.key, "deleted later");
        backup.awaitUpload();
        backup.failArchive();
        backup.cluster.delete(backup.cluster.key);
        return backup;
    }

    private static void assertNewChainWithoutTheKey(BackupScript backup) throws IOException {
        backup.archive.setAvailable(true);
        assertThat(backup.restore(backup.awaitUpload())).as(RESTORED).isEmpty();
        assertThat(backup.lostChains).isOne();
    }

    @Test
    void aFlippedBitOrAMissingObjectIsReportedByName() throws IOException {
        BackupScript backup = new BackupScript(SHORT_HOLD);
        WatchScript cluster = backup.cluster;
        List<Key> keys = cluster.keys(2);
        cluster.put(keys.getFirst(), "in the snapshot");
        backup.awaitUpload();
        backup.archive.objects().clear();
        cluster.replicas.forEach(SimMachine::kill);
        cluster.replicas.forEach(SimMachine::boot);
        backup.awaitUpload();
        cluster.put(keys.getLast(), "in the log");
        long millis = backup.awaitUpload();
        RecoveryPoint point = backup.find(millis).orElseThrow();
        List<String> needed = new ArrayList<>();

        for (String name : List.copyOf(backup.archive.objects().keySet())) {
            byte[] content = Objects.requireNonNull(backup.archive.objects().remove(name));
            Throwable failure = catchThrowable(() -> backup.read(point, (_, _) -> {}));
            backup.archive.objects().put(name, content);
            if (failure != null) {
                assertThat(failure)
                        .isInstanceOf(DamagedArchiveException.class)
                        .hasMessageContaining(name + " is missing");
                needed.add(name);
            }
        }
        assertThat(needed).anyMatch(name -> name.endsWith(".0")).anyMatch(name -> name.contains("/log/"));
        for (String name : needed) {
            byte[] content = Objects.requireNonNull(backup.archive.objects().get(name));
            for (int at = 0; at < content.length; at += 7) {
                content[at] ^= 1;
                assertThatThrownBy(() -> backup.read(point, (_, _) -> {}))
                        .isInstanceOf(DamagedArchiveException.class)
                        .hasMessageContaining(name);
                content[at] ^= 1;
            }
        }
        assertThat(backup.restore(millis))
                .isEqualTo(Map.of(keys.getFirst(), "in the snapshot", keys.getLast(), "in the log"));
    }

    static Stream<Arguments> faults() {
        BackupRulesTest scripts = new BackupRulesTest();
        return Stream.of(
                fault(
                        PlantedFault.RESTORE_WHOLE_CHUNK,
                        scripts::aRecoveryPointHasTheEarlierWritesAndNoLaterOne,
                        RESTORED),
                fault(
                        PlantedFault.RESTORE_OLD_RECOVERY_POINT,
                        scripts::anOutageDelaysNoWriteAndHasNoRecoveryPoints,
                        POINT),
                fault(PlantedFault.POLL_REPORTS_RELEASE, scripts::roundsDoNotPromoteAReleasedKeyAgain, COLLECTED),
                fault(PlantedFault.WATERMARK_IGNORES_HOLD, scripts::aHoldKeepsATombstoneUntilItIsArchived, WATERMARK),
                fault(
                        PlantedFault.CHAIN_SURVIVES_LOST_HISTORY,
                        scripts::aTombstoneThatIsCollectedAfterItLeftTheJournalsEndsTheChain,
                        RESTORED),
                fault(
                        PlantedFault.CHAIN_IGNORES_COLLECTED_TOMBSTONE,
                        scripts::aTombstoneThatIsCollectedBeforeItIsReadEndsTheChain,
                        RESTORED));
    }

    private static Arguments fault(PlantedFault fault, ThrowableAssert.ThrowingCallable script, String assertion) {
        return Arguments.of(fault, script, assertion);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    @Tag("lengthy")
    void theScriptDetectsTheFault(PlantedFault fault, ThrowableAssert.ThrowingCallable script, String assertion) {
        Throwable failure = fault.apply(() -> catchThrowable(script));

        assertThat(failure).isInstanceOf(AssertionError.class).hasMessageContaining("[" + assertion + "]");
    }
}
