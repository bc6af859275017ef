package io.kvcluster.node.simulation;

import static io.kvcluster.node.simulation.TwoPhaseScript.TOTAL;
import static io.kvcluster.node.simulation.TxnRulesTest.OUTCOME;
import static io.kvcluster.node.simulation.TxnRulesTest.committed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.backup.BackupEvents;
import io.kvcluster.node.backup.PointSearch;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.ReplicationMode;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.seams.MemoryArchive;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.ring.ProtocolLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts for the rules that keep transactions whole in archives and linked clusters. {@link TxnFaultsTest} removes each rule. */
class TxnCopyRulesTest {
    private static final long RPO = BackupScript.RPO.toMillis();

    private final MemoryArchive archive = new MemoryArchive();

    private NodeSetup archiving() {
        return NodeSetup.DEFAULT.with(
                BackupScript.target(archive, Duration.ofSeconds(30), Duration.ofDays(1), new BackupEvents() {}));
    }

    private TwoPhaseScript archived() {
        TwoPhaseScript two = new TwoPhaseScript(new MoveScript(3, 3, 2, 2, archiving()));
        two.runForMillis(3_000);
        return two;
    }

    private static long millis(MoveScript script) {
        return LinkScript.first(script).clock.wallMillis();
    }

    /** Returns the participant's balance in each state that can be restored since the given time. */
    private Set<Long> assertRestoresAreWhole(TwoPhaseScript two, long sinceMillis) {
        long until = millis(two.script);
        two.runForMillis(3_000);
        Set<Long> balances = new TreeSet<>();
        try {
            for (long millis = sinceMillis; millis <= until; millis += 100) {
                var points = new PointSearch(archive, SimOperator.CLUSTER_ID)
                        .restorableUntil(millis, millis - RPO, RPO)
                        .values();
                if (points.size() == SimCluster.PARTITIONS) {
                    Map<Key, Long> restored = Transfers.restored(
                            archive, SimOperator.CLUSTER_ID, points, List.of(two.home.key(), two.participant.key()));
                    assertThat(Transfers.total(restored)).as(TOTAL).isEqualTo(20);
                    balances.add(restored.get(two.participant.key()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return balances;
    }

    private static void transferFor(TwoPhaseScript two, long durationMillis) {
        for (long end = millis(two.script) + durationMillis; millis(two.script) < end; ) {
            two.await(two.submit(two.transfer(), 500));
        }
    }

    @Test
    @Tag("tier2")
    @Tag("transaction")
    @Tag("backup")
    void everyRestoreDuringTransfersIsWhole() {
        TwoPhaseScript two = archived();
        long since = millis(two.script);
        transferFor(two, 3_000);

        assertThat(assertRestoresAreWhole(two, since)).hasSizeGreaterThan(20);
    }

    @Test
    void noTimeIsClosedWhileALockIsOlder() {
        TwoPhaseScript two = archived();
        long since = millis(two.script);
        var outcome = two.commitWithoutFinish(two.transfer());
        two.runForMillis(700);
        two.gate.release();
        committed(two.await(outcome));
        two.runForMillis(500);

        assertThat(assertRestoresAreWhole(two, since)).containsExactly(10L, 11L);
    }

    @Test
    @Tag("tier2")
    @Tag("transaction")
    @Tag("backup")
    void entriesThatAnArchiverMissedLeaveAGap() {
        TwoPhaseScript two = archived();
        long since = millis(two.script);
        // Whichever replica archives the partition, it continues with a state transfer.
        for (int i = 0; i < 3; i++) {
            SimMachine lagging = two.script.cluster.machines.get(i);
            two.gate.hold(
                    sent -> sent.to().equals(lagging.name) && sent.isRaft(two.participant.partition(), _ -> true));
            transferFor(two, 3_000);
            two.gate.hold(_ -> false);
            transferFor(two, 1_200);
        }

        assertThat(assertRestoresAreWhole(two, since)).hasSizeGreaterThan(5);
    }

    @Test
    @Tag("tier2")
    @Tag("transaction")
    @Tag("backup")
    void aClosedTimeGetsNoWriteAfterAllClocksAreSetBack() {
        // Only one machine leads, so the others issue no timestamps of their own.
        // At the newest level, each barrier would move their clocks too.
        StrongScript strong = ScopedValue.where(SimOperator.LEVEL, ProtocolLevel.OLDEST)
                .call(() -> StrongScript.singleLeader(3, 2, archiving()));
        strong.runForMillis(20_000);
        long closed = millis(strong.script) - 300;
        List<SimMachine> followers = strong.followers();
        strong.leader().takeOffline();
        followers.forEach(machine -> {
            machine.clock.offsetMillis(machine.clock.offsetMillis() - 15_000);
            machine.losePower();
        });

        Outcome outcome = strong.script.outcome(strong.leader(), TxnRulesTest.increment(strong.leader(), strong.key));

        assertThat(Hlc.millis(committed(outcome).version())).as(OUTCOME).isGreaterThan(closed);
    }

    @Test
    void aStalledPartitionIsRestoredOnlyOnRequest() throws IOException {
        TwoPhaseScript two = archived();
        two.commitWithoutFinish(two.transfer());
        two.runForMillis(5_000);
        long millis = millis(two.script);
        two.runForMillis(5_000);
        long now = millis(two.script);

        assertThatThrownBy(() -> new PointSearch(archive, SimOperator.CLUSTER_ID).at(millis, now))
                .hasMessageContaining("allowPartialTransactions");
        assertThat(StatusCheck.isRecoverable(two.script)).isFalse();
        assertThat(StatusCheck.reports(two.script).flatMap(report -> report.getGapsList().stream()))
                .singleElement()
                .matches(gap -> gap.getAfterMillis() < millis && gap.getBeforeMillis() > now);
        assertThat(new PointSearch(archive, SimOperator.CLUSTER_ID)
                        .allowingPartialTransactions()
                        .at(millis, now))
                .hasSize(SimCluster.PARTITIONS);
        assertThat(two.recover()).isOne();
        assertThat(StatusCheck.isRecoverable(two.script)).isTrue();
    }

    @Test
    void aClusterThatNeverUsesRaftStartsNoGroupForMarkers() {
        MoveScript script = new MoveScript(3, 3, 2, 2, archiving());
        LinkScript.put(script, LinkScript.KEY, "value");
        script.cluster.world.runForMillis(5_000);

        assertThat(script.cluster.machines)
                .noneMatch(machine -> IntStream.range(0, SimCluster.PARTITIONS).anyMatch(machine::leads));
        assertThat(StatusCheck.isRecoverable(script)).isTrue();
    }

    // --- links

    @Test
    void aPrimaryIsNotDrainedWhileATransactionIsUnfinished() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        TwoPhaseScript two = new TwoPhaseScript(link.east);
        two.gate.hold(TwoPhaseScript.FINISH);
        assertThat(two.await(two.submit(two.transfer(), 300))).isInstanceOf(Outcome.Unknown.class);

        link.eastLink.setReadOnly(true);
        link.runForMillis(8_000);
        assertThat(link.eastLink.reports().isDrained()).as(OUTCOME).isFalse();

        two.gate.hold(_ -> false);
        link.east.await("the primary is drained", () -> link.eastLink.reports().isDrained());
        assertThat(LinkScript.get(link.west, two.home.key())).containsExactly("9");
        assertThat(LinkScript.get(link.west, two.participant.key())).containsExactly("11");
        assertThat(new Replicas(link.west.cluster).internalRecords()).isEmpty();
    }

    @Test
    void aSynchronousReplayWaitsForTheLinkedCluster() {
        LinkScript link = LinkScript.linked(3, 1, List.of());
        TwoPhaseScript two = new TwoPhaseScript(link.east);
        SimMachine leader = two.home.leader();
        Transaction transfer = TwoPhaseScript.keyed(two.transfer());
        Supplier<Outcome> send = () -> {
            Command command = TwoPhaseScript.command(leader, transfer, 500);
            return link.east.outcome(
                    leader, command.withRequest(command.request().withReplication(ReplicationMode.SYNC)));
        };

        link.wan.setLatencyMillis(400);
        assertThat(send.get()).isInstanceOf(Outcome.Unknown.class);
        assertThat(send.get()).as(OUTCOME).isNotInstanceOf(Outcome.Committed.class);
        link.wan.setLatencyMillis(1);
        link.awaitConnected();

        assertThat(committed(send.get()).replayed()).isTrue();
        assertThat(LinkScript.get(link.west, two.participant.key())).containsExactly("11");
    }
}
