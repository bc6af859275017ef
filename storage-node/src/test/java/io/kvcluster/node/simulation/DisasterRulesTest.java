package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One script for each way in which a link or an archive can be reported as safe when it is not. */
@Tag("slow")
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
    void aRollbackOfThePrimaryChangesNeitherCopy() {
        script.assertCopiesSurvive(() -> script.rollBack(script.east, () -> script.delete(KEY, QUORUM)));
        assertThat(LinkScript.get(script.east, KEY)).hasSize(1);
    }

    @Test
    void theArchiveAloneRevealsARollback() {
        script.link.disconnect();
        script.assertCopiesSurvive(() -> script.rollBack(script.east, script::write));
    }

    @Test
    void aRestartedSecondaryAloneRevealsARollback() {
        StatusCheck.archive(script.east).setAvailable(false);
        script.rollBack(script.east, () -> {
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
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aForcedRecoveryOfThePrimaryChangesNeitherCopy(int lost) {
        script.assertCopiesSurvive(() -> script.loseVolumes(script.east, lost, script::write));
    }

    @Test
    void aBackupOfTheSecondaryClaimsOnlyTheWritesThatArrived() {
        script.link.disconnect();
        script.write();
        script.observe(3_000);
        assertThat(StatusCheck.isRecoverable(script.west)).isFalse();
        script.status.checkNewBackup(script.west);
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
