package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each scripted regression test must fail when its fix is reverted. */
@Tag("tier2")
class RevertedFixesTest {
    @Test
    void aMoveThatIgnoresAnIncompleteReplica() {
        assertFails(
                PlantedFault.MOVE_IGNORES_INCOMPLETE_REPLICA,
                () -> new MoveWaitsForLostEntriesTest().aPartitionDoesNotLeaveTheOnlyReplicaWithACommittedEntry());
    }

    @Test
    void aPromotionWithoutATimestamp() {
        assertFails(
                PlantedFault.PROMOTE_ABSENT_KEY_WITHOUT_TIMESTAMP,
                () -> new StalePromotionRecordTest().thePromotionOfAnAbsentKeyDoesNotReplaceALaterWrite());
    }

    @Test
    void aDeletedValueBehindAFence() {
        assertFails(
                PlantedFault.KEEP_DELETED_VALUE_BEHIND_FENCE,
                () -> new FencedResurrectionTest().theValueStaysDeletedIfTheDamagedReplicaIsFenced());
    }

    @Test
    void anIncompleteReplicaThatDoesNotWakeItsGroup() {
        assertFails(
                PlantedFault.LEAVE_DORMANT_REPLICAS_ASLEEP,
                () -> new IncompleteReplicaWakesGroupTest().theReplicaBecomesCompleteWithoutAnyClientRequest());
    }

    @Test
    void aCoveredWriteThatIsAcknowledged() {
        assertFails(
                PlantedFault.ACKNOWLEDGE_COVERED_WRITE,
                () -> new WriteDuringPromotionTest()
                        .aMissedWriteIsNotAcknowledgedAfterItsCoordinatorHasWrittenAsLeader());
    }

    @Test
    void aWriteThatIsAppliedTwice() {
        assertFails(
                PlantedFault.RETRY_WRITE_THAT_HAS_SPREAD,
                () -> new WriteDuringPromotionTest().aDelayedWriteThatWasReadAndReplacedDoesNotComeBack());
    }

    @Test
    void aDamagedValueThatAMissedWriteCovers() {
        assertFails(
                PlantedFault.SALVAGE_TRUSTS_MISSED_WRITE,
                () -> new WriteDuringPromotionTest().aMissedWriteDoesNotCountAsTheReplacementOfADamagedValue());
    }

    @Test
    void aResurrectedRaftRecord() {
        assertFails(
                PlantedFault.KEEP_RESURRECTED_RAFT_RECORD,
                () -> new StalePromotionRecordTest().aResurrectedRaftRecordDoesNotReplaceALaterWrite());
    }

    @Test
    void aStoredWriteThatIsReportedAsNotApplied() {
        assertFails(
                PlantedFault.REFUSE_WRITE_THAT_A_REPLICA_HOLDS,
                () -> new WriteDuringPromotionTest().aMissedWriteIsUnknownIfTheLeaderRefusesItsRetry());
    }

    private static void assertFails(PlantedFault fault, ThrowingCallable test) {
        Throwable failure = fault.apply(() -> catchThrowable(test));
        assertThat(failure).isInstanceOf(AssertionError.class);
    }
}
