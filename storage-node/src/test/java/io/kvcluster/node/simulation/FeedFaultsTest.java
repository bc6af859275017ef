package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.FeedRulesTest.CACHE;
import static io.kvcluster.node.simulation.FeedRulesTest.CACHE_AT_SYNCED;
import static io.kvcluster.node.simulation.FeedRulesTest.OUTCOME;
import static io.kvcluster.node.simulation.FeedRulesTest.REPORTED;
import static io.kvcluster.node.simulation.FeedRulesTest.VALUES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kvcluster.node.PlantedFault;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each script of {@link FeedRulesTest} must fail, at the expected assertion, when its rule is removed. */
@Tag("tier2")
@Tag("watch")
class FeedFaultsTest {
    static Stream<Arguments> faults() {
        return Stream.of(
                fault(
                        PlantedFault.DELIVER_RAW_RECORD,
                        FeedRulesTest::aWeakWriteThatAPromotionDiscardsIsNotDelivered,
                        VALUES),
                fault(
                        PlantedFault.DELIVER_UNCOMMITTED_ENTRY,
                        FeedRulesTest::aRaftEntryThatNeverCommitsIsNotDelivered,
                        VALUES),
                fault(
                        PlantedFault.READ_WITHOUT_REPORTER,
                        FeedRulesTest::aWriteThatOnlyItsReporterHoldsIsDelivered,
                        CACHE),
                fault(
                        PlantedFault.SERVE_REPORT_WITH_EARLIER_READ,
                        FeedRulesTest::aChangeDuringASlowReadIsDeliveredAfterIt,
                        VALUES),
                fault(
                        PlantedFault.READ_KEY_CONCURRENTLY,
                        FeedRulesTest::aChangeDuringASlowReadIsDeliveredAfterIt,
                        VALUES),
                fault(
                        PlantedFault.FOLLOW_JOURNAL_BY_TIMESTAMP,
                        FeedRulesTest::anOldWriteThatRepairMakesVisibleIsDelivered,
                        CACHE),
                fault(
                        PlantedFault.ADVANCE_CURSOR_BEFORE_DELIVERY,
                        FeedRulesTest::aTokenDoesNotPassAKeyWhoseReadFails,
                        CACHE_AT_SYNCED),
                fault(
                        PlantedFault.TOKEN_HAS_NEWEST_POSITION,
                        FeedRulesTest::aTokenHasTheOldestPositionOfAMembersPartitions,
                        CACHE_AT_SYNCED),
                fault(
                        PlantedFault.TOKEN_COVERS_PARTITION_WITHOUT_POSITION,
                        FeedRulesTest::aTokenHasNoPositionForAPartitionThatLostIt,
                        CACHE_AT_SYNCED),
                fault(
                        PlantedFault.POLL_OMITS_UNAPPLIED_ENTRIES,
                        FeedRulesTest::aWriteWhoseLeaderDiedBeforeAnnouncingTheCommitPrecedesSynced,
                        CACHE_AT_SYNCED),
                fault(
                        PlantedFault.REPORT_WITHOUT_WHOLE_LOG,
                        FeedRulesTest::aReplicaThatLostRaftEntriesDoesNotCompleteARound,
                        CACHE_AT_SYNCED),
                fault(
                        PlantedFault.REPORT_WHILE_LOADING_LOG,
                        FeedRulesTest::aRestartedReplicaHasItsWholeLogOnlyAfterLoadingIt,
                        REPORTED),
                fault(
                        PlantedFault.COMPLETE_ROUND_WITHOUT_LEADER,
                        FeedRulesTest::followersDoNotCompleteARoundAtWriteQuorumOne,
                        CACHE_AT_SYNCED),
                fault(
                        PlantedFault.COMPLETE_ROUND_WITH_UNCONFIRMED_LEADER,
                        FeedRulesTest::aDeposedLeaderDoesNotCompleteARound,
                        CACHE_AT_SYNCED),
                fault(
                        PlantedFault.SCAN_OMITS_UNSTORED_ENTRIES,
                        FeedRulesTest::aListIncludesARaftEntryThatIsAppliedButNotStored,
                        CACHE_AT_SYNCED),
                fault(
                        PlantedFault.SCAN_OMITS_ENTRIES_BELOW_FLOOR,
                        FeedRulesTest::aScanPageNamesARaftEntryBelowTheFloor,
                        REPORTED),
                fault(
                        PlantedFault.TAKE_POSITION_AFTER_SCAN,
                        FeedRulesTest::aChangeBehindARunningScanIsDelivered,
                        CACHE),
                fault(
                        PlantedFault.TAKE_COVERAGE_AFTER_SCAN,
                        FeedRulesTest::aChangeBehindARunningScanIsDeliveredAfterItLeftTheJournals,
                        CACHE),
                fault(
                        PlantedFault.IGNORE_WATERMARK_OF_LAST_PAGE,
                        FeedRulesTest::aTombstoneThatIsCollectedBeforeTheLastPageEndsTheWatch,
                        OUTCOME),
                fault(
                        PlantedFault.END_SCAN_BEFORE_WITNESS,
                        FeedRulesTest::aStateThatAScanSkipsPrecedesSynced,
                        CACHE_AT_SYNCED),
                fault(
                        PlantedFault.FEED_SURVIVES_FORCED_RECOVERY,
                        FeedRulesTest::aForcedRecoveryEndsARunningWatch,
                        OUTCOME),
                fault(
                        PlantedFault.TOKEN_SURVIVES_FORCED_RECOVERY,
                        FeedRulesTest::aForcedRecoveryInvalidatesAToken,
                        OUTCOME));
    }

    private static Arguments fault(PlantedFault fault, Consumer<FeedRulesTest> script, String assertion) {
        return Arguments.of(fault, script, assertion);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void theScriptDetectsTheFault(PlantedFault fault, Consumer<FeedRulesTest> script, String assertion) {
        Throwable failure = fault.apply(() -> catchThrowable(() -> script.accept(new FeedRulesTest())));

        assertThat(failure).isInstanceOf(AssertionError.class).hasMessageContaining("[" + assertion + "]");
    }
}
