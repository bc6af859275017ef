package io.kvcluster.node.simulation;

import io.kvcluster.node.PlantedFault;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each scripted regression test must fail, at the expected assertion, when its fix is reverted. */
@Tag("tier2")
class RevertedFixesTest {
    static Stream<FaultScript> faults() {
        return Stream.of(
                new FaultScript(
                        PlantedFault.MOVE_IGNORES_INCOMPLETE_REPLICA,
                        () -> new MoveWaitsForLostEntriesTest()
                                .aPartitionDoesNotLeaveTheOnlyReplicaWithACommittedEntry(),
                        MoveWaitsForLostEntriesTest.STILL_MOVES),
                new FaultScript(
                        PlantedFault.PROMOTE_ABSENT_KEY_WITHOUT_TIMESTAMP,
                        () -> new StalePromotionRecordTest().thePromotionOfAnAbsentKeyDoesNotReplaceALaterWrite(),
                        StalePromotionRecordTest.VALUE),
                new FaultScript(
                        PlantedFault.KEEP_DELETED_VALUE_BEHIND_FENCE,
                        () -> new FencedResurrectionTest().theValueStaysDeletedIfTheDamagedReplicaIsFenced(),
                        FencedResurrectionTest.VALUES),
                new FaultScript(
                        PlantedFault.LEAVE_DORMANT_REPLICAS_ASLEEP,
                        () -> new IncompleteReplicaWakesGroupTest().theReplicaBecomesCompleteWithoutAnyClientRequest(),
                        IncompleteReplicaWakesGroupTest.COMPLETE),
                new FaultScript(
                        PlantedFault.ACKNOWLEDGE_COVERED_WRITE,
                        () -> new WriteDuringPromotionTest()
                                .aMissedWriteIsNotAcknowledgedAfterItsCoordinatorHasWrittenAsLeader(),
                        WriteDuringPromotionTest.OUTCOME),
                new FaultScript(
                        PlantedFault.RETRY_WRITE_THAT_HAS_SPREAD,
                        () -> new WriteDuringPromotionTest().aDelayedWriteThatWasReadAndReplacedDoesNotComeBack(),
                        WriteDuringPromotionTest.VALUE),
                new FaultScript(
                        PlantedFault.RETRY_COLLECTED_WRITE,
                        () -> new WriteDuringPromotionTest().aWriteBelowTheWatermarkIsNotRetried(),
                        WriteDuringPromotionTest.VALUE),
                new FaultScript(
                        PlantedFault.SALVAGE_TRUSTS_MISSED_WRITE,
                        () -> new WriteDuringPromotionTest().aMissedWriteDoesNotCountAsTheReplacementOfADamagedValue(),
                        WriteDuringPromotionTest.VALUE),
                new FaultScript(
                        PlantedFault.KEEP_RESURRECTED_RAFT_RECORD,
                        () -> new StalePromotionRecordTest().aResurrectedRaftRecordDoesNotReplaceALaterWrite(),
                        StalePromotionRecordTest.VALUE),
                new FaultScript(
                        PlantedFault.REFUSE_WRITE_THAT_A_REPLICA_HOLDS,
                        () -> new WriteDuringPromotionTest().aMissedWriteIsUnknownIfTheLeaderRefusesItsRetry(),
                        WriteDuringPromotionTest.OUTCOME));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void theScriptDetectsTheFault(FaultScript script) {
        script.assertDetected();
    }
}
