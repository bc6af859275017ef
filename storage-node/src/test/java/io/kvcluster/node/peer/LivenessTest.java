package io.kvcluster.node.peer;

import static io.kvcluster.node.peer.PeerCluster.storeIdOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.peer.PeerCluster.Node;
import io.kvcluster.node.peer.PeerCluster.OutcomeRecorder;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.VersionQuestion;
import io.kvcluster.proto.peer.WriteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class LivenessTest {
    private final PeerCluster cluster = new PeerCluster(5);

    @Test
    void aStoreIsUpForItself() {
        cluster.start("a");
        assertThat(cluster.get("a").peerNetwork.isUp(storeIdOf("a"))).isTrue();
        assertThat(cluster.get("a").peerNetwork.isUp(storeIdOf("nobody"))).isFalse();
    }

    @Test
    void aPeerIsUpWithItsHelloAndDownWhenSilentForSuspectAfter() {
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        assertThat(a.peerNetwork.isUp(storeIdOf("b"))).isTrue();
        long upSince = a.report("b").sinceMillis();
        cluster.world.runForMillis(10_000);
        assertThat(a.report("b").sinceMillis())
                .as("since does not move while UP")
                .isEqualTo(upSince);

        cluster.network.partition("a", "b");
        cluster.world.runForMillis(1_450);
        assertThat(a.peerNetwork.isUp(storeIdOf("b"))).isTrue();
        cluster.world.runForMillis(700);
        assertThat(a.peerNetwork.isUp(storeIdOf("b"))).isFalse();
        long down = a.report("b").sinceMillis();
        assertThat(down).isGreaterThan(upSince).isLessThanOrEqualTo(a.clock.wallMillis());
        cluster.world.runForMillis(20_000);
        assertThat(a.report("b").sinceMillis())
                .as("since does not move while DOWN")
                .isEqualTo(down);
        assertThat(a.report("b").lastReceivedMillis()).isBetween(down - 2_200, down - 1_990);
    }

    @Test
    void aPeerThatNeverConnectedIsDownSinceItBecameATarget() {
        cluster.start("a");
        Node a = cluster.get("a");
        cluster.world.runForMillis(1_000);
        a.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("b"), "b", List.of("nowhere"), 1)));
        cluster.world.runForMillis(1_000);
        PeerReport report = a.report("b");
        assertThat(report.up()).isFalse();
        assertThat(report.lastReceivedMillis()).isZero();
        assertThat(report.sinceMillis()).isEqualTo(SimClock.START_MILLIS + 1_000);
        assertThat(report.address()).isEmpty();
    }

    /**
     * A machine loses power and restarts immediately. Its new incarnation replaces the foreground link, but the peer
     * still holds the old bulk link. The peer sends nothing on that link, so it never detects that the link is dead.
     */
    @Test
    void theBulkLinkOfAPreviousIncarnationIsReplaced() {
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        cluster.world.runUntil("a has a bulk link", 1_000, () -> {
            OutcomeRecorder opening = bulkRequest(a, "b", "opens");
            cluster.world.runForMillis(50);
            return opening.outcomes.equals(List.of("opens"));
        });
        cluster.losePower("b");
        Node again = cluster.startNode("b", "b", 2);
        cluster.linkAll();
        cluster.awaitLinked();
        cluster.world.runForMillis(100);
        bulkRequest(again, "a", "first"); // opens the new bulk link
        cluster.world.runUntil("b reaches a in bulk", 10_000, () -> {
            OutcomeRecorder asked = bulkRequest(again, "a", "again");
            cluster.world.runForMillis(100);
            return asked.outcomes.equals(List.of("again"));
        });
    }

    private OutcomeRecorder bulkRequest(Node from, String to, String key) {
        OutcomeRecorder asked = new OutcomeRecorder(from.coreLoops.getFirst());
        from.coreLoops
                .getFirst()
                .post(() -> from.peerNetwork.sendBulkRequest(
                        storeIdOf(to),
                        PeerCluster.read(key),
                        from.coreLoops.getFirst(),
                        cluster.world.nanos() + 1_000_000_000L,
                        asked));
        return asked;
    }

    @Test
    void aHalfOpenLinkIsClosedAndReplacedAfterThePartition() {
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        cluster.network.partition("a", "b");
        cluster.world.runForMillis(4_700);
        assertThat(a.report("b").linkError()).contains("silent for 4");
        cluster.network.heal("a", "b");
        cluster.world.runUntil("UP again", 5_000, () -> a.peerNetwork.isUp(storeIdOf("b")));
        cluster.awaitLinked();
        OutcomeRecorder asked = a.request("b", "again");
        cluster.world.runForMillis(50);
        assertThat(asked.outcomes).containsExactly("again");
        assertThat(cluster.network.openLinkEnds()).isEqualTo(2);
    }

    @Test
    void aKilledPeerIsDownWithinSuspectAfterPlusOneCheckAndUpWithinTwoSecondsOfRestart() {
        cluster.start("a", "b", "c").awaitLinked();
        cluster.world.runForMillis(3_000);
        cluster.kill("b");
        cluster.world.runUntil(
                "DOWN", 2_200, () -> !cluster.get("a").peerNetwork.isUp(storeIdOf("b")));
        cluster.world.runForMillis(30_000);
        Node b = cluster.startNode("b", "b", 2);
        b.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("a"), "a", List.of("a"), 1)));
        cluster.world.runUntil("UP", 2_000, () -> cluster.get("a").peerNetwork.isUp(storeIdOf("b")));
        cluster.world.runUntil(
                "UP at c, who dials", 2_100, () -> cluster.get("c").peerNetwork.isUp(storeIdOf("b")));
    }

    @Test
    void anIdleLinkCarriesOnlyHeartbeatsThatReportReadiness() {
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        a.tap.sent.clear();
        cluster.world.runForMillis(10_000);
        assertThat(a.tap.sent).hasSizeBetween(19, 21);
        assertThat(a.report("b").ready()).isTrue();
    }

    /** A restarted store reports 0 until it has recomputed its drained epoch, but the drained data is still gone. */
    @Test
    void aPeersDrainedEpochNeverDecreases() {
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        assertThat(a.peerNetwork.drainedEpoch(storeIdOf("b"))).isZero();
        cluster.get("b").drainedEpoch = 7;
        cluster.world.runForMillis(1_000);
        assertThat(a.peerNetwork.drainedEpoch(storeIdOf("b"))).isEqualTo(7);
        cluster.get("b").drainedEpoch = 0;
        cluster.world.runForMillis(1_000);
        assertThat(a.peerNetwork.drainedEpoch(storeIdOf("b"))).isEqualTo(7);
        assertThat(a.peerNetwork.drainedEpoch("a stranger")).isZero();
    }

    @Test
    void allRequestsInAFrameFromTheFutureFailWithClockSkew() {
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        Node b = cluster.get("b");
        OutcomeRecorder fine = a.request("b", "fine");
        cluster.world.runForMillis(50);
        a.clock.offsetMillis(5_000);
        b.requests.clear();
        OutcomeRecorder read = a.request("b", "k");
        OutcomeRecorder other =
                a.request("b", PeerMessage.newBuilder().setWriteRequest(WriteRequest.newBuilder()), 0, 1_000);
        OutcomeRecorder version =
                a.request("b", PeerMessage.newBuilder().setVersionQuestion(VersionQuestion.newBuilder()), 0, 1_000);
        cluster.world.runForMillis(50);
        assertThat(fine.outcomes).containsExactly("fine");
        assertThat(read.outcomes).containsExactly("CLOCK_SKEW");
        assertThat(other.outcomes).containsExactly("CLOCK_SKEW");
        assertThat(version.outcomes).containsExactly("CLOCK_SKEW");
        assertThat(b.requests).isEmpty();
        assertThat(b.peerNetwork.counters().framesSkewed.sum()).isPositive();
        cluster.world.runForMillis(2_500);
        assertThat(b.peerNetwork.isUp(storeIdOf("a")))
                .as("rejected frames do not count for liveness")
                .isFalse();
        a.clock.offsetMillis(0);
        cluster.world.runUntil("UP again", 1_000, () -> b.peerNetwork.isUp(storeIdOf("a")));
    }

    @Test
    void aForwardedOperationInASkewedFrameFailsAsNotApplied() {
        PeerMessage forward = PeerMessage.newBuilder()
                .setId(5)
                .setForwardRequest(io.kvcluster.proto.peer.ForwardRequest.newBuilder())
                .build();
        assertThat(PeerRejections.of(forward, PeerStatus.PEER_CLOCK_SKEW, null)).satisfies(answer -> {
            assertThat(answer.getId()).isEqualTo(5);
            assertThat(answer.getForwardAnswer().getFailure().getReason())
                    .isEqualTo(io.kvcluster.proto.kv.Reason.CLOCK_SKEW);
            assertThat(answer.getForwardAnswer().getFailure().getNotApplied()).isTrue();
        });
    }
}
