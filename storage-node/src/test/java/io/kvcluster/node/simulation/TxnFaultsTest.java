package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.TwoPhaseRulesTest.VERSION;
import static io.kvcluster.node.simulation.TwoPhaseScript.SLOTS;
import static io.kvcluster.node.simulation.TwoPhaseScript.TOTAL;
import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static io.kvcluster.node.simulation.TxnRulesTest.STORED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each script for a rule of transactions must fail, at the expected assertion, when its rule is removed. */
@Tag("tier2")
@Tag("transaction")
class TxnFaultsTest {
    static Stream<Arguments> faults() {
        return Stream.of(
                fault(
                        PlantedFault.START_BEFORE_HANDOVER,
                        () -> new LogHandoverTest().aHandoverKeepsAWriteThatIsOnlyInThePreviousLog(),
                        "value"),
                fault(
                        PlantedFault.CLOSE_BEFORE_LAST_ENTRY,
                        () -> new LogHandoverTest().aHandoverKeepsAWriteThatIsOnlyInThePreviousLog(),
                        "value"),
                fault(
                        PlantedFault.PREVIOUS_LOG_MISSES_TRANSFER,
                        () -> new LogHandoverTest().aHandoverFinishesAfterOneOfTwoReplicasHasLostData(),
                        "value"),
                fault(
                        PlantedFault.CLOSING_LOG_ASKS_ONLY_LEADER,
                        () -> new LogHandoverTest().aLaggingReplicaFinishesAHandoverWithTheRecordsOfAFollower(),
                        "value"),
                fault(
                        PlantedFault.CLOSED_LOG_IS_NO_SOURCE,
                        () -> new LogHandoverTest().twoReplicasThatLagInDifferentLogsFinishAHandoverWithoutTheThird(),
                        "value"),
                fault(
                        PlantedFault.MISSED_HANDOVER_COUNTS,
                        () -> new LogHandoverTest().aReplicaThatMissedAHandoverDoesNotLeadBeforeItHasTheRecords(),
                        "value"),
                fault(
                        PlantedFault.SERVE_WITH_GAP,
                        () -> new LogGapTest().aReplicaWithAGapCommitsButServesNothing(false),
                        "value"),
                fault(
                        PlantedFault.RESTART_FORGETS_GAP,
                        () -> new LogGapTest().aReplicaWithAGapCommitsButServesNothing(true),
                        "value"),
                fault(
                        PlantedFault.UNLOCK_BEFORE_ENTRY_IS_KNOWN,
                        () -> new SharedLogTest().transactionsOnTwoLoopsLoseNoUpdate(),
                        "value"),
                fault(
                        PlantedFault.WAIT_FOR_LOCAL_LOCKS_IN_ANY_ORDER,
                        () -> new SharedLogTest().transactionsWithOppositeHomesDoNotDeadlock(),
                        OUTCOME),
                fault(
                        PlantedFault.CLOSED_TIME_PASSES_LOCAL_LOCK,
                        () -> new LocalLockTest().noClosedTimePassesTheLock(),
                        "value"),
                fault(
                        PlantedFault.PROMISE_PASSES_LOCAL_LOCK,
                        () -> new LocalLockTest().noPromiseToRepairPassesTheLock(),
                        "value"),
                fault(
                        PlantedFault.READ_BEFORE_LOOP_HAS_APPLIED,
                        () -> new TxnRulesTest().aFailureWaitsForTheEntryThatItRead(),
                        OUTCOME),
                fault(
                        PlantedFault.COMPACT_WHAT_ONE_LOOP_STORED,
                        () -> new SharedLogTest().anEntryIsKeptUntilEveryLoopHasStoredIt(),
                        "value"),
                fault(
                        PlantedFault.DROP_PROPOSAL_IN_ITS_TERM,
                        () -> new SharedLogTest().proposalsOutlastALeadershipTransferThatFails(),
                        OUTCOME),
                fault(
                        PlantedFault.CLOSING_LOG_SERVES,
                        () -> new LogHandoverTest().thePreviousLogGetsNoWriteUnderTheRingOfTheHandover(),
                        "value"),
                fault(
                        PlantedFault.HANDOVER_ENDS_WITHOUT_MAJORITY,
                        () -> new LogHandoverTest().aHandoverWaitsForAMajority(),
                        "value"),
                fault(
                        PlantedFault.GAP_CLOSES_TIME,
                        () -> new LogGapTest().aReplicaWithAGapClosesNoTimeAndIsNoSource(),
                        "value"),
                fault(
                        PlantedFault.GAP_IS_A_SOURCE,
                        () -> new LogGapTest().aReplicaWithAGapClosesNoTimeAndIsNoSource(),
                        "value"),
                fault(
                        PlantedFault.OWN_LOG_SKIPS_ENTRIES,
                        () -> new LogGapTest().aLogOfOnePartitionSkipsNothing(),
                        "value"),
                fault(
                        PlantedFault.ENTRY_HAS_NO_LIMIT,
                        () -> new SharedLogTest().aTransactionWhoseEntryWouldNotFitASegmentIsRefused(),
                        "value"),
                fault(
                        PlantedFault.LOCK_ENTRY_HAS_NO_LIMIT,
                        () -> new SharedLogTest().aLockWhoseEntryWouldNotFitASegmentIsRefused(),
                        "value"),
                fault(
                        PlantedFault.ENTRY_OMITS_CLAIM,
                        () -> new SharedClaimTest().aDifferentRequestWithAnotherHomeIsRefused(),
                        "value"),
                fault(
                        PlantedFault.ENTRY_REPLACES_CLAIM,
                        () -> new SharedClaimTest().concurrentFormsOfARequestApplyOnce(),
                        "value"),
                fault(
                        PlantedFault.EXPIRED_CLAIM_IS_NEW,
                        () -> new SharedClaimTest().aLateRepetitionInAnotherFormIsNotApplied(),
                        "value"),
                fault(
                        PlantedFault.TXN_IGNORES_UNCOMMITTED_ENTRY,
                        () -> new TxnRulesTest().aFailureWaitsForTheEntryThatItRead(),
                        OUTCOME),
                fault(
                        PlantedFault.TXN_SKIPS_READ_INDEX,
                        () -> new TxnRulesTest().anIsolatedLeaderReportsNoFailure(),
                        OUTCOME),
                fault(
                        PlantedFault.TXN_RESPONDS_IN_ANY_TERM,
                        () -> new TxnRulesTest().aFailureIsNotReportedIfTheEntryThatItReadIsReplaced(),
                        OUTCOME),
                fault(
                        PlantedFault.TXN_KEEPS_EXPIRED_VALUE,
                        () -> new TxnRulesTest().aFailedConditionDeletesAnExpiredValue(),
                        STORED),
                fault(
                        PlantedFault.TXN_IGNORES_LOCKS_AT_HOME,
                        () -> new TxnRulesTest().concurrentIncrementsOfAValueOnDiskCountOnceAndShareFsyncs(),
                        OUTCOME),
                fault(PlantedFault.READ_IGNORES_LOCK, () -> new TwoPhaseRulesTest().aReadWaitsForTheFinish(), OUTCOME),
                fault(
                        PlantedFault.WRITE_IGNORES_LOCK,
                        () -> new TwoPhaseRulesTest().aWriteWaitsForTheFinish(),
                        OUTCOME),
                fault(
                        PlantedFault.UNLOCK_BEFORE_FINISH_COMMITS,
                        () -> new TwoPhaseRulesTest().aReadWaitsUntilTheFinishIsCommitted(),
                        OUTCOME),
                fault(
                        PlantedFault.SERVE_WITHOUT_SLOTS,
                        () -> new TwoPhaseRulesTest().aLockOutlastsItsLeader(),
                        OUTCOME),
                fault(
                        PlantedFault.LOCK_TIMES_OUT,
                        () -> new TwoPhaseRulesTest().aLockOutlastsAnUnreachableHomeAndIsReported(),
                        TOTAL),
                fault(
                        PlantedFault.LOCK_NEVER_ASKS_HOME,
                        () -> new TwoPhaseRulesTest().aLockWithoutADecisionEnds(),
                        SLOTS),
                fault(
                        PlantedFault.RESERVATION_NEVER_ENDS,
                        () -> new TwoPhaseRulesTest().aReservationEndsIfItsAbortIsLost(),
                        OUTCOME),
                fault(
                        PlantedFault.RELEASE_LOCKED_KEY,
                        () -> new TwoPhaseRulesTest().aLockedKeyIsNotReleasedAndHoldsTheWatermark(),
                        STORED),
                fault(
                        PlantedFault.PROMISE_PASSES_LOCK,
                        () -> new TwoPhaseRulesTest().aLockedKeyIsNotReleasedAndHoldsTheWatermark(),
                        VERSION),
                fault(
                        PlantedFault.LOCK_ABSENT_KEY_WITHOUT_RECORD,
                        () -> new TwoPhaseRulesTest().aSingleLeaderStoresARecordForAnAbsentKeyThatItLocks(),
                        STORED),
                fault(
                        PlantedFault.REPORT_UNCOMMITTED_LOCK,
                        () -> new TwoPhaseRulesTest().aLockThatIsNotCommittedIsNotReported(),
                        TOTAL),
                fault(
                        PlantedFault.FINISH_UNCOMMITTED_DECISION,
                        () -> new TwoPhaseRulesTest().aDecisionThatIsNotCommittedIsNotFinished(),
                        TOTAL),
                fault(
                        PlantedFault.LOAD_UNCOMMITTED_SLOTS,
                        () -> new TwoPhaseRulesTest().aNewLeaderDoesNotFinishADecisionThatIsNotCommitted(),
                        TOTAL),
                fault(
                        PlantedFault.REPORT_UNCOMMITTED_FINISH,
                        () -> new TwoPhaseRulesTest().aFinishThatIsNotCommittedIsNotReported(),
                        TOTAL),
                fault(
                        PlantedFault.REPORT_FINISH_WITHOUT_READ_INDEX,
                        () -> new TwoPhaseRulesTest().anIsolatedLeaderReportsNeitherAnAbortNorAFinish(),
                        OUTCOME),
                fault(
                        PlantedFault.REPORT_ABORT_WITHOUT_READ_INDEX,
                        () -> new TwoPhaseRulesTest().anIsolatedLeaderReportsNeitherAnAbortNorAFinish(),
                        OUTCOME),
                fault(
                        PlantedFault.RESPOND_BEFORE_FINISH,
                        () -> new TwoPhaseRulesTest().theResponseFollowsTheLastFinish(),
                        OUTCOME),
                fault(
                        PlantedFault.DROP_DECISION_BEFORE_FINISH,
                        () -> new TwoPhaseRulesTest().theResponseFollowsTheLastFinish(),
                        TOTAL),
                fault(
                        PlantedFault.REPLAY_BEFORE_FINISH,
                        () -> new TwoPhaseRulesTest().aReplayFollowsTheLastFinishUnderAnyLeader(),
                        OUTCOME),
                fault(
                        PlantedFault.NEW_LEADER_REPLAYS_BEFORE_FINISH,
                        () -> new TwoPhaseRulesTest().aReplayFollowsTheLastFinishUnderAnyLeader(),
                        OUTCOME),
                fault(
                        PlantedFault.NEW_LEADER_ABORTS_DECISION,
                        () -> new TwoPhaseRulesTest().aReplayFollowsTheLastFinishUnderAnyLeader(),
                        TOTAL),
                fault(
                        PlantedFault.DECIDE_IN_ANY_TERM,
                        () -> new TwoPhaseRulesTest().anAttemptIsNotDecidedInALaterTerm(),
                        SLOTS),
                fault(
                        PlantedFault.ABORT_AFTER_PROPOSAL,
                        () -> new TwoPhaseRulesTest().aDeadlineAfterTheProposalAbortsNothing(),
                        TOTAL),
                fault(
                        PlantedFault.VERSION_IGNORES_LOCKS,
                        () -> new TwoPhaseRulesTest().theVersionIsAboveTheLockAndTheSameInAllPartitions(),
                        VERSION),
                fault(
                        PlantedFault.FINISH_USES_OWN_VERSION,
                        () -> new TwoPhaseRulesTest().theVersionIsAboveTheLockAndTheSameInAllPartitions(),
                        VERSION),
                fault(
                        PlantedFault.FINISH_ANY_LOCK,
                        () -> new TwoPhaseRulesTest().aRepeatedFinishDoesNotEndAnotherLock(),
                        TOTAL),
                fault(
                        PlantedFault.FINISH_OVERWRITES_LATER_WRITE,
                        () -> new TwoPhaseRulesTest().aRepeatedLockAndFinishUndoNoLaterWrite(),
                        STORED),
                fault(
                        PlantedFault.WAIT_FOR_LOCKS_IN_ANY_ORDER,
                        () -> new TwoPhaseRulesTest().transfersInOppositeDirectionsDoNotDeadlock(),
                        OUTCOME),
                fault(
                        PlantedFault.READ_KEYS_IN_ONE_PASS,
                        () -> new TwoPhaseRulesTest().aReadOfSeveralKeysSeesNoPartOfATransfer(),
                        TOTAL),
                fault(
                        PlantedFault.WAIT_FOR_SLOT,
                        () -> new TwoPhaseRulesTest().aTransactionWithoutASlotIsRefused(),
                        OUTCOME),
                fault(
                        PlantedFault.FINISH_NEEDS_DISK_SPACE,
                        () -> new TwoPhaseRulesTest().fullDisksRefuseLocksButNeitherFinishesNorDeletes(),
                        OUTCOME),
                fault(
                        PlantedFault.IGNORE_UNCOMMITTED_RECEIPT,
                        () -> new ReceiptRulesTest().aRepetitionFindsAReceiptThatIsNotCommittedYet(),
                        OUTCOME),
                fault(
                        PlantedFault.ENTRY_OMITS_RECEIPT,
                        () -> new ReceiptRulesTest().aNodeResendsARequestWhoseLeaderDiedAfterCommittingIt(),
                        OUTCOME),
                fault(
                        PlantedFault.REFUSAL_SETTLES_UNKNOWN_OUTCOME,
                        () -> new ReceiptRulesTest().aMissingLeaderDoesNotSettleAnUnknownOutcome(),
                        OUTCOME),
                fault(
                        PlantedFault.FAILURE_GETS_NO_RECEIPT,
                        () -> new ReceiptRulesTest().aFailureIsReplayedAfterItsCauseIsGone(),
                        OUTCOME),
                fault(
                        PlantedFault.UNREADABLE_RECEIPT_IS_ABSENT,
                        () -> new ReceiptRulesTest().anUnreadableReceiptIsNotTakenForAbsent(),
                        OUTCOME),
                fault(
                        PlantedFault.UNREADABLE_SLOT_IS_EMPTY,
                        () -> new ReceiptRulesTest().anUnreadableSlotIsNotTakenForEmpty(),
                        OUTCOME),
                fault(
                        PlantedFault.LIST_INTERNAL_RECORDS,
                        () -> new ReceiptRulesTest().listingsOmitInternalRecords(),
                        OUTCOME),
                fault(
                        PlantedFault.ENTRY_KEEPS_SEGMENT_FORMAT,
                        () -> new ReceiptRulesTest().onlyAnInternalRecordIsAnnouncedAsOne(),
                        STORED),
                fault(
                        PlantedFault.ARCHIVE_OMITS_ENTRIES,
                        () -> new TxnCopyRulesTest().everyRestoreDuringTransfersIsWhole(),
                        TOTAL),
                fault(
                        PlantedFault.RESTORE_RECORDS_AFTER_CUT,
                        () -> new TxnCopyRulesTest().everyRestoreDuringTransfersIsWhole(),
                        TOTAL),
                fault(
                        PlantedFault.MARKER_PASSES_LOCK,
                        () -> new TxnCopyRulesTest().noTimeIsClosedWhileALockIsOlder(),
                        TOTAL),
                fault(
                        PlantedFault.STATE_TRANSFER_LEAVES_NO_GAP,
                        () -> new TxnCopyRulesTest().entriesThatAnArchiverMissedLeaveAGap(),
                        TOTAL),
                fault(
                        PlantedFault.MARKER_LEAVES_DURABLE_CLOCK,
                        () -> new TxnCopyRulesTest().aClosedTimeGetsNoWriteAfterAllClocksAreSetBack(),
                        OUTCOME),
                fault(
                        PlantedFault.DRAIN_IGNORES_SLOTS,
                        () -> new TxnCopyRulesTest().aPrimaryIsNotDrainedWhileATransactionIsUnfinished(),
                        OUTCOME),
                fault(
                        PlantedFault.SKIP_CLAIM,
                        () -> new IdempotencyRulesTest().aRepetitionInAnotherOrderGetsTheResultsInThatOrder(),
                        OUTCOME),
                fault(PlantedFault.SKIP_CLAIM, () -> new IdempotencyRulesTest().quotesAreNotPartOfAKey(), OUTCOME),
                fault(
                        PlantedFault.REFUSAL_SETTLES_CALLERS_KEY,
                        () -> new IdempotencyRulesTest().theRepetitionOfAnUnfinishedTransactionIsUnknown(),
                        OUTCOME),
                fault(
                        PlantedFault.EARLY_REFUSAL_SETTLES_CALLERS_KEY,
                        () -> new IdempotencyRulesTest().aNodeThatCannotReadTheReceiptReportsAnUnknownOutcome(),
                        OUTCOME),
                fault(
                        PlantedFault.RECEIPT_EXPIRES_BY_WALL_CLOCK,
                        () -> new IdempotencyRulesTest().aStepOfTheClocksDoesNotEndThePeriod(),
                        OUTCOME),
                fault(
                        PlantedFault.OUTAGE_COUNTS_FOR_RECEIPTS,
                        () -> new IdempotencyRulesTest().theWaitForAParticipantDoesNotCount(),
                        OUTCOME),
                fault(
                        PlantedFault.IGNORE_FIRST_ATTEMPT,
                        () -> new IdempotencyRulesTest().aLateRepetitionWithTheTimeOfItsFirstAttemptIsRefused(),
                        OUTCOME),
                fault(
                        PlantedFault.IGNORE_FIRST_ATTEMPT,
                        () -> new IdempotencyRulesTest().aFailoverRefusesRequestsThatWereFirstSentBeforeIt(),
                        OUTCOME),
                fault(
                        PlantedFault.RECEIPTS_HAVE_NO_QUOTA,
                        () -> new IdempotencyRulesTest().largeReceiptsStopAtTheirQuota(),
                        OUTCOME),
                fault(
                        PlantedFault.RESTRICTION_HIDES_RECEIPT,
                        () -> new IdempotencyRulesTest().aReceiptOutlastsASwitchover(),
                        OUTCOME),
                fault(
                        PlantedFault.RESTRICTION_HIDES_RECEIPT,
                        () -> new IdempotencyRulesTest().aLinkThatIsDownDoesNotHideAReceipt(),
                        OUTCOME),
                fault(
                        PlantedFault.DRAIN_OMITS_RECEIPTS,
                        () -> new IdempotencyRulesTest().aReceiptOutlastsASwitchover(),
                        OUTCOME),
                fault(
                        PlantedFault.PROMOTION_IGNORES_BUDGET,
                        () -> new FullDiskPromotionTest().aTransactionThatDoesNotFitLeavesReadsAndPlainDeletesWorking(),
                        OUTCOME),
                fault(
                        PlantedFault.FULL_DISK_RETAINS_ENTRIES,
                        () -> new FullDiskPromotionTest().replicasDoNotWaitForEachOthersSpace(),
                        OUTCOME),
                fault(
                        PlantedFault.STATE_TRANSFER_NEEDS_SPACE,
                        () -> new FullDiskPromotionTest().aReplicaThatWasLeftBehindCatchesUpOnItsFullDisk(),
                        OUTCOME),
                fault(
                        PlantedFault.NEVER_SEAL_EARLY,
                        () -> new FullDiskPromotionTest().aRepeatedTransactionSucceedsEvenIfTheReserveIsGone(),
                        OUTCOME),
                fault(
                        PlantedFault.STEPS_ARE_NOT_RELAYED,
                        () -> new TxnAvailabilityTest().stepsPassABrokenLinkBetweenTwoLeaders(),
                        OUTCOME),
                fault(
                        PlantedFault.FINISH_WITHOUT_LOCK_DROPS_WRITES,
                        () -> new TxnAvailabilityTest().aFinishOutlastsTheLockThatAForcedRecoveryLost(),
                        TOTAL),
                fault(
                        PlantedFault.READ_LOCKS_ALL_KEYS,
                        () -> new TxnAvailabilityTest().aReadDoesNotPromoteAKeyThatDoesNotChange(),
                        STORED),
                fault(
                        PlantedFault.AGES_FOLLOW_THE_HLC,
                        () -> new ArchiveFaultsTest().theStatusAndABackupAreTrueAfterTheClocksAreSetBack(),
                        "Recoverable"),
                fault(
                        PlantedFault.BACKUP_ACCEPTS_EARLIER_POINT,
                        () -> new ArchiveFaultsTest().theStatusAndABackupAreTrueAfterTheClocksAreSetBack(),
                        "a completed backup"),
                fault(
                        PlantedFault.FIRST_REPLICA_ALWAYS_ARCHIVES,
                        () -> new ArchiveFaultsTest().anotherReplicaArchivesForOneWithAFullDisk(),
                        "in time: the primary is Recoverable"),
                fault(
                        PlantedFault.FIRST_REPLICA_ALWAYS_ARCHIVES,
                        () -> new ArchiveFaultsTest().theLeaderArchivesForAReplicaThatCannotReachIt(),
                        "in time: the primary is Recoverable"),
                fault(
                        PlantedFault.SYNCHRONOUS_REPLAY_SKIPS_LINK,
                        () -> new TxnCopyRulesTest().aSynchronousReplayWaitsForTheLinkedCluster(),
                        OUTCOME));
    }

    private static Arguments fault(PlantedFault fault, ThrowingCallable script, String assertion) {
        return Arguments.of(fault, script, assertion);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void theScriptDetectsTheFault(PlantedFault fault, ThrowingCallable script, String assertion) {
        Throwable failure = fault.apply(() -> catchThrowable(script));

        assertThat(failure)
                .isInstanceOf(AssertionError.class)
                .hasMessageMatching("(?s).*\\[" + assertion + "[\\];: ].*");
    }
}
