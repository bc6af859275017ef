package io.kvcluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.proto.peer.Dot;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.ReadRequest;
import io.kvcluster.proto.peer.VersionQuestion;
import io.kvcluster.proto.peer.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A malformed response from a replica counts as a refusal and crashes no node. */
class MalformedResponsesSimTest {
    private static final long MILLIS = 1_000_000;

    private final SimulatedCluster cluster = new SimulatedCluster(7, 3, ConflictPolicy.LAST_WRITER_WINS);

    MalformedResponsesSimTest() {
        cluster.lossRate = 0;
    }

    private Outcome run(Command command) {
        List<Outcome> outcomes = new ArrayList<>();
        cluster.submit(cluster.nodes.getFirst(), command, outcomes::add);
        cluster.time.runUntil(() -> !outcomes.isEmpty());
        return outcomes.getFirst();
    }

    private long deadline() {
        return cluster.time.now() + 5_000 * MILLIS;
    }

    private Outcome put(String value) {
        return run(new Command.Put(
                Key.of("key"),
                value.getBytes(),
                new byte[0],
                0,
                RequestContexts.of(ConsistencyLevel.QUORUM, deadline())));
    }

    private Outcome get() {
        return run(SimulatedCluster.get("key", deadline()));
    }

    private void corruptResponsesFrom(Predicate<SimulatedCluster.SimulatedNode> who) {
        cluster.responseInterceptor = (from, question, answer) -> who.test(from) ? corrupted(answer) : answer;
    }

    private static PeerMessage corrupted(PeerMessage answer) {
        PeerMessage.Builder spoilt = answer.toBuilder();
        switch (answer.getBodyCase()) {
            case READ_ANSWER -> spoilt.getReadAnswerBuilder().setRecord(ByteString.copyFromUtf8("no record"));
            case VERSION_ANSWER ->
                spoilt.getVersionAnswerBuilder()
                        .setGreatest(Dot.newBuilder().setHlc(0).setStore(2).setIncarnation(1));
            default -> {}
        }
        return spoilt.build();
    }

    @Test
    void aMalformedRecordCountsAsARefusalAndAnotherReplicaServes() {
        put("value");
        corruptResponsesFrom(node -> node.number == 1);
        assertThat(get())
                .isInstanceOfSatisfying(
                        Outcome.Read.class,
                        read -> assertThat(read.siblings().getFirst().value()).isEqualTo("value".getBytes()));
        assertThat(cluster.malformedReports)
                .singleElement()
                .asString()
                .startsWith(cluster.nodes.get(1).storeIdText()
                        + " invalid record of 9 bytes: form 0x6e is not that of a record");
    }

    @Test
    void aMalformedDotCountsAsARefusalAndAnotherReplicaServes() {
        put("before");
        corruptResponsesFrom(node -> node.number == 1);
        assertThat(put("after")).isInstanceOf(Outcome.Applied.class);
        assertThat(cluster.malformedReports).singleElement().asString().contains("invalid dot: HLC of a dot is 0");
    }

    @Test
    void failsImmediatelyIfAllResponsesAreMalformed() {
        put("before");
        corruptResponsesFrom(node -> true);
        long began = cluster.time.now();
        assertThat(put("after"))
                .isInstanceOfSatisfying(
                        Outcome.NotApplied.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.NOT_ENOUGH_REPLICAS));
        assertThat(get()).isInstanceOfSatisfying(Outcome.NotApplied.class, refused -> {
            assertThat(refused.reason()).isEqualTo(Reason.NOT_ENOUGH_REPLICAS);
            assertThat(refused.message())
                    .isEqualTo("2 of 3 replicas must respond to a read at level quorum, "
                            + "but too few of the 3 that appear to be up did so");
        });
        assertThat(cluster.time.now() - began).isLessThan(1_000 * MILLIS);
    }

    @Test
    void aRequestWithAnInvalidKeyIsRefused() {
        List<PeerMessage> answers = new ArrayList<>();
        ByteString tooLong = ByteString.copyFrom(new byte[4_097]);
        List<PeerMessage> questions = List.of(
                PeerMessage.newBuilder()
                        .setId(1)
                        .setDeadlineMillis(1_000)
                        .setVersionQuestion(VersionQuestion.newBuilder())
                        .build(),
                PeerMessage.newBuilder()
                        .setId(2)
                        .setDeadlineMillis(1_000)
                        .setReadRequest(ReadRequest.newBuilder().setKey(tooLong))
                        .build(),
                PeerMessage.newBuilder()
                        .setId(3)
                        .setDeadlineMillis(1_000)
                        .setWriteRequest(WriteRequest.newBuilder())
                        .build());
        cluster.nodes
                .getFirst()
                .requests
                .handle(cluster.nodes.get(1).storeIdText(), questions, answer -> answers.add(answer.build()));
        cluster.time.runUntil(() -> answers.size() == 3);
        assertThat(answers).extracting(PeerMessage::getRefusal).containsOnly(PeerStatus.PEER_FAILED);
        assertThat(cluster.malformedReports).hasSize(3);
    }
}
