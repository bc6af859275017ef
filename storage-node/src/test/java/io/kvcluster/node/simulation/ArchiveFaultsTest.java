package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The archive of three members under faults of clocks, disks and links. {@link TxnFaultsTest} removes each rule. */
@Tag("tier2")
@Tag("backup")
class ArchiveFaultsTest {
    private final DisasterScript script = new DisasterScript(new SimRun(1, false), List.of());

    ArchiveFaultsTest() {
        script.write();
        script.awaitHealthy();
    }

    @Test
    void theStatusAndABackupAreTrueAfterTheClocksAreSetBack() {
        script.stepClocks(-12_000);
        script.awaitHealthy();
    }

    @Test
    void aLagIsReportedWhileTheClocksCatchUp() {
        script.link.disconnect();
        script.timeline.clocksSetBack(script.status.wallMillis(), 20_000);
        Stream.of(script.east, script.west)
                .flatMap(cluster -> cluster.cluster.machines.stream())
                .forEach(machine -> machine.clock.offsetMillis(machine.clock.offsetMillis() - 20_000));
        script.observe(8_000);

        assertThat(script.status.lagMillis().orElseThrow()).as(StatusCheck.LAG).isGreaterThan(8_000);
        assertThat(StatusCheck.reports(script.east)).allMatch(report -> report.getClockAheadMillis() > 10_000);
    }

    @Test
    void anotherReplicaArchivesForOneWithAFullDisk() {
        script.fillOneDisk(script.east.cluster.machines.getLast());
    }

    @Test
    void theLeaderArchivesForAReplicaThatCannotReachIt() {
        List<SimMachine> replicas = script.east.machines(script.east.ring().replicas(0));
        SimMachine first = replicas.getFirst();
        SimMachine leader = replicas.getLast();
        // The second replica misses entries, and loses the election. It sees the first, so it does not archive.
        replicas.get(1).takeOffline();
        script.link.runForMillis(3_000);
        first.takeOffline();
        replicas.get(1).bringOnline();
        script.link.runForMillis(3_000);
        assertThat(script.east.leader(0)).isSameAs(leader);
        script.east.cut(first, List.of(leader));
        first.bringOnline();
        script.breakLink(first, leader);
    }
}
