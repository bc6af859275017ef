package io.kvcluster.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.seams.memory.TestMemory;
import io.kvcluster.proto.peer.KeysQuestion;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.ReadRequest;
import io.kvcluster.proto.peer.WriteRequest;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestTableTest {
    private static final int PARTITIONS = 8;

    private final PeerCluster cluster = new PeerCluster(1);
    private final SimWorld world = cluster.world;
    private final List<SimLoop> loops = List.of(new SimLoop(world, "core-0", 3), new SimLoop(world, "core-1", 3));
    private final List<String> served = new ArrayList<>();
    private final List<PeerMessage> responses = new ArrayList<>();
    private Ring ring = firstRing();
    private int overloaded;
    private RequestTable table;

    @BeforeEach
    void registerServices() {
        table = new RequestTable(new RequestTable.Setup(
                new NodeContext(
                        "a",
                        new SimClock(world),
                        () -> ring,
                        List.copyOf(loops),
                        cluster.startNode("a", "a", 1).peerNetwork,
                        TestMemory.ample()),
                PARTITIONS,
                () -> overloaded++));
        table.registerPartitionService(BodyCase.READ_REQUEST, this::serve);
        table.registerNodeService(BodyCase.KEYS_QUESTION, this::serve);
    }

    private static Ring firstRing() {
        List<RingChange.NewMember> members =
                List.of(new RingChange.NewMember("a", PeerCluster.storeIdOf("a"), 1, "a", "zone"));
        Defaults defaults = Defaults.newBuilder()
                .setConsistency("quorum")
                .setConflictResolution("LastWriterWins")
                .setDurability("Fsync")
                .build();
        return ((RingChange.Created) RingChange.first(new RingChange.InitialRing(
                        "test", "00000000-0000-4000-8000-000000000001", members, 1, 1, 1, PARTITIONS, defaults)))
                .ring();
    }

    private void serve(PeerRequest request) throws MalformedMessageException {
        ByteString key = request.message().getReadRequest().getKey();
        if (key.size() > 1) {
            PeerValueDecoder.key(ByteString.EMPTY);
        }
        String where = loops.get(0).isCurrent() ? "core-0" : loops.get(1).isCurrent() ? "core-1" : "at once";
        served.add(request.partition() + " " + where);
    }

    private static PeerMessage.Builder read(int partition) {
        return PeerMessage.newBuilder()
                .setId(7)
                .setEpoch(1)
                .setPartition(partition)
                .setDeadlineMillis(1_000)
                .setReadRequest(ReadRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")));
    }

    private void receive(PeerMessage.Builder... requests) {
        table.handle(
                "b",
                List.of(requests).stream().map(PeerMessage.Builder::build).toList(),
                answer -> responses.add(answer.build()));
    }

    private PeerStatus refusal() {
        return responses.getLast().getRefusal();
    }

    @Test
    void eachRequestRunsOnTheLoopOfItsPartition() {
        receive(read(0), read(3), read(4), read(7));
        assertThat(loops)
                .as("one task each")
                .allSatisfy(loop -> assertThat(loop.depth()).isEqualTo(1));
        world.runForMillis(1);
        assertThat(served).containsExactly("0 core-0", "4 core-0", "3 core-1", "7 core-1");
    }

    @Test
    void aNodeLevelRequestIsServedInline() {
        receive(PeerMessage.newBuilder().setId(7).setKeysQuestion(KeysQuestion.newBuilder()));
        assertThat(served).containsExactly("0 at once");
    }

    @Test
    void anOutOfRangePartitionIsRefused() {
        receive(read(PARTITIONS), read(-1));
        assertThat(responses).hasSize(2);
        assertThat(refusal()).isEqualTo(PeerStatus.PEER_NOT_A_REPLICA);
    }

    @Test
    void aRequestOfANewerRingWaitsForThatRing() {
        Ring first = ring;
        ring = null;
        receive(read(0));
        world.runForMillis(500);
        assertThat(served).isEmpty();
        ring = first;
        world.runForMillis(50);
        assertThat(served).containsExactly("0 core-0");
    }

    @Test
    void aRequestWaitingForARingExpiresAtItsDeadline() {
        receive(read(0).setEpoch(2));
        world.runForMillis(900);
        assertThat(responses).isEmpty();
        world.runForMillis(200);
        assertThat(refusal()).isEqualTo(PeerStatus.PEER_EXPIRED);
        world.runForMillis(2_000);
        assertThat(responses).hasSize(1);
        assertThat(served).isEmpty();
    }

    @Test
    void aFullMailboxRefusesImmediately() {
        loops.getFirst().pause();
        receive(read(0));
        receive(read(0));
        receive(read(0));
        receive(read(0), read(2));
        assertThat(responses).hasSize(2);
        assertThat(refusal()).isEqualTo(PeerStatus.PEER_OVERLOADED);
        assertThat(overloaded).isEqualTo(1);
    }

    @Test
    void aMalformedRequestIsRefused() {
        receive(read(0).setReadRequest(ReadRequest.newBuilder().setKey(ByteString.copyFromUtf8("none"))));
        world.runForMillis(1);
        assertThat(refusal()).isEqualTo(PeerStatus.PEER_FAILED);
    }

    @Test
    void aRequestWithoutARegisteredServiceIsRefused() {
        receive(read(0).setWriteRequest(WriteRequest.newBuilder()));
        world.runForMillis(1);
        assertThat(refusal()).isEqualTo(PeerStatus.PEER_FAILED);
    }

    @Test
    void aRefusalCarriesTheNewerRing() {
        PeerMessage refusal = PeerRejections.of(read(0).build(), PeerStatus.PEER_WRONG_EPOCH, ring.table())
                .build();
        assertThat(refusal.getId()).isEqualTo(7);
        assertThat(refusal.getRefusal()).isEqualTo(PeerStatus.PEER_WRONG_EPOCH);
        assertThat(PeerRejections.newerRing(refusal)).isEqualTo(ring.table());
    }

    @Test
    void aReadThatRelease1RefusesInItsBodyIsNoSuccess() {
        PeerMessage refusal = PeerMessage.newBuilder()
                .setReadAnswer(ReadAnswer.newBuilder().setStatus(PeerStatus.PEER_OVERLOADED))
                .build();

        assertThat(PeerRejections.status(refusal)).isEqualTo(PeerStatus.PEER_OVERLOADED);
    }

    /** Nodes use this rule to distinguish responses from requests. */
    @Test
    void requestsHaveOddFieldNumbersAndResponsesEvenOnes() {
        for (BodyCase kind : BodyCase.values()) {
            if (kind != BodyCase.BODY_NOT_SET && kind != BodyCase.RING_UPDATE) {
                assertThat(kind.getNumber() % 2 == 0)
                        .as("%s", kind)
                        .isEqualTo(
                                kind.name().endsWith("_ANSWER") || kind.name().endsWith("_RESPONSE"));
            }
        }
    }
}
