package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.LinkScript.KEY;
import static io.kvcluster.node.simulation.LinkScript.SHARED;
import static io.kvcluster.node.simulation.LinkScript.SHARED_KEY;
import static io.kvcluster.node.simulation.LinkScript.delete;
import static io.kvcluster.node.simulation.LinkScript.first;
import static io.kvcluster.node.simulation.LinkScript.get;
import static io.kvcluster.node.simulation.LinkScript.probe;
import static io.kvcluster.node.simulation.LinkScript.put;
import static io.kvcluster.node.simulation.LinkScript.records;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyOwnership;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import io.kvcluster.proto.link.LinkCheckpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One script for each rule by which a link delivers and merges records (ADR 38). {@link LinkFaultsTest} removes the rules. */
@Tag("slow")
class LinkRulesTest {
    static final String VALUE = "the secondary's value";
    static final String RECORDS = "the replicas' records";
    static final String COVERAGE = "the replica's coverage";
    static final String CACHE = "the watch's cache";
    static final String RESPONSE = "the response to the import";
    static final String FENCED = "the replica accepts the fence";
    static final String VERSION = "the version";

    private static final long MILLIS = 1_000_000;

    // --- floors

    @Test
    @Tag("tier2")
    @Tag("link")
    void aDeleteArrivesAfterAnOutageOfDays() {
        LinkScript link = LinkScript.linked(3, 2, List.of());
        put(link.east, KEY, "old");
        link.deliver();
        link.disconnect();
        delete(link.east, KEY);
        for (int day = 0; day < 3; day++) {
            link.wan.run.world.skip(Duration.ofDays(1));
            link.repair();
        }
        LinkScript.restart(link.east);
        assertThat(get(link.west, KEY)).containsExactly("old");
        StrongScript.refused(
                link.west.put(first(link.west), KEY, "no promotion", ConsistencyLevel.QUORUM), Reason.READ_ONLY);

        link.wan.heal();
        link.deliver();

        assertThat(get(link.west, KEY)).as(VALUE).isEmpty();
        link.repair();
        assertThat(records(link.east, KEY)).containsOnly(KeyRecord.EMPTY);
        assertThat(records(link.west, KEY)).containsOnly(KeyRecord.EMPTY);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aWriteFromAnOutageIsAboveTheReceiversWatermark(int replicas) {
        LinkScript link = LinkScript.linked(1, replicas, List.of());
        link.disconnect();
        put(link.east, KEY, "late");
        link.repair();

        link.wan.heal();
        link.deliver();

        assertThat(get(link.west, KEY)).as(VALUE).containsExactly("late");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFloorThatArrivesDuringASessionDoesNotCountForIt(boolean onInitiator) {
        LinkScript link = LinkScript.linked(1, 2, List.of());
        int partition = LinkScript.partitionOf(link.west, KEY);
        SimMachine initiator = first(link.west);
        SimMachine responder = link.west.cluster.machines.getLast();
        ReplicaProbe observed = probe(link.west, onInitiator ? initiator : responder, KEY);
        link.wan.drop(sent -> sent.keys().isEmpty());
        long version = put(link.east, KEY, "delivered");
        link.west.cluster.network.roundTrip(initiator.name, responder.name, 200 * MILLIS);
        link.deliver();
        ImportRequest floor = link.firstImportOf(KEY).request().toBuilder()
                .clearRecords()
                .addCheckpoints(LinkCheckpoint.newBuilder()
                        .setPartition(partition)
                        .setFloor(version)
                        .setRoundMillis(Hlc.millis(version)))
                .build();

        link.west.triggerRepair(initiator, partition);
        link.runForMillis(onInitiator ? 150 : 250);
        observed.core().links().importRecords(floor, _ -> {});
        link.runForMillis(1_000);

        assertThat(observed.coverage()).as(COVERAGE).isLessThan(version);
        link.west.triggerRepair(initiator, partition);
        link.runForMillis(1_000);
        assertThat(observed.coverage()).isEqualTo(version);
    }

    @Test
    void aResumedWatchFindsAnImportThatIsOlderThanItsToken() {
        LinkScript link = LinkScript.linked(1, 3, List.of());
        KeyRange all = KeyRange.withPrefix(new byte[0]);
        link.disconnect();
        put(link.east, KEY, "late");
        link.repair();
        WatchProbe watch = WatchProbe.open(link.west, first(link.west), new KeyWatcher.Query(all, true, ""));
        assertThat(watch.awaitSynced()).isEmpty();
        String token = watch.cancel();
        link.wan.heal();
        link.deliver();
        LinkScript.restart(link.west);

        WatchProbe resumed = WatchProbe.open(link.west, first(link.west), new KeyWatcher.Query(all, true, token));

        assertThat(resumed.awaitSynced()).as(CACHE).containsEntry(KEY, "late");
    }

    @Test
    void clustersThatImportFromEachOtherCollectTombstones() {
        LinkScript link = LinkScript.linked(2, 3, SHARED);
        put(link.west, SHARED_KEY, "value");
        link.deliver();
        assertThat(get(link.east, SHARED_KEY)).containsExactly("value");
        delete(link.east, SHARED_KEY);

        link.repair();

        assertThat(records(link.east, SHARED_KEY)).as(RECORDS).containsOnly(KeyRecord.EMPTY);
        assertThat(records(link.west, SHARED_KEY)).as(RECORDS).containsOnly(KeyRecord.EMPTY);
    }

    // --- sending

    @Test
    void theNextSenderRepeatsWhatWasNotAcknowledged() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        link.wan.drop(sent -> !sent.keys().isEmpty());
        put(link.east, KEY, "unacknowledged");
        link.deliver();

        link.firstImportOf(KEY).sender().takeOffline();
        link.wan.heal();
        link.deliver();

        assertThat(get(link.west, KEY)).as(VALUE).containsExactly("unacknowledged");
    }

    @Test
    void theInitialCopyIncludesRecordsBelowTheWatermark() {
        LinkScript link = new LinkScript(3, 1, List.of());
        long version = put(link.east, KEY, "old");
        link.repair();
        assertThat(link.east.repairedUpToMillis(first(link.east), LinkScript.partitionOf(link.east, KEY)))
                .isGreaterThan(Hlc.millis(version));

        link.link();

        assertThat(get(link.west, KEY)).as(VALUE).containsExactly("old");
    }

    // --- receiving

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDelayedDuplicateRestoresNothingOnAnEmptyReplica(boolean collected) {
        LinkScript link = LinkScript.linked(1, 3, List.of());
        put(link.east, KEY, "deleted");
        link.deliver();
        delete(link.east, KEY);
        link.deliver();
        if (collected) {
            link.repair();
            assertThat(records(link.west, KEY)).containsOnly(KeyRecord.EMPTY);
        }
        SimMachine empty = first(link.west);
        link.west.discardReplica(empty, LinkScript.partitionOf(link.west, KEY));
        List<ImportResponse> responses = new ArrayList<>();

        StrongScript.core(empty).links().importRecords(link.firstImportOf(KEY).request(), responses::add);
        link.west.await("the import ends", () -> !responses.isEmpty());

        assertThat(records(link.west, KEY)).as(RECORDS).allMatch(record -> record.valueBytes() == 0);
        assertThat(responses).containsExactly(ImportResponse.getDefaultInstance());
    }

    @Test
    void aRecordFromFarInTheFutureIsNotImported() {
        LinkScript link = LinkScript.linked(1, 1, List.of());
        StrongScript.applied(LinkScript.putSynchronously(link.east, KEY, "present"));
        first(link.east).clock.offsetMillis(3_600_000);
        link.deliver();
        assertThat(Hlc.millis(put(link.east, KEY, "future")))
                .isGreaterThan(first(link.west).clock.wallMillis() + 3_000_000);
        ImportRequest.Builder request = link.firstImportOf(KEY).request().toBuilder();
        request.getRecordsBuilder(0)
                .setRecord(ByteString.copyFrom(
                        RecordCodec.encode(records(link.east, KEY).getFirst())));
        List<ImportResponse> responses = new ArrayList<>();

        StrongScript.core(first(link.west)).links().importRecords(request.build(), responses::add);
        link.west.await("the import ends", () -> !responses.isEmpty());

        assertThat(get(link.west, KEY)).as(VALUE).containsExactly("present");
        assertThat(responses.getFirst().getFailure()).contains("ahead of the receiver's clock");
    }

    @Test
    void thePromotedClusterAcceptsNothingFromTheOldPrimary() {
        LinkScript link = LinkScript.linked(1, 3, List.of());
        link.wan.drop(sent -> !sent.keys().isEmpty());
        put(link.east, KEY, "delayed");
        link.runForMillis(500);
        link.westLink.remove();
        link.west.awaitSettled();

        link.wan.heal();
        link.wan.redeliver(link.firstImportOf(KEY), _ -> {});
        link.deliver();

        assertThat(get(link.west, KEY)).as(VALUE).isEmpty();
        assertThat(link.eastLink.statuses().values())
                .singleElement()
                .matches(status -> status.getMessage().contains("was promoted"));
        StrongScript.refused(LinkScript.putSynchronously(link.east, KEY, "refused"), Reason.READ_ONLY);
        StrongScript.applied(link.west.putIfVersion(first(link.west), KEY, "promoted", 0));
    }

    @Test
    void replicasThatKnowOfThePromotionRefuseAnImportInFlight() {
        LinkScript link = LinkScript.linked(1, 3, List.of());
        link.wan.drop(sent -> !sent.keys().isEmpty());
        put(link.east, KEY, "delayed");
        link.runForMillis(500);
        SimMachine coordinator = first(link.west);
        List<SimMachine> others = link.west.othersThan(coordinator);
        others.forEach(other -> link.west.cluster.network.roundTrip(coordinator.name, other.name, 100 * MILLIS));
        List<ImportResponse> responses = new ArrayList<>();

        StrongScript.core(coordinator)
                .links()
                .importRecords(link.firstImportOf(KEY).request(), responses::add);
        link.westLink.remove();
        others.forEach(other ->
                StrongScript.core(other).keeper().offer(link.west.ring().table(), "the script", _ -> {}));
        link.west.await("the import ends", () -> !responses.isEmpty());

        assertThat(responses.getFirst().getFailedList()).as(RESPONSE).containsExactly(0);
    }

    // --- ownership and versions

    @Test
    void aKeyThatRaftOwnsArrivesAsALeaderlessRecord() {
        LinkScript link = LinkScript.linked(3, 3, List.of());
        StrongScript.applied(link.east.putIfVersion(first(link.east), KEY, "lock", 0));

        link.deliver();

        assertThat(get(link.west, KEY)).as(VALUE).containsExactly("lock");
        assertThat(records(link.west, KEY)).extracting(KeyRecord::ownership).containsOnly(KeyOwnership.LEADERLESS);
        Command synchronous =
                LinkScript.putCommand(link.east, KEY, "next", ConsistencyLevel.STRONG, ReplicationMode.SYNC);
        assertThat(link.east.outcome(first(link.east), synchronous))
                .as(LinkWritesTest.OUTCOME)
                .isInstanceOf(Outcome.Applied.class);
        assertThat(get(link.west, KEY)).containsExactly("next");
    }

    @Test
    void aReplicaRefusesToFenceAKeyThatItImports() {
        LinkScript link = LinkScript.linked(1, 1, SHARED);

        assertThat(probe(link.east, first(link.east), SHARED_KEY).tryFence(SHARED_KEY))
                .as(FENCED)
                .isFalse();
        assertThat(probe(link.west, first(link.west), KEY).tryFence(KEY))
                .as(FENCED)
                .isFalse();
        assertThat(probe(link.east, first(link.east), KEY).tryFence(KEY)).isTrue();
    }

    @Test
    void simultaneousWritesInBothClustersHaveDifferentVersions() {
        LinkScript link = LinkScript.linked(1, 1, SHARED);
        for (int i = 0; i < 20; i++) {
            AtomicReference<Outcome> inEast =
                    link.east.putAsync(first(link.east), SHARED_KEY, "east", ConsistencyLevel.QUORUM);
            AtomicReference<Outcome> inWest =
                    link.west.putAsync(first(link.west), SHARED_KEY, "west", ConsistencyLevel.QUORUM);
            link.runForMillis(333);
            assertThat(((Outcome.Applied) inWest.get()).version())
                    .as(VERSION)
                    .isNotEqualTo(((Outcome.Applied) inEast.get()).version());
        }

        assertThat(get(link.west, SHARED_KEY)).hasSize(1).isEqualTo(get(link.east, SHARED_KEY));
    }
}
