package io.kvcluster.node.peer;

import static io.kvcluster.node.peer.PeerCluster.storeIdOf;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.kvcluster.node.CapturedLog;
import io.kvcluster.node.peer.PeerCluster.Node;
import io.kvcluster.node.peer.PeerCluster.OutcomeRecorder;
import io.kvcluster.node.seams.SimTransport;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.Lane;
import io.kvcluster.proto.peer.PeerFrame;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandshakeTest {
    private final PeerCluster cluster = new PeerCluster(11);

    @Test
    void aStoreOfAnotherClusterIsRefusedByBothSides() {
        cluster.startNode("a", "a", 1);
        cluster.startNode("b", "b", 1).clusterId = "cluster-2";
        assertThat(refusal("a", "b")).contains("belongs to cluster id", "cluster-1", "cluster-2");
    }

    @Test
    void aStoreWithoutARingIsAcceptedUntilItJoinsAnotherCluster() {
        cluster.startNode("a", "a", 1);
        Node b = cluster.startNode("b", "b", 1);
        b.clusterId = "";
        cluster.linkAll();
        cluster.awaitLinked();
        b.clusterId = "cluster-2";
        cluster.linkAll();
        cluster.world.runForMillis(100);
        assertThat(cluster.get("a").report("b").linkError()).contains("cluster-2");
        cluster.world.runUntil("no link is left but for a moment", 1_000, () -> cluster.network.openLinkEnds() == 0);
    }

    @Test
    void aStoreWithoutRingThatGetsTheSameClusterKeepsItsLink() {
        cluster.startNode("a", "a", 1);
        Node b = cluster.startNode("b", "b", 1);
        b.clusterId = "";
        cluster.linkAll();
        cluster.awaitLinked();
        long closed = b.peerNetwork.counters().linksClosed.sum();
        b.clusterId = "cluster-1";
        cluster.linkAll();
        cluster.world.runForMillis(3_000);
        assertThat(b.peerNetwork.counters().linksClosed.sum()).isEqualTo(closed);
        assertThat(cluster.get("a").isLinkedWith(b)).isTrue();
    }

    @Test
    void aDecreasedIncarnationIsRefused() {
        cluster.startNode("a", "a", 1);
        cluster.startNode("b", "b", 3);
        cluster.linkAll();
        cluster.awaitLinked();
        cluster.kill("b");
        cluster.startNode("b", "b", 2);
        assertThat(refusal("a", "b")).contains("incarnation", "decreased from 3 to 2", "must become a new store");
    }

    @Test
    void anIncarnationBelowTheRingsIsRefusedOnFirstContact() {
        Node a = cluster.startNode("a", "a", 1);
        cluster.startNode("b", "b", 2);
        a.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("b"), "b", List.of("b"), 5)));
        cluster.world.runForMillis(200);
        assertThat(a.report("b").linkError()).contains("decreased from 5 to 2");
    }

    @Test
    void aDecreasedDurableLsnIsRefusedEvenWithAHigherIncarnation() {
        cluster.startNode("a", "a", 1);
        cluster.startNode("b", "b", 1).durableLsn = 5_000;
        cluster.linkAll();
        cluster.awaitLinked();
        cluster.kill("b");
        cluster.startNode("b", "b", 2).durableLsn = 4_999;
        assertThat(refusal("a", "b")).contains("durable LSN", "decreased from 5000 to 4999");
    }

    @Test
    void aDecreasedDurableLsnClosesAnOpenLink() {
        cluster.start("a", "b").awaitLinked();
        cluster.world.runForMillis(2 * cluster.config.helloTimeout().toMillis() + 1_000);
        cluster.get("b").durableLsn = 1;
        cluster.world.runForMillis(600);
        assertThat(cluster.get("a").isLinkedWith(cluster.get("b"))).isFalse();
        assertThat(cluster.get("a").report("b").linkError()).contains("decreased from");
    }

    /**
     * Happens during a join: a repeated Hello overtakes a queued heartbeat, so the peer receives the higher durable LSN
     * first.
     */
    @Test
    void aHeartbeatQueuedBeforeAHelloIsNotARegression() {
        cluster.startNode("a", "a", 1).advanceLsnOnRead = true;
        Node b = cluster.startNode("b", "b", 1);
        b.clusterId = "";
        cluster.linkAll();
        cluster.awaitLinked();
        long closed = b.peerNetwork.counters().linksClosed.sum();
        for (int i = 0; i < 20; i++) {
            cluster.linkAll();
            cluster.world.runForMillis(100);
        }

        assertThat(b.peerNetwork.counters().hellosRejected.sum()).isZero();
        assertThat(b.peerNetwork.counters().linksClosed.sum()).isEqualTo(closed);
        assertThat(b.isLinkedWith(cluster.get("a"))).isTrue();
    }

    @Test
    void anOpenLinkIsCheckedAgainstProgressFromOneHelloTimeoutAgo() {
        StoreProgress progress = new StoreProgress(10, 0);
        progress.update(1, 100, 1);
        assertThat(progress.minimum(false, 2)).isEqualTo(new Handshake.Progress(1, 100));
        assertThat(progress.minimum(true, 2)).isEqualTo(new Handshake.Progress(1, 0));
        progress.update(1, 200, 15);
        assertThat(progress.minimum(true, 24)).isEqualTo(new Handshake.Progress(1, 0));
        assertThat(progress.minimum(true, 25)).isEqualTo(new Handshake.Progress(1, 100));
        assertThat(progress.minimum(true, 35)).isEqualTo(new Handshake.Progress(1, 200));
        assertThat(progress.minimum(false, 35)).isEqualTo(new Handshake.Progress(1, 200));
    }

    @Test
    void anUnexpectedStoreAtTheDialledAddressIsRefused() {
        Node a = cluster.startNode("a", "a", 1);
        cluster.startNode("c", "b", 1);
        a.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("b"), "b", List.of("b"), 1)));
        cluster.world.runForMillis(200);
        assertThat(a.report("b").linkError()).contains("at this address, but reached store " + storeIdOf("c"));
    }

    /** While the ring still lists the replaced store, peers dial it at the address that its successor now uses. */
    @Test
    void aReplacementStoreKeepsItsLinkWhileItsPredecessorIsDialled() {
        Node a = cluster.startNode("a", "a", 1);
        Node successor = cluster.startNode("c", "b", 1);
        a.peerNetwork.setTargets(List.of(
                new PeerTarget(storeIdOf("c"), "c", List.of("b"), 1),
                new PeerTarget(storeIdOf("b"), "b", List.of("b"), 1)));
        cluster.world.runUntil("they are linked", 1_000, () -> a.isLinkedWith(successor));
        List<OutcomeRecorder> asked = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            asked.add(a.request("c", "k" + i));
            cluster.world.runForMillis(1);
        }
        cluster.world.runForMillis(1_000);

        assertThat(a.report("b").linkError()).contains("at this address, but reached store " + storeIdOf("c"));
        assertThat(asked).allSatisfy(one -> assertThat(one.outcomes).hasSize(1));
        assertThat(asked.stream().flatMap(one -> one.outcomes.stream())).doesNotContain("LOST", "NOT_SENT", "TIMEOUT");
        assertThat(a.peerNetwork.counters().linksClosed.sum()).isZero();
    }

    @Test
    void aStoreThatDialsItselfIsRefused() {
        Node a = cluster.startNode("a", "a", 1);
        a.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("b"), "b", List.of("a"), 1)));
        cluster.world.runForMillis(200);
        assertThat(a.report("b").linkError()).contains("dialled itself");
    }

    @Test
    void aStoreThatKeepsDiallingTheStoreThatItReplacedWarnsOnce() {
        Node a = cluster.startNode("a", "a", 1);
        try (CapturedLog log = new CapturedLog(PeerLinks.class.getName(), Level.WARN)) {
            a.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("b"), "b", List.of("a"), 1)));
            cluster.world.runForMillis(10_000);
            assertThat(log.messages()).singleElement().asString().contains("dialled itself");
        }
    }

    @Test
    void protocolsWithoutCommonVersionAreRefused() {
        assertThat(handshakeResult(hello().setProtocolMin(19).setProtocolMax(20)))
                .contains("x needs peer protocol 19", "at most 18");
        assertThat(handshakeResult(hello().setProtocolMax(16)))
                .contains("x supports peer protocol 16", "to 1.0.0 first", "spec.stopped");
        assertThat(handshakeResult(hello().setProtocolMax(19))).isEqualTo("welcome");
    }

    @Test
    void malformedHellosAreRefusedWithAReason() {
        assertThat(handshakeResult(hello().setStoreId(""))).contains("storeId \"\" is not 16 lower-case hex digits");
        assertThat(handshakeResult(hello().setStoreId("ABCDEF0123456789"))).contains("not 16 lower-case hex");
        assertThat(handshakeResult(hello().setLane(Lane.LANE_UNSPECIFIED))).contains("does not specify a valid lane");
        assertThat(handshakeResult(PeerFrame.newBuilder().build())).contains("first frame has no Hello");
    }

    @Test
    void aLinkWithoutAHelloIsClosedAfterTheTimeout() {
        cluster.start("a");
        RawPeer silent = new RawPeer(cluster.network.join("x"), null);
        cluster.world.runForMillis(2_900);
        assertThat(silent.closeReasons).isEmpty();
        cluster.world.runForMillis(300);
        assertThat(silent.closeReasons).singleElement().asString().contains("no Hello received within 3000 ms");
    }

    @Test
    void onlyATimeoutLeavesANodeWithoutLinksInDoubtAboutItsPeers() {
        Node a = cluster.startNode("a", "a", 1);
        cluster.startNode("b", "b", 1);
        cluster.linkAll();
        cluster.awaitLinked();
        cluster.kill("b");
        cluster.world.runForMillis(5_000);
        assertThat(a.peerNetwork.isUnlinkedAfterTimeout()).isFalse();

        Node b = cluster.startNode("b", "b", 2);
        b.pause();
        cluster.world.runUntil("a handshake times out", 10_000, a.peerNetwork::isUnlinkedAfterTimeout);

        b.resume();
        cluster.linkAll();
        cluster.awaitLinked();
        assertThat(a.peerNetwork.isUnlinkedAfterTimeout()).isFalse();
    }

    @Test
    void aNodeAwaitsASlowHandshakeAlthoughAnotherPeerHasReported() {
        Node a = startWithPausedPeer();
        assertThat(a.peerNetwork.awaitsFirstHeartbeat()).isTrue();

        cluster.get("c").resume();
        cluster.world.runUntil("the wait ends", 1_000, () -> !a.peerNetwork.awaitsFirstHeartbeat());
        assertThat(a.report("c").ready()).isTrue();
    }

    @Test
    void aNodeAwaitsASilentPeerOnlyUntilTheFirstHandshakeTimesOut() {
        Node a = startWithPausedPeer();

        cluster.world.runUntil("the wait ends", 3_000, () -> !a.peerNetwork.awaitsFirstHeartbeat());
        assertThat(a.report("c").linkError()).contains("no Hello received");
        for (int poll = 0; poll < 100; poll++) {
            cluster.world.runForMillis(100);
            assertThat(a.peerNetwork.awaitsFirstHeartbeat()).isFalse();
        }
    }

    /** Returns node "a" once "b" has reported to it, while "c" is paused. */
    private Node startWithPausedPeer() {
        Node a = cluster.startNode("a", "a", 1);
        cluster.startNode("b", "b", 1);
        cluster.startNode("c", "c", 1).pause();
        cluster.linkAll();
        cluster.world.runUntil("b has reported", 1_000, () -> a.peerNetwork.isReady(storeIdOf("b")));
        return a;
    }

    @Test
    void linksFromNonMembersAreBounded() {
        cluster.start("a");
        List<RawPeer> strangers = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            Hello hello = hello().setStoreId("%016x".formatted(0x1000 + i)).build();
            strangers.add(new RawPeer(cluster.network.join("x" + i), frame(hello)));
        }
        cluster.world.runForMillis(100);
        assertThat(strangers.stream().filter(one -> one.accepted)).hasSize(PeerLinks.MAX_NON_MEMBERS);
        assertThat(cluster.get("a").peerNetwork.reports()).hasSize(PeerLinks.MAX_NON_MEMBERS);
        strangers.forEach(one -> one.link.close("bye"));
        cluster.world.runForMillis(100);
        assertThat(cluster.get("a").peerNetwork.reports()).isEmpty();
    }

    @Test
    void pendingHandshakesAreBounded() {
        cluster.start("a");
        List<RawPeer> strangers = new ArrayList<>();
        for (int i = 0; i < PendingLinks.MAX_HANDSHAKES + 10; i++) {
            strangers.add(new RawPeer(cluster.network.join("x" + i), null));
        }
        cluster.world.runForMillis(100);
        assertThat(strangers.stream().filter(one -> !one.closeReasons.isEmpty()))
                .hasSize(10);
    }

    @Test
    void simultaneousDialsSettleOnOneLink() {
        for (int seed = 0; seed < 200; seed++) {
            PeerCluster twins = new PeerCluster(seed).start("a", "b").awaitLinked();
            twins.world.runForMillis(5_000);
            assertThat(twins.network.openLinkEnds())
                    .as("seed %d: one link", seed)
                    .isEqualTo(2);
            assertThat(twins.get("a").tap.dialled)
                    .as("seed %d: both sides keep the same link without redialling", seed)
                    .containsExactly("b");
            assertThat(twins.get("b").tap.dialled).containsExactly("a");
            OutcomeRecorder there = twins.get("a").request("b", "there");
            OutcomeRecorder back = twins.get("b").request("a", "back");
            twins.world.runForMillis(50);
            assertThat(there.outcomes).containsExactly("there");
            assertThat(back.outcomes).containsExactly("back");
        }
    }

    @Test
    void aHelloFromTheFutureIsRefusedAsClockSkew() {
        Node a = cluster.startNode("a", "a", 1);
        cluster.startNode("b", "b", 1).clock.offsetMillis(10_000);
        cluster.linkAll();
        cluster.world.runForMillis(500);
        assertThat(a.isLinkedWith(cluster.get("b"))).isFalse();
        assertThat(a.report("b").linkError()).contains("CLOCK_SKEW");
        cluster.get("b").clock.offsetMillis(1_500);
        cluster.awaitLinked();
        assertThat(a.peerNetwork.isUp(storeIdOf("b"))).isTrue();
    }

    private String refusal(String reporter, String peer) {
        cluster.linkAll();
        cluster.world.runForMillis(500);
        assertThat(cluster.get(reporter).isLinkedWith(cluster.get(peer))).isFalse();
        assertThat(cluster.get(reporter).peerNetwork.counters().hellosRejected.sum()
                        + cluster.get(peer)
                                .peerNetwork
                                .counters()
                                .hellosRejected
                                .sum())
                .isPositive();
        return cluster.get(reporter).report(peer).linkError();
    }

    private static Hello.Builder hello() {
        return Hello.newBuilder()
                .setLane(Lane.FOREGROUND)
                .setName("x")
                .setStoreId("00000000000000ff")
                .setIncarnation(1)
                .setProtocolMin(1)
                .setProtocolMax(17);
    }

    private static PeerFrame frame(Hello hello) {
        return PeerFrame.newBuilder().setHello(hello).build();
    }

    private static String handshakeResult(Hello.Builder hello) {
        return handshakeResult(frame(hello.build()));
    }

    private static String handshakeResult(PeerFrame first) {
        PeerCluster cluster = new PeerCluster(1).start("a");
        RawPeer stranger = new RawPeer(cluster.network.join("x"), first);
        cluster.world.runForMillis(100);
        return stranger.accepted ? "welcome" : String.join("; ", stranger.closeReasons);
    }

    /** A raw peer that sends one frame to node a and records the reaction. */
    private static final class RawPeer implements Transport.Listener<PeerFrame> {
        private final PeerFrame first;
        final List<String> closeReasons = new ArrayList<>();
        final Transport.Link<PeerFrame> link;
        boolean accepted;

        RawPeer(SimTransport<PeerFrame> transport, PeerFrame first) {
            this.first = first;
            this.link = transport.connect("a", false, this);
        }

        @Override
        public void opened(Transport.Link<PeerFrame> opened) {
            if (first != null) {
                opened.send(first);
            }
        }

        @Override
        public void received(PeerFrame frame) {
            accepted |= frame.hasHello();
        }

        @Override
        public void ready() {}

        @Override
        public void closed(String why) {
            closeReasons.add(why);
        }
    }
}
