package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.backup.Retention;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.proto.backup.ArchiveStatus;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.ring.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One script for each way in which a link or an archive can be reported as safe when it is not. */
@Tag("tier2")
@Tag("backup")
@Tag("link")
class DisasterRulesTest {
    private static final Key KEY = LinkScript.KEY;
    private static final ConsistencyLevel QUORUM = ConsistencyLevel.QUORUM;

    private final DisasterScript script = new DisasterScript(new SimRun(1, false), List.of());

    @BeforeEach
    void writeAndReplicate() {
        script.write();
        script.put(KEY, QUORUM, 0);
        script.observe(1_000);
        script.awaitHealthy();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aSecondaryThatLostVolumesIsCopiedAgainBeforeThePrimaryIsDrained(int lost) {
        script.link.repair();
        script.loseVolumes(script.west, lost, () -> {
            script.write();
            script.link.eastLink.setReadOnly(true);
        });
        script.drain();
        script.awaitHealthy();
    }

    @Test
    void aSecondaryThatWasRolledBackLosesAValueWhoseTombstoneWasCollected() {
        script.rollBack(script.west, () -> {
            script.write();
            script.delete(KEY, QUORUM);
            script.link.repair();
            script.link.repair();
            assertThat(LinkScript.records(script.east, KEY))
                    .allMatch(record -> record.siblings().isEmpty());
        });
        script.drain();
        assertThat(LinkScript.get(script.west, KEY)).isEmpty();
    }

    @Test
    void aSecondaryThatReturnsToBeforeItsForcedRecoveryIsNotDrained() {
        List<SimMachine> machines = script.west.cluster.machines;
        Runnable rollBack = script.west.cluster.snapshotVolumes();
        script.loseVolumes(script.west, 3, script::write);
        script.awaitHealthy();
        script.observe(3_000);

        // Without gossip and incoming handshakes, the primary's nodes forget the stores that have left.
        script.link.wan.detach(Site.address("east"));
        script.east.cluster.machines.forEach(machine -> script.east.cut(machine, script.east.othersThan(machine)));
        script.link.runForMillis(3_000);
        machines.forEach(SimMachine::kill);
        script.link.wan.attach(Site.address("east"), script.east.cluster);
        script.east.heal();

        // The nodes use the rings on their volumes, as if the ConfigMap had been restored too.
        StatusCheck.archive(script.west).setAvailable(false);
        script.west.operator.setPaused(true);
        script.west.operator.suspendPublishing(true);
        machines.forEach(machine -> script.west.operator.setReachable(machine, false));
        rollBack.run();
        script.link.eastLink.setReadOnly(true);
        script.link.runForMillis(10_000);

        assertThat(script.link.eastLink.reports().isDrained())
                .as(StatusCheck.DRAINED)
                .isFalse();
        assertThat(machines)
                .allMatch(machine -> StrongScript.core(machine)
                        .links()
                        .status()
                        .orElseThrow()
                        .getRolledBack());
    }

    @Test
    void anImportFromBeforeALossBringsBackNoDeletedKey() {
        script.rollBack(script.west, () -> {
            script.put(LinkScript.SHARED_KEY, QUORUM, 0);
            script.link.deliver();
            script.delete(LinkScript.SHARED_KEY, QUORUM);
            script.link.repair();
            script.link.repair();
        });
        script.awaitHealthy();

        script.link.wan.redeliver(script.link.firstImportOf(LinkScript.SHARED_KEY), _ -> {});
        script.link.deliver();

        assertThat(LinkScript.get(script.west, LinkScript.SHARED_KEY)).isEmpty();
    }

    @Test
    void aRollbackOfThePrimaryChangesNeitherCopy() {
        script.assertCopiesSurvive(() -> script.rollBack(script.east, () -> script.delete(KEY, QUORUM)));
        assertThat(LinkScript.get(script.east, KEY)).hasSize(1);
    }

    @Test
    void theKeptBackupIsReportedIfTheLinkRevealsTheRollbackFirst() {
        script.assertCopiesSurvive(() -> {
            MemoryArchive archive = StatusCheck.archive(script.east);
            archive.setAvailable(false);
            script.rollBack(script.east, () -> {
                script.write();
                script.link.deliver();
                script.link.wan.setLatencyMillis(150);
            });
            archive.setAvailable(true);
        });
    }

    @Test
    void theArchiveAloneRevealsARollback() {
        script.link.disconnect();
        script.assertCopiesSurvive(() -> script.rollBack(script.east, script::write));
    }

    @Test
    void aRestartedSecondaryAloneRevealsARollback() {
        StatusCheck.archive(script.east).setAvailable(false);
        DisasterWatch watch = script.rollBackUnnoticed(script.east, () -> {
            script.write();
            script.observe(2_000);
            script.link.disconnect();
        });
        script.restart(script.west);
        script.restart(script.east);
        Map<Key, Long> standby = StatusCheck.contents(script.west);
        script.write();
        script.link.wan.heal();
        script.observe(3_000);
        assertThat(StatusCheck.contents(script.west)).isEqualTo(standby);
        assertThat(script.east.ring().recoveryEpoch()).isPositive();
        watch.reconnect();
        watch.awaitEqualToStoreAndClose();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aForcedRecoveryOfThePrimaryChangesNeitherCopy(int lost) {
        script.assertCopiesSurvive(() -> script.loseVolumes(script.east, lost, script::write));
    }

    @Test
    void anEarlierStateIsKeptIfTheLastRecoveryPointIsDamaged() {
        MemoryArchive archive = StatusCheck.archive(script.east);
        script.assertCopiesSurvive(() -> script.loseVolumes(script.east, 3, () -> {
            List<String> logs = archive.objects().keySet().stream()
                    .filter(name -> name.contains("/log/"))
                    .toList();
            archive.setAvailable(false);
            script.link.runForMillis(2 * BackupScript.RPO.toMillis());
            archive.objects().put(logs.getLast(), new byte[1]);
            script.east.cluster.machines.forEach(SimMachine::kill);
            archive.setAvailable(true);
        }));
    }

    @Test
    void retentionKeepsTheStateFromBeforeAForcedRecovery() throws IOException {
        script.assertCopiesSurvive(() -> script.loseVolumes(script.east, 3, script::write));
        List<SimMachine> machines = script.east.cluster.machines;
        script.link.wan.cut();
        for (int day : List.of(2, 6)) {
            machines.forEach(SimMachine::kill);
            machines.forEach(
                    machine -> machine.clock.offsetMillis(Duration.ofDays(day).toMillis()));
            machines.forEach(SimMachine::boot);
            script.east.await("the primary archives", () -> StatusCheck.isRecoverable(script.east));
        }

        long deleted = 0;
        for (int day = 0; day < 3; day++) {
            deleted += new Retention(
                            StatusCheck.archive(script.east),
                            script.east.ring().clusterId(),
                            SimCluster.PARTITIONS,
                            Duration.ofHours(1),
                            script.status.millis() + Duration.ofDays(day).toMillis())
                    .run(List.of(), () -> false)
                    .getDeletedObjects();
        }

        assertThat(deleted).isPositive();
        script.status.checkRestore(
                script.east,
                PlanRestoreRequest.newBuilder()
                        .setBackup("before-recovery-" + script.east.ring().recoveryEpoch()),
                "the kept backup");
        script.status.checkRestore(script.east, PlanRestoreRequest.newBuilder(), "the latest point");
    }

    @Test
    void aBackupOfTheSecondaryClaimsOnlyTheWritesThatArrived() {
        script.link.disconnect();
        script.write();
        script.observe(3_000);
        assertThat(StatusCheck.isRecoverable(script.west)).isFalse();
        script.status.checkNewBackup(script.west);
    }

    /** The nodes upload at different times, and a restore uses the newest cut that all of them have uploaded. */
    @Test
    void aClusterIsNotRecoverableWhileARestoreUsesACutFromBeforeTheLinkRecovered() {
        DisasterScript both = new DisasterScript(new SimRun(1, false), LinkScript.SHARED);
        both.write();
        both.awaitHealthy();
        MemoryArchive archive = StatusCheck.archive(both.east);
        for (Member late : both.east.ring().members()) {
            both.link.wan.drop(sent -> sent.sender() == LinkScript.first(both.west));
            both.link.runForMillis(3 * BackupScript.RPO.toMillis());
            assertThat(StatusCheck.reports(both.east)).anyMatch(ArchiveStatus::getWaitsForLink);

            both.link.wan.heal();
            archive.refusePutsIf(name -> name.contains(late.getStoreId()));
            for (long millis = 0; millis < BackupScript.RPO.toMillis(); millis += 50) {
                both.link.runForMillis(50);
                both.status.checkAll();
            }
            archive.refusePutsIf(_ -> false);
            both.awaitHealthy();
        }
    }

    @Test
    void anEmptiedArchiveIsFilledAgain() {
        script.emptyArchive(script.east);
        script.awaitHealthy();
    }

    @Test
    void theLagSurvivesARestart() {
        script.link.disconnect();
        script.write();
        script.link.runForMillis(5_000);
        script.restart(script.west);
        assertThat(script.status.lagMillis().orElseThrow()).isGreaterThan(5_000);
    }

    @Test
    void anOldPrimaryGrantsNoLocks() {
        script.failOver();
    }

    @Test
    void aRecreatedClusterNamesItsPredecessor() {
        script.recreatePrimary();
    }
}
