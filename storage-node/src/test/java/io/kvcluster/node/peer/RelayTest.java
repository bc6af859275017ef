package io.kvcluster.node.peer;

import static io.kvcluster.node.peer.PeerCluster.storeIdOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.peer.PeerCluster.Node;
import io.kvcluster.node.peer.PeerCluster.OutcomeRecorder;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.proto.txn.TxnStep;
import io.kvcluster.proto.txn.TxnStepResult;
import io.kvcluster.ring.ProtocolLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node a sends requests to b, and c can relay them. */
class RelayTest {
    private static final String RESPONSE = "";
    private static final RingTable RING =
            RingTable.newBuilder().setProtocol(ProtocolLevel.NEWEST.toField()).build();
    private static final long DETECTION_MILLIS = 3_000;

    private final PeerCluster cluster = new PeerCluster(1).start("a", "b", "c");
    private final Node a = cluster.get("a");
    private final Node b = cluster.get("b");
    private final Node c = cluster.get("c");
    private final MemoryBudget relayMemory = serve(c);
    private final List<PeerRequest> served = new ArrayList<>();
    private Consumer<PeerRequest> service =
            request -> request.respond(PeerMessage.newBuilder().setTxnStepResponse(TxnStepResult.getDefaultInstance()));

    @BeforeEach
    void raiseLevel() {
        Stream.of(a, b, c).forEach(node -> node.ring = RING);
    }

    private MemoryBudget serve(Node node) {
        MemoryBudget memory = TestMemory.ample();
        NodeContext context = new NodeContext(
                node.storeId, node.clock, () -> null, List.copyOf(node.coreLoops), node.peerNetwork, memory);
        RequestTable table = new RequestTable(new RequestTable.Setup(context, 1, () -> {}));
        table.registerNodeService(BodyCase.TXN_STEP, request -> {
            assertThat(node).as("the node that serves the request").isSameAs(b);
            served.add(request);
            service.accept(request);
        });
        node.handler = table;
        return memory;
    }

    @Test
    void aRingThatRaisesTheLevelEndsTheLinksToThePreviousRelease() {
        Stream.of(a, b, c).forEach(node -> node.ring = null);
        b.tap.protocolMax = ProtocolLevel.OLDEST.version();
        cluster.awaitLinked();

        a.ring = RING;
        cluster.linkAll();
        cluster.world.runForMillis(DETECTION_MILLIS);

        assertThat(a.isLinkedWith(b)).isFalse();
        assertThat(a.isLinkedWith(c)).isTrue();
    }

    private void breakLink() {
        serve(b);
        cluster.awaitLinked();
        cluster.network.partition("a", "b");
        cluster.world.runForMillis(DETECTION_MILLIS);
    }

    private OutcomeRecorder send() {
        return a.request(
                "b", PeerMessage.newBuilder().setTxnStep(TxnStep.newBuilder().setAsk(true)), 1, 1_000);
    }

    private List<String> outcomes(OutcomeRecorder request) {
        cluster.world.runForMillis(1_100);
        return request.outcomes;
    }

    private boolean isRelayed() {
        return a.peerNetwork.isRelayed(storeIdOf("b"));
    }

    @Test
    void requestsPassThroughTheRelayUntilTheLinkReturns() {
        breakLink();

        assertThat(outcomes(send())).containsExactly(RESPONSE);
        cluster.network.heal("a", "b");
        cluster.awaitLinked();
        cluster.world.runForMillis(1_000);
        assertThat(outcomes(send())).containsExactly(RESPONSE);

        assertThat(served).map(PeerRequest::storeId).containsExactly(c.storeId, a.storeId);
        assertThat(a.peerNetwork.counters().requestsRelayed.sum()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLinkThatWorksInOneDirectionIsAvoided(boolean dropsRequests) {
        serve(b);
        cluster.awaitLinked();
        cluster.world.runForMillis(1_000);
        cluster.network.partitionOneWay(dropsRequests ? "a" : "b", dropsRequests ? "b" : "a");
        cluster.world.runForMillis(DETECTION_MILLIS);

        for (int i = 0; i < 10; i++) {
            assertThat(outcomes(send())).containsExactly(RESPONSE);
        }
    }

    @Test
    void healthyLinksCarryNothingAboutRelays() {
        cluster.awaitLinked();
        cluster.world.runForMillis(1_000);
        a.tap.sent.clear();
        cluster.world.runForMillis(2_000);

        assertThat(a.tap.sent)
                .flatMap(frame -> frame.getMessagesList())
                .map(PeerMessage::getHeartbeat)
                .hasSize(8)
                .allMatch(heartbeat -> heartbeat.getUnreachableCount() + heartbeat.getRelayOffersCount() == 0);
    }

    @Test
    void requestsToAReplicaAreNotRelayed() {
        breakLink();
        cluster.world.runForMillis(2_000);

        assertThat(isRelayed()).isTrue();
        assertThat(outcomes(a.request("b", "key"))).containsExactly("NOT_SENT");
    }

    @Test
    void aRejectionReturnsUnchanged() {
        breakLink();
        service = request -> request.reject(PeerStatus.PEER_DISK_FULL);

        assertThat(outcomes(send())).containsExactly("DISK_FULL");
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void aRequestThatArrivedIsLostWithEitherLink(String killed) {
        breakLink();
        service = _ -> {};
        OutcomeRecorder request = send();
        cluster.world.runUntil("the request has arrived", 500, () -> !served.isEmpty());
        cluster.kill(killed);

        assertThat(outcomes(request)).containsExactly("LOST");
        assertThat(served).hasSize(1);
    }

    @Test
    void aRequestThatNeverLeftTheRelayIsNotSent() {
        breakLink();
        cluster.kill("b");
        cluster.world.runUntil("c has noticed", 100, () -> !c.peerNetwork.isLinked(b.storeId));

        assertThat(isRelayed()).isTrue();
        assertThat(outcomes(send())).containsExactly("NOT_SENT");
        assertThat(isRelayed()).isFalse();
    }

    @Test
    void theRelayChargesARequestUntilItsDeadline() {
        breakLink();
        service = _ -> {};
        OutcomeRecorder request = send();
        cluster.world.runForMillis(500);

        assertThat(served.getFirst().timeoutNanos()).isBetween(900_000_000L, 1_000_000_000L);
        assertThat(relayMemory.account(MemoryUse.PEER_INPUT).used()).isPositive();
        assertThat(outcomes(request)).containsExactly("TIMEOUT");
        assertThat(relayMemory.account(MemoryUse.PEER_INPUT).used()).isZero();
    }

    @Test
    void aStoreThatLostPowerIsNeverOffered() {
        cluster.awaitLinked();
        cluster.network.partition("a", "b");
        cluster.world.runForMillis(450); // c receives one more heartbeat than a
        cluster.losePower("b");

        for (int millis = 0; millis < 6_000; millis += 10) {
            cluster.world.runForMillis(10);
            assertThat(isRelayed()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void nothingIsRelayedUntilTheRingHasTheLevel(String member) {
        cluster.get(member).ring = null;
        breakLink();
        cluster.world.runForMillis(2_000);
        assertThat(outcomes(send())).containsExactly("NOT_SENT");
    }

    @Test
    void theDestinationRejectsAnExcludedSender() {
        breakLink();
        b.excluded.add(a.storeId);

        assertThat(outcomes(send())).containsExactly("WRONG_EPOCH");
        assertThat(served).isEmpty();
    }

    /** The relay has restarted, and so does not know the earlier LSN. */
    @Test
    void aRestoredVolumeGetsNoRequests() {
        cluster.awaitLinked();
        cluster.kill("b");
        cluster.kill("c");
        Node restored = cluster.startNode("b", "b", 2);
        restored.durableLsn = 50;
        Node relay = cluster.startNode("c", "c", 2);
        restored.ring = RING;
        relay.ring = RING;
        cluster.linkAll();
        cluster.world.runForMillis(10_000);

        assertThat(relay.isLinkedWith(restored) && relay.isLinkedWith(a)).isTrue();
        assertThat(a.peerNetwork.isUpOrRelayed(restored.storeId)).isFalse();
    }
}
