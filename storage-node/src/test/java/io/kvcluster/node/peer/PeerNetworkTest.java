package io.kvcluster.node.peer;

import static io.kvcluster.node.peer.PeerCluster.read;
import static io.kvcluster.node.peer.PeerCluster.storeIdOf;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.kvcluster.node.CapturedLog;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.peer.PeerCluster.Node;
import io.kvcluster.node.peer.PeerCluster.OutcomeRecorder;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeerNetworkTest {
    private final PeerCluster cluster = new PeerCluster(7);

    @Test
    void aResponseIsDeliveredOnTheRequestingLoop() {
        cluster.start("a", "b").awaitLinked();
        OutcomeRecorder first = cluster.get("a").request("b", read("k0"), 0, 1_000);
        OutcomeRecorder second = cluster.get("a").request("b", read("k1"), 1, 1_000);
        OutcomeRecorder back = cluster.get("b").request("a", read("k2"), 1, 1_000);
        cluster.world.runForMillis(50);
        assertThat(first.outcomes).containsExactly("k0");
        assertThat(second.outcomes).containsExactly("k1");
        assertThat(back.outcomes).containsExactly("k2");
    }

    @Test
    void oneLinkServesBothDirections() {
        cluster.start("a", "b", "c").awaitLinked();
        cluster.world.runForMillis(5_000);
        assertThat(cluster.network.openLinkEnds()).as("two ends of three links").isEqualTo(6);
        for (Node node : cluster.nodes.values()) {
            for (Node other : cluster.nodes.values()) {
                if (other != node) {
                    OutcomeRecorder asked = node.request(other.name, "x");
                    cluster.world.runForMillis(50);
                    assertThat(asked.outcomes).containsExactly("x");
                }
            }
        }
    }

    /** Both nodes dial simultaneously. Two links exist briefly, and the first one already carries requests. */
    @Test
    void requestsAreNotLostWhileADuplicateLinkIsClosed() {
        int settled = 0;
        for (int seed = 1; seed <= 50; seed++) {
            PeerCluster fresh = new PeerCluster(seed);
            fresh.network.delayMicros(200, 20_000);
            fresh.start("a", "b");
            List<OutcomeRecorder> asked = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                asked.add(fresh.get("a").request("b", "k" + i));
                asked.add(fresh.get("b").request("a", "k" + i));
                fresh.world.runForMillis(1);
            }
            settled += fresh.network.openLinkEnds() > 2 ? 1 : 0;
            fresh.world.runForMillis(5_000);
            assertThat(fresh.network.openLinkEnds()).isEqualTo(2);
            assertThat(asked).allSatisfy(one -> assertThat(one.outcomes).hasSize(1));
            assertThat(asked.stream().flatMap(one -> one.outcomes.stream()))
                    .as("seed %d", seed)
                    .doesNotContain("LOST", "TIMEOUT");
        }
        assertThat(settled).as("runs that had two links").isGreaterThan(5);
    }

    /**
     * During the pause, the peers close their links and redial. The resumed node detects the closed links and dials
     * too.
     */
    @Test
    @Tag("tier2")
    void requestsAfterAPauseSucceedOrFailWithoutTimingOut() {
        for (int seed = 1; seed <= 200; seed++) {
            PeerCluster fresh = new PeerCluster(seed);
            fresh.network.delayMicros(200, 20_000);
            fresh.start("a", "b", "c").awaitLinked();
            fresh.world.runForMillis(6_000);
            Node paused = fresh.get(seed % 2 == 0 ? "a" : "c");
            paused.pause();
            fresh.world.runForMillis(4_000 + seed * 3L);
            paused.resume();
            List<OutcomeRecorder> asked = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                asked.add(paused.request("b", PeerCluster.read("k" + i), 0, 3_000));
                asked.add(fresh.get("b").request(paused.name, PeerCluster.read("k" + i), 1, 3_000));
                fresh.world.runForMillis(2);
            }
            fresh.world.runForMillis(5_000);
            assertThat(asked).allSatisfy(one -> assertThat(one.outcomes).hasSize(1));
            assertThat(asked.stream().flatMap(one -> one.outcomes.stream()))
                    .as("seed %d", seed)
                    .doesNotContain("TIMEOUT");
        }
    }

    /** After a pause, the network thread has a backlog and dequeues the request together with its own Hello. */
    @Test
    void aRequestQueuedBeforeTheHelloIsSentSucceeds() {
        Node accepts = cluster.startNode("a", "a", 1);
        Node dials = cluster.startNode("b", "b", 1);
        dials.peerNetwork.setTargets(List.of(new PeerTarget(accepts.storeId, "a", List.of("a"), 1)));
        cluster.world.runUntil("it is accepted", 1_000, () -> accepts.isLinkedWith(dials));
        accepts.io.pause();
        OutcomeRecorder asked = accepts.request("b", read("k"), 0, 3_000);
        cluster.world.runForMillis(5);
        accepts.io.resume();
        cluster.world.runForMillis(50);
        assertThat(asked.outcomes).containsExactly("k");
    }

    @Test
    void aRequestCarriesPartitionAndDeadlineOnlyInItsHeader() {
        cluster.start("a", "b").awaitLinked();
        cluster.get("a").request("b", read("k").setPartition(5), 0, 1_000);
        cluster.world.runForMillis(50);
        assertThat(cluster.get("b").requests).singleElement().satisfies(request -> {
            assertThat(request.getPartition()).isEqualTo(5);
            assertThat(request.getDeadlineMillis()).isBetween(900, 1_000);
            assertThat(request.getReadRequest()).isEqualTo(read("k").getReadRequest());
        });
    }

    private static List<PeerMessage> messages(List<PeerFrame> frames) {
        return frames.stream()
                .flatMap(frame -> frame.getMessagesList().stream())
                .toList();
    }

    @Test
    void queuedMessagesAreBatchedIntoFewFrames() {
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        a.tap.sent.clear();
        List<OutcomeRecorder> asked = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            asked.add(a.request("b", read("k" + i), i % 2, 1_000));
        }
        cluster.world.runForMillis(100);
        for (int i = 0; i < asked.size(); i++) {
            assertThat(asked.get(i).outcomes).containsExactly("k" + i);
        }
        assertThat(cluster.get("b").requestBatches).hasSizeLessThan(20);
        assertThat(a.tap.dataFrames()).hasSizeLessThan(20);
    }

    @Test
    void aSlowLinkAppliesBackpressureWithoutLosingMessages() {
        cluster.network.window(2);
        cluster.network.delayMicros(20_000, 30_000);
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        List<OutcomeRecorder> asked = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            asked.add(a.request("b", read("k" + i), 0, 5_000));
            cluster.world.runForMillis(1);
        }
        cluster.world.runForMillis(1_000);
        for (int i = 0; i < 300; i++) {
            assertThat(asked.get(i).outcomes).containsExactly("k" + i);
        }
        assertThat(a.tap.dataFrames())
                .as("frames get larger, not more numerous")
                .hasSizeLessThan(40);
    }

    @Test
    void framesStayBelowTheirSizeUnlessOneMessageIsLarger() {
        cluster.config = small(16_384, 1_000, 1_000_000);
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        a.tap.sent.clear();
        List<OutcomeRecorder> asked = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            asked.add(a.request("b", read("k".repeat(i == 50 ? 20_000 : 1_000)), 0, 1_000));
        }
        cluster.world.runForMillis(200);
        assertThat(asked).allSatisfy(one -> assertThat(one.outcomes).hasSize(1).doesNotContain("NOT_SENT"));
        assertThat(a.tap.dataFrames())
                .hasSizeGreaterThanOrEqualTo(7)
                .allMatch(frame -> frame.getSerializedSize() <= 16_384 + 64 || frame.getMessagesCount() == 1)
                .anyMatch(frame -> frame.getSerializedSize() > 20_000);
    }

    @Test
    void aFullQueueFailsImmediatelyAsNotSent() {
        cluster.config = small(1_024 * 1_024, 10, 1_000_000);
        cluster.start("a", "b").awaitLinked();
        cluster.network.partition("a", "b");
        Node a = cluster.get("a");
        List<OutcomeRecorder> asked = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            asked.add(a.request("b", "k" + i));
            cluster.world.runFor(1_000);
        }
        cluster.world.runForMillis(1);
        long refused =
                asked.stream().filter(one -> one.outcomes.contains("NOT_SENT")).count();
        // 16 single-message frames fill the link's window, and 10 messages are queued.
        assertThat(refused).isEqualTo(60 - 26);
        assertThat(a.peerNetwork.counters().requestsRejected.sum()).isEqualTo(refused);
        assertThat(a.peerNetwork.queuedMessages()).isEqualTo(10);
        cluster.world.runForMillis(1_100);
        assertThat(asked.stream().filter(one -> one.outcomes.equals(List.of("TIMEOUT"))))
                .hasSize(26);
        cluster.network.heal("a", "b");
        cluster.world.runForMillis(1_000);
        assertThat(cluster.get("b").requests)
                .as("expired requests are not sent")
                .hasSize(16);
    }

    @Test
    void anUnreachablePeerDoesNotCountAsOverload() {
        cluster.start("a", "b").awaitLinked();
        cluster.network.partition("a", "b");
        cluster.world.runForMillis(30_000);
        OutcomeRecorder asked = cluster.get("a").request("b", "k");
        cluster.world.runForMillis(50);
        assertThat(asked.outcomes).containsExactly("NOT_SENT");
        assertThat(cluster.get("a").peerNetwork.counters().requestsRejected.sum())
                .isZero();
    }

    @Test
    void anOversizedMessageFailsAsNotSent() {
        cluster.start("a", "b").awaitLinked();
        OutcomeRecorder asked = cluster.get("a").request("b", "k".repeat(Limits.PEER_MESSAGE_BYTES));
        cluster.world.runForMillis(50);
        assertThat(asked.outcomes).containsExactly("NOT_SENT");
    }

    @Test
    void anUnansweredRequestTimesOutOnceAndALateResponseIsIgnored() {
        cluster.start("a", "b").awaitLinked();
        Node b = cluster.get("b");
        b.responding = false;
        OutcomeRecorder asked = cluster.get("a").request("b", read("k"), 0, 200);
        cluster.world.runForMillis(199);
        assertThat(asked.outcomes).isEmpty();
        cluster.world.runForMillis(21);
        assertThat(asked.outcomes).containsExactly("TIMEOUT");

        b.responding = true;
        OutcomeRecorder next = cluster.get("a").request("b", read("next"), 0, 200);
        b.handle(storeIdOf("a"), List.of(), answer -> {});
        PeerMessage stale = b.requests.getFirst();
        b.peerNetwork.sendOneWay(storeIdOf("a"), PeerCluster.responseTo(stale));
        cluster.world.runForMillis(50);
        assertThat(asked.outcomes).containsExactly("TIMEOUT");
        assertThat(next.outcomes).containsExactly("next");
    }

    @Test
    void deadlinesBeyondOneWheelRevolutionExpireOnTime() {
        cluster.start("a", "b").awaitLinked();
        cluster.get("b").responding = false;
        OutcomeRecorder far = cluster.get("a").request("b", read("far"), 0, 25_000);
        OutcomeRecorder near = cluster.get("a").request("b", read("near"), 0, 15);
        cluster.world.runForMillis(40);
        assertThat(near.outcomes).containsExactly("TIMEOUT");
        cluster.world.runForMillis(24_950);
        assertThat(far.outcomes).isEmpty();
        cluster.world.runForMillis(40);
        assertThat(far.outcomes).containsExactly("TIMEOUT");
    }

    @Test
    void withoutALinkARequestFailsImmediatelyAsNotSent() {
        cluster.start("a");
        OutcomeRecorder asked = cluster.get("a").request("b", "k");
        cluster.world.runForMillis(1);
        assertThat(asked.outcomes).containsExactly("NOT_SENT");
    }

    @Test
    void aBrokenLinkFailsSentRequestsAsLostAndQueuedOnesAsNotSent() {
        cluster.network.window(1);
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        cluster.network.partition("a", "b");
        OutcomeRecorder left = a.request("b", "left");
        cluster.world.runForMillis(1);
        OutcomeRecorder waiting = a.request("b", "waiting");
        cluster.world.runForMillis(1);
        cluster.network.breakLinks("a", "b");
        cluster.world.runForMillis(1);
        assertThat(left.outcomes).containsExactly("LOST");
        assertThat(waiting.outcomes).containsExactly("NOT_SENT");
    }

    @Test
    void aBrokenLinkIsDialledAgainAndServes() {
        cluster.start("a", "b").awaitLinked();
        cluster.network.breakLinks("a", "b");
        cluster.world.runForMillis(1);
        assertThat(cluster.get("a").peerNetwork.isUp(storeIdOf("b")))
                .as("a lost link alone is not DOWN")
                .isTrue();
        cluster.awaitLinked();
        OutcomeRecorder asked = cluster.get("a").request("b", "again");
        cluster.world.runForMillis(50);
        assertThat(asked.outcomes).containsExactly("again");
        assertThat(cluster.network.openLinkEnds()).isEqualTo(2);
    }

    @Test
    void theSideThatDialledDialsAgainEachTimeItsLinkBreaks() {
        cluster.startNode("b", "b", 1);
        Node a = cluster.startNode("a", "a", 1);
        a.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("b"), "b", List.of("b"), 1)));
        for (int i = 1; i <= 5; i++) {
            cluster.awaitLinked();
            assertThat(a.tap.dialled).hasSize(i);
            cluster.network.breakLinks("a", "b");
            cluster.world.runForMillis(1);
        }
        assertThat(cluster.get("b").tap.dialled).as("b has no targets").isEmpty();
    }

    @Test
    void dialBackoffGrowsAndIsBounded() {
        cluster.start("a");
        Node a = cluster.get("a");
        a.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("b"), "b", List.of("nowhere"), 1)));
        cluster.world.runForMillis(2_000);
        int early = a.tap.dialled.size();
        assertThat(early).isBetween(4, 10);
        cluster.world.runForMillis(60_000);
        assertThat(a.tap.dialled.size() - early).isBetween(30, 60);
        assertThat(a.report("b").linkError()).contains("connection refused");
    }

    @Test
    void logsEachLinkErrorOncePerOutageWhileAddressesAlternate() {
        cluster.start("a");
        cluster.start("c");
        Node a = cluster.get("a");
        a.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("b"), "b", List.of("b-now", "c"), 1)));
        try (CapturedLog log = new CapturedLog(PeerLinks.class.getName(), Level.WARN)) {
            cluster.world.runForMillis(30_000);
            assertThat(log.messages())
                    .filteredOn(line -> line.startsWith("No link with b"))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("connection refused"),
                            line -> assertThat(line).contains("but reached store"));

            cluster.startNode("b", "b-now", 1);
            cluster.world.runUntil("linked", 10_000, () -> a.isLinkedWith(cluster.get("b")));
            log.events().clear();
            cluster.kill("b");
            cluster.world.runForMillis(30_000);
            assertThat(log.messages())
                    .filteredOn(line -> line.contains("connection refused"))
                    .hasSize(1);
        }
    }

    @Test
    void everyAddressOfAPeerIsTried() {
        cluster.start("a");
        cluster.startNode("b", "b-now", 1);
        Node a = cluster.get("a");
        a.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("b"), "b", List.of("b-hint", "b-ring", "b-now"), 1)));
        cluster.world.runUntil("linked", 2_000, () -> a.isLinkedWith(cluster.get("b")));
        assertThat(a.tap.dialled).containsExactly("b-hint", "b-ring", "b-now");
        assertThat(a.report("b").address()).isEqualTo("b-now");
    }

    @Test
    void aRestartedPeerWithANewAddressLinksItselfAndTheOldLinkIsForgotten() {
        cluster.start("a", "b").awaitLinked();
        cluster.network.partition("a", "b");
        OutcomeRecorder before = cluster.get("a").request("b", read("k"), 0, 60_000);
        cluster.world.runForMillis(10);
        cluster.nodes.remove("b");
        Node b = cluster.startNode("b", "b-new", 2);
        b.peerNetwork.setTargets(List.of(new PeerTarget(storeIdOf("a"), "a", List.of("a"), 1)));
        cluster.world.runUntil(
                "the new link",
                2_000,
                () -> cluster.get("a").report("b").address().equals("b-new"));
        cluster.world.runForMillis(10);
        assertThat(before.outcomes).containsExactly("LOST");
        OutcomeRecorder asked = cluster.get("a").request("b", "k");
        cluster.world.runForMillis(50);
        assertThat(asked.outcomes).containsExactly("k");
    }

    @Test
    void theBulkLaneOpensOnFirstUseAndLimitsMessageSize() {
        cluster.start("a", "b").awaitLinked();
        Node a = cluster.get("a");
        assertThat(a.tap.dialled).noneMatch(address -> address.endsWith("/bulk"));
        OutcomeRecorder first = bulkRequest(a, "k");
        cluster.world.runForMillis(50);
        assertThat(first.outcomes).containsExactly("NOT_SENT");
        OutcomeRecorder second = bulkRequest(a, "k");
        OutcomeRecorder large = bulkRequest(a, "k".repeat(64 * 1024));
        cluster.world.runForMillis(50);
        assertThat(second.outcomes).containsExactly("k");
        assertThat(large.outcomes).containsExactly("NOT_SENT");
        assertThat(a.tap.dialled).containsOnlyOnce("b/bulk");
        assertThat(bulkRequest(cluster.get("b"), "back")).satisfies(asked -> {
            cluster.world.runForMillis(50);
            assertThat(asked.outcomes)
                    .as("the accepting side uses the same link")
                    .containsExactly("back");
        });
    }

    private OutcomeRecorder bulkRequest(Node node, String key) {
        OutcomeRecorder asked = new OutcomeRecorder(node.coreLoops.get(0));
        String peer = node.name.equals("a") ? "b" : "a";
        node.coreLoops
                .get(0)
                .post(() -> node.peerNetwork.sendBulkRequest(
                        storeIdOf(peer),
                        read(key),
                        node.coreLoops.get(0),
                        cluster.world.nanos() + 1_000_000_000L,
                        asked));
        return asked;
    }

    @Test
    void oneWayMessagesAreDeliveredWithoutARequestId() {
        cluster.start("a", "b").awaitLinked();
        assertThat(cluster.get("a")
                        .peerNetwork
                        .sendOneWay(storeIdOf("b"), read("note").setId(99)))
                .isTrue();
        cluster.world.runForMillis(50);
        assertThat(cluster.get("b").requests)
                .singleElement()
                .satisfies(message -> assertThat(message.getId()).isZero());
        assertThat(cluster.get("a").peerNetwork.sendOneWay(storeIdOf("z"), read("note")))
                .isFalse();
    }

    @Test
    void gracefulShutdownCompletesInFlightRequestsAndStopsNewOnes() {
        cluster.start("a", "b", "c").awaitLinked();
        Node b = cluster.get("b");
        b.responseDelayMillis = 300;
        OutcomeRecorder before = cluster.get("a").request("b", "before");
        cluster.world.runForMillis(20);
        List<String> left = new ArrayList<>();
        b.peerNetwork.beginGracefulShutdown(() -> left.add("alone"));
        cluster.world.runForMillis(20);
        OutcomeRecorder after = cluster.get("a").request("b", "after");
        cluster.world.runForMillis(50);
        assertThat(after.outcomes).containsExactly("NOT_SENT");
        assertThat(left).isEmpty();
        cluster.world.runForMillis(400);
        assertThat(before.outcomes).containsExactly("before");
        assertThat(left).containsExactly("alone");
    }

    @Test
    void gracefulShutdownTimesOutOnAnUnresponsivePeer() {
        cluster.start("a", "b").awaitLinked();
        cluster.get("a").pause();
        List<String> left = new ArrayList<>();
        cluster.get("b").peerNetwork.beginGracefulShutdown(() -> left.add("alone"));
        cluster.world.runForMillis(1_100);
        assertThat(left).containsExactly("alone");
    }

    @Test
    void aStoppedNetworkClosesItsLinksAndDoesNotReconnect() {
        cluster.start("a", "b").awaitLinked();
        cluster.get("b").peerNetwork.stop();
        cluster.world.runForMillis(5_000);
        assertThat(cluster.network.openLinkEnds()).isZero();
        assertThat(cluster.get("a").peerNetwork.isUp(storeIdOf("b"))).isFalse();
    }

    @Test
    void runsAreDeterministicForASeed() {
        assertThat(transcript(3)).isEqualTo(transcript(3));
        assertThat(transcript(3)).isNotEqualTo(transcript(4));
    }

    private static List<String> transcript(long seed) {
        PeerCluster cluster = new PeerCluster(seed).start("a", "b", "c");
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            if (i % 10 == 5) {
                cluster.network.breakLinks("a", "b");
            }
            OutcomeRecorder asked = cluster.get("a").request("b", "k" + i);
            cluster.world.runForMillis(37);
            lines.add(cluster.world.executedEvents() + " " + asked.outcomes + " "
                    + cluster.get("a").tap.sent.size());
        }
        return lines;
    }

    @Test
    void everyFrameCarriesTheSendersClock() {
        cluster.start("a", "b").awaitLinked();
        cluster.world.runForMillis(2_000);
        assertThat(cluster.get("a").tap.sent).isNotEmpty().allMatch(frame -> frame.getHlc() != 0);
        assertThat(cluster.get("a").tap.sent.getFirst())
                .satisfies(frame -> assertThat(frame.hasHello()).isTrue());
        assertThat(cluster.get("b").tap.sent.stream().filter(PeerFrame::hasHello))
                .isNotEmpty();
    }

    private static PeerConfig small(int frameBytes, int queueMessages, int queueBytes) {
        PeerConfig all = PeerConfig.defaults();
        return new PeerConfig(
                all.heartbeat(),
                all.suspectAfter(),
                all.silentAfter(),
                all.helloTimeout(),
                all.backoffMin(),
                all.backoffMax(),
                frameBytes,
                Math.min(frameBytes, all.bulkFrameBytes()),
                queueMessages,
                queueBytes,
                all.maxPendingRequestsPerLoop());
    }
}
