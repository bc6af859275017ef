package io.kvcluster.node.peer;

import static io.kvcluster.node.peer.PeerCluster.storeIdOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.peer.Heartbeat;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RoundTripTest {
    private static final long MILLIS = 1_000_000;

    private final PeerCluster cluster = new PeerCluster(5);

    @Test
    void heartbeatsMeasureAnIdlePeerAndFollowChangesInBothDirections() {
        cluster.start("a", "b").awaitLinked();

        setRoundTrip(400);
        assertRoundTrip("a", "b", 400);
        assertRoundTrip("b", "a", 400);
        setRoundTrip(50);
        assertRoundTrip("a", "b", 50);

        assertThat(cluster.get("a").tap.dataFrames()).isEmpty();
        assertThat(cluster.get("a").peerNetwork.roundTripNanos(storeIdOf("a"))).isZero();
    }

    @Test
    void onlyARecentRiseCountsAsQueueingDelay() {
        cluster.start("a", "b").awaitLinked();
        setRoundTrip(50);
        assertThat(queueingMillis()).isLessThan(10);

        cluster.network.roundTrip("a", "b", 400 * MILLIS);
        cluster.world.runForMillis(2_500);
        assertThat(queueingMillis()).isBetween(340L, 360L);

        setRoundTrip(400);
        assertThat(queueingMillis()).isLessThan(10);
    }

    @Test
    void slowResponsesDoNotCount() {
        cluster.start("a", "b").awaitLinked();
        cluster.get("b").responseDelayMillis = 700;

        for (int i = 0; i < 20; i++) {
            cluster.get("a").request("b", "key");
            cluster.world.runForMillis(500);
        }

        assertRoundTrip("a", "b", 0);
    }

    @Test
    void aPauseDoesNotCount() {
        cluster.config = PeerConfig.withSuspectAfter(Duration.ofSeconds(10));
        cluster.start("a", "b").awaitLinked();
        setRoundTrip(50);

        cluster.get("a").pause();
        cluster.world.runForMillis(8_250);
        cluster.get("a").resume();

        for (int i = 0; i < 30; i++) {
            cluster.world.runForMillis(50);
            assertRoundTrip("a", "b", 50);
            assertRoundTrip("b", "a", 50);
            assertThat(queueingMillis()).isLessThan(10);
        }
    }

    @Test
    void theClockOfAnEarlierProcessIsNotEchoed() {
        RoundTrip roundTrip = new RoundTrip();
        roundTrip.onHeartbeat(Heartbeat.newBuilder().setSentNanos(7).build(), 100);
        Heartbeat.Builder before = Heartbeat.newBuilder();
        Heartbeat.Builder after = Heartbeat.newBuilder();

        roundTrip.addTimes(before, 130);
        roundTrip.onNewLink();
        roundTrip.addTimes(after, 160);

        assertThat(before.getEchoNanos()).isEqualTo(7);
        assertThat(before.getEchoDelayNanos()).isEqualTo(30);
        assertThat(after.getEchoNanos()).isZero();
    }

    private void setRoundTrip(long millis) {
        cluster.network.roundTrip("a", "b", millis * MILLIS);
        cluster.world.runForMillis(6_000);
    }

    /** The simulated network adds up to 1 ms in each direction. */
    private void assertRoundTrip(String from, String to, long millis) {
        assertThat(cluster.get(from).peerNetwork.roundTripNanos(storeIdOf(to)))
                .isBetween(millis * MILLIS + 1, (millis + 3) * MILLIS);
    }

    private long queueingMillis() {
        return cluster.get("a").peerNetwork.queueingDelayNanos(storeIdOf("b")) / MILLIS;
    }
}
