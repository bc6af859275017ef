package io.kvcluster.node.simulation;

import io.kvcluster.node.PlantedFault;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each script of a link's safety rule must fail, at the expected assertion, when the rule is removed. */
@Tag("tier2")
@Tag("link")
class LinkFaultsTest {
    static Stream<FaultScript> replication() {
        LinkRulesTest test = new LinkRulesTest();
        return Stream.of(
                new FaultScript(
                        PlantedFault.WATERMARK_IGNORES_SENT_FLOOR,
                        test::aDeleteArrivesAfterAnOutageOfDays,
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.SENT_FLOOR_HOLDS_FOR_A_DAY,
                        test::aDeleteArrivesAfterAnOutageOfDays,
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.SESSION_IGNORES_RECEIVED_FLOOR,
                        () -> test.aWriteFromAnOutageIsAboveTheReceiversWatermark(3),
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.SINGLE_REPLICA_IGNORES_RECEIVED_FLOOR,
                        () -> test.aWriteFromAnOutageIsAboveTheReceiversWatermark(1),
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.INITIATOR_READS_FLOOR_AFTER_SESSION,
                        () -> test.aFloorThatArrivesDuringASessionDoesNotCountForIt(true),
                        LinkRulesTest.COVERAGE),
                new FaultScript(
                        PlantedFault.RESPONDER_READS_FLOOR_AFTER_SESSION,
                        () -> test.aFloorThatArrivesDuringASessionDoesNotCountForIt(false),
                        LinkRulesTest.COVERAGE),
                new FaultScript(
                        PlantedFault.WATCH_IGNORES_RECEIVED_FLOOR,
                        test::aResumedWatchFindsAnImportThatIsOlderThanItsToken,
                        LinkRulesTest.CACHE),
                new FaultScript(
                        PlantedFault.LINK_FEED_WAITS_FOR_RECEIVED_FLOOR,
                        test::clustersThatImportFromEachOtherCollectTombstones,
                        LinkRulesTest.RECORDS),
                new FaultScript(
                        PlantedFault.CHECKPOINT_BEFORE_DELIVERY,
                        test::theNextSenderRepeatsWhatWasNotAcknowledged,
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.INITIAL_COPY_STARTS_AT_WATERMARK,
                        test::theInitialCopyIncludesRecordsBelowTheWatermark,
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.IMPORT_IGNORES_WATERMARK,
                        () -> test.aDelayedDuplicateRestoresNothingOnAnEmptyReplica(true),
                        LinkRulesTest.RECORDS),
                new FaultScript(
                        PlantedFault.SUSPECT_REPLICA_COORDINATES_IMPORT,
                        () -> test.aDelayedDuplicateRestoresNothingOnAnEmptyReplica(false),
                        LinkRulesTest.RECORDS),
                new FaultScript(
                        PlantedFault.LINK_IMPORT_IGNORES_CLOCK,
                        test::aRecordFromFarInTheFutureIsNotImported,
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.ACCEPT_ANY_LINK,
                        test::thePromotedClusterAcceptsNothingFromTheOldPrimary,
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.REPLICA_IGNORES_LINK_ID,
                        test::replicasThatKnowOfThePromotionRefuseAnImportInFlight,
                        LinkRulesTest.RESPONSE),
                new FaultScript(
                        PlantedFault.EXPORT_OWNERSHIP,
                        test::aKeyThatRaftOwnsArrivesAsALeaderlessRecord,
                        LinkWritesTest.OUTCOME),
                new FaultScript(
                        PlantedFault.FENCE_IMPORTED_KEY,
                        test::aReplicaRefusesToFenceAKeyThatItImports,
                        LinkRulesTest.FENCED),
                new FaultScript(
                        PlantedFault.CLUSTERS_SHARE_SUFFIXES,
                        test::simultaneousWritesInBothClustersHaveDifferentVersions,
                        LinkRulesTest.VERSION),
                new FaultScript(
                        PlantedFault.END_PAUSED_LINK_FEED,
                        new LinkFlowTest()::aThrottledCopyFinishesWhileFeedsAreShortOfMemory,
                        LinkFlowTest.COPYING));
    }

    static Stream<FaultScript> writes() {
        LinkWritesTest test = new LinkWritesTest();
        return Stream.of(
                new FaultScript(
                        PlantedFault.SECONDARY_ACCEPTS_WRITES,
                        test::aSecondaryAcceptsOnlyWritesOfMultiWriterKeys,
                        LinkWritesTest.REASON),
                new FaultScript(
                        PlantedFault.MULTI_WRITER_KEY_ALLOWS_STRONG,
                        test::neitherClusterServesAMultiWriterKeyAtStrong,
                        LinkWritesTest.REASON),
                new FaultScript(
                        PlantedFault.SYNCHRONOUS_WRITE_IGNORES_DOWN_LINK,
                        test::aSynchronousWriteIsNotAppliedWithoutAWorkingLink,
                        LinkWritesTest.REASON),
                new FaultScript(
                        PlantedFault.SYNCHRONOUS_WRITE_FALLS_BACK,
                        test::aSynchronousWriteThatIsNotConfirmedHasAnUnknownOutcome,
                        LinkWritesTest.OUTCOME),
                new FaultScript(
                        PlantedFault.REPLICATE_BEFORE_LOCAL_SUCCESS,
                        test::aSynchronousWriteIsSentOnlyAfterItsLocalQuorum,
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.DRAIN_WITH_A_QUORUM,
                        test::theDrainWaitsForAWriteThatOneReplicaHolds,
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.DRAIN_BEFORE_MEMBERS_QUIESCE,
                        test::theDrainWaitsForAWriteInFlight,
                        LinkRulesTest.VALUE),
                new FaultScript(
                        PlantedFault.QUIESCE_WITH_WRITES_IN_FLIGHT,
                        test::theDrainWaitsForAWriteInFlight,
                        LinkRulesTest.VALUE));
    }

    static Stream<FaultScript> refusals() {
        LinkRefusalTest test = new LinkRefusalTest();
        return Stream.of(
                new FaultScript(
                        PlantedFault.HANDSHAKE_ACCEPTS_OTHER_CLUSTER,
                        test::aBoundLinkRefusesANewSecondaryAtTheSameAddress,
                        LinkRefusalTest.STATUS),
                new FaultScript(
                        PlantedFault.HANDSHAKE_IGNORES_SETTINGS,
                        test::differentConflictPoliciesAreRefused,
                        LinkRefusalTest.STATUS),
                new FaultScript(
                        PlantedFault.HANDSHAKE_IGNORES_CLOCKS,
                        test::skewedClocksAreRefusedUntilTheyAgree,
                        LinkRefusalTest.STATUS),
                new FaultScript(
                        PlantedFault.OWNERSHIP_CHECK_FINDS_NOTHING,
                        test::aLinkIsWithdrawnIfRaftOwnsAMultiWriterKey,
                        LinkRefusalTest.STEPS),
                new FaultScript(
                        PlantedFault.BIND_BEFORE_ALL_CHECKS,
                        test::aPrimaryIsBoundOnlyAfterEveryMemberHasAdoptedTheLink,
                        LinkRefusalTest.STEPS),
                new FaultScript(
                        PlantedFault.LATER_RING_MAKES_SECONDARY,
                        test::aNodeRefusesARingThatMakesItsClusterASecondary,
                        LinkRefusalTest.ADOPTED),
                new FaultScript(
                        PlantedFault.RING_REBINDS_LINK,
                        test::aNodeRefusesARingThatBindsItsLinkToAnotherCluster,
                        LinkRefusalTest.ADOPTED),
                new FaultScript(
                        PlantedFault.RING_CHANGES_LINKED_SETTINGS,
                        test::aNodeRefusesARingThatChangesAComparedSetting,
                        LinkRefusalTest.ADOPTED),
                new FaultScript(
                        PlantedFault.IMPORTER_MAY_SKIP_FSYNC,
                        test::aClusterThatImportsNeedsFsync,
                        LinkRefusalTest.ADOPTED));
    }

    @ParameterizedTest
    @MethodSource({"replication", "writes", "refusals"})
    void isDetected(FaultScript script) {
        script.assertDetected();
    }
}
