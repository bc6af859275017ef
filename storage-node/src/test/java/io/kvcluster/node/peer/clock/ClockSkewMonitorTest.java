package io.kvcluster.node.peer.clock;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.kvcluster.node.CapturedLog;
import io.kvcluster.node.peer.PeerCluster;
import org.junit.jupiter.api.Test;

/** Tests clock skew detection in simulated clusters with incorrect clocks. */
class ClockSkewMonitorTest {
    private PeerCluster cluster;

    private PeerCluster startThreeNodes() {
        cluster = new PeerCluster(11).start("a", "b", "c").awaitLinked();
        cluster.world.runForMillis(2_000);
        return cluster;
    }

    private ClockReport clock(String node) {
        return cluster.get(node).peerNetwork.clockReport();
    }

    @Test
    void synchronizedClocksReportNoSkew() {
        startThreeNodes();
        assertThat(clock("a").skewed()).isFalse();
        assertThat(Math.abs(clock("a").offsetMillis())).isLessThan(100);
        assertThat(clock("a").message()).isEmpty();
        assertThat(cluster.get("a").peerNetwork.clockSkewReason()).isNull();
    }

    @Test
    void aSmallOffsetIsReportedWithoutMarkingAnyNodeSkewed() {
        startThreeNodes().get("a").clock.offsetMillis(1_200);
        cluster.world.runForMillis(3_000);
        assertThat(clock("a").offsetMillis()).isBetween(-1_300L, -1_100L);
        assertThat(clock("b").offsetMillis()).isBetween(1_100L, 1_300L);
        assertThat(clock("b").message()).contains("differs by");
        for (String node : new String[] {"a", "b", "c"}) {
            assertThat(clock(node).skewed()).as(node).isFalse();
        }
    }

    @Test
    void aDriftIsLoggedOnceByEachEnd() {
        startThreeNodes();

        try (CapturedLog log = new CapturedLog(ClockSkewMonitor.class.getName(), Level.WARN)) {
            cluster.get("a").clock.offsetMillis(1_200);
            cluster.world.runForMillis(30_000);

            assertThat(log.messages())
                    .map(message -> message.replaceAll(" offsetMillis.*", ""))
                    .containsExactlyInAnyOrder(
                            "event=clock-drift peer=a",
                            "event=clock-drift peer=a",
                            "event=clock-drift peer=b",
                            "event=clock-drift peer=c");
        }
    }

    @Test
    void heartbeatsThatArriveLateForAWhileAreNotLoggedAsDrift() {
        startThreeNodes();

        try (CapturedLog log = new CapturedLog(ClockSkewMonitor.class.getName(), Level.WARN)) {
            cluster.network.slow("a", "b", 900_000_000);
            cluster.world.runUntil(
                    "a appears to be behind", 5_000, () -> clock("b").offsetMillis() < -800);
            cluster.world.runForMillis(3_000);
            cluster.network.slow("a", "b", 0);
            cluster.world.runForMillis(30_000);

            assertThat(log.messages()).isEmpty();
        }
    }

    @Test
    void onlyTheNodeAheadOfTheMajorityIsSkewed() {
        startThreeNodes().get("a").clock.offsetMillis(5_000);
        cluster.world.runForMillis(1_000);
        assertThat(clock("a").skewed()).isTrue();
        assertThat(cluster.get("a").peerNetwork.clockSkewReason()).contains("2 of the 2 other members");
        assertThat(clock("b").skewed()).isFalse();
        assertThat(clock("c").skewed()).isFalse();
    }

    @Test
    void aNodeBehindTheMajorityIsSkewedAlthoughItRefusesTheirFrames() {
        startThreeNodes().get("a").clock.offsetMillis(-5_000);
        cluster.world.runForMillis(1_500);
        assertThat(clock("a").skewed()).isTrue();
        assertThat(clock("b").skewed()).isFalse();
        assertThat(clock("c").skewed()).isFalse();
    }

    @Test
    void skewClearsWhenTheClockIsCorrected() {
        startThreeNodes().get("a").clock.offsetMillis(5_000);
        cluster.world.runForMillis(1_000);
        assertThat(clock("a").skewed()).isTrue();
        cluster.get("a").clock.offsetMillis(0);
        cluster.world.runForMillis(1_000);
        assertThat(clock("a").skewed()).isFalse();
    }

    private long aheadMillis(String node) {
        return cluster.get(node).correctedClock.getAsLong()
                - cluster.get("b").clock.wallMillis();
    }

    @Test
    void theCorrectedClockStaysNearTheMedianDespiteLocalJumps() {
        startThreeNodes().get("a").clock.offsetMillis(3_600_000);
        assertThat(aheadMillis("a")).as("before the next skew check").isBetween(-100L, 100L);
        cluster.world.runForMillis(1_000);
        assertThat(aheadMillis("a")).isBetween(400L, 600L);
        cluster.get("a").clock.offsetMillis(-3_600_000);
        cluster.world.runForMillis(1_000);
        assertThat(aheadMillis("a")).isBetween(-600L, -400L);
        assertThat(aheadMillis("c")).isBetween(-100L, 100L);
        cluster.get("a").clock.offsetMillis(0);
        cluster.world.runForMillis(1_000);
        assertThat(aheadMillis("a")).isBetween(-100L, 100L);
    }

    @Test
    void whenAllThreeClocksDifferOnlyTheMedianIsNotSkewed() {
        startThreeNodes().get("a").clock.offsetMillis(60_000);
        cluster.get("c").clock.offsetMillis(-60_000);
        cluster.world.runForMillis(1_500);
        assertThat(clock("a").skewed()).isTrue();
        assertThat(clock("b").skewed()).isFalse();
        assertThat(clock("c").skewed()).isTrue();
        cluster.kill("b");
        cluster.world.runForMillis(8_000);
        long apart = cluster.get("a").correctedClock.getAsLong()
                - cluster.get("c").correctedClock.getAsLong();
        assertThat(apart).as("both keep the time of the killed node").isBetween(800L, 1_200L);
    }

    @Test
    void withTwoNodesNeitherIsMarkedSkewed() {
        cluster = new PeerCluster(12).start("a", "b").awaitLinked();
        cluster.get("a").clock.offsetMillis(5_000);
        cluster.world.runForMillis(2_000);
        assertThat(clock("a").skewed()).isFalse();
        assertThat(clock("b").skewed()).isFalse();
        assertThat(Math.abs(clock("a").offsetMillis())).isGreaterThan(4_000);
    }
}
