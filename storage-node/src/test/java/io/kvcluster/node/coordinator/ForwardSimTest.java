package io.kvcluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node that is not a replica of the key forwards a request, and the replicas refuse it. */
class ForwardSimTest {
    private static final long MILLIS = 1_000_000;

    private final SimulatedCluster cluster = new SimulatedCluster(5, 4, 3, ConflictPolicy.LAST_WRITER_WINS);
    private final String key = IntStream.range(0, 1_000)
            .mapToObj(i -> "key-" + i)
            .filter(some -> !cluster.ring.isHolder(
                    cluster.ring.partitionOf(some.getBytes()),
                    cluster.nodes.getFirst().storeIdText()))
            .findFirst()
            .orElseThrow();
    private int refusals;

    ForwardSimTest() {
        cluster.lossRate = 0;
    }

    private Outcome put() {
        List<Outcome> outcomes = new ArrayList<>();
        cluster.submit(
                cluster.nodes.getFirst(),
                new Command.Put(
                        Key.of(key),
                        "value".getBytes(),
                        new byte[0],
                        0,
                        RequestContexts.of(ConsistencyLevel.QUORUM, cluster.time.now() + 5_000 * MILLIS)),
                outcomes::add);
        cluster.time.runUntil(() -> !outcomes.isEmpty());
        return outcomes.getFirst();
    }

    /** Refuses the first {@code times} forwarded commands. */
    private void refuse(PeerStatus why, int times) {
        cluster.responseInterceptor = (from, question, answer) ->
                question.hasForwardRequest() && refusals < times ? refusal(question, why) : answer;
    }

    private PeerMessage refusal(PeerMessage question, PeerStatus why) {
        refusals++;
        return PeerMessage.newBuilder().setId(question.getId()).setRefusal(why).build();
    }

    @Test
    void triesAnotherReplicaIfOneIsOverloaded() {
        refuse(PeerStatus.PEER_OVERLOADED, 1);
        assertThat(put()).isInstanceOf(Outcome.Applied.class);
        assertThat(refusals).isEqualTo(1);
    }

    @Test
    void failsImmediatelyIfAllReplicasRefuse() {
        refuse(PeerStatus.PEER_OVERLOADED, Integer.MAX_VALUE);
        assertThat(put()).isInstanceOfSatisfying(Outcome.NotApplied.class, refused -> {
            assertThat(refused.reason()).isEqualTo(Reason.OVERLOADED);
            assertThat(refused.retryable()).isTrue();
        });
        assertThat(cluster.time.now()).isLessThan(1_000 * MILLIS);
    }

    @Test
    void retriesDuringARingChange() {
        refuse(PeerStatus.PEER_WRONG_EPOCH, 4);
        assertThat(put()).isInstanceOf(Outcome.Applied.class);
        assertThat(refusals).isEqualTo(4);
    }

    @Test
    void stopsRetryingAtTheDeadline() {
        refuse(PeerStatus.PEER_WRONG_EPOCH, Integer.MAX_VALUE);
        assertThat(put()).isNotInstanceOf(Outcome.Applied.class);
        assertThat(cluster.time.now()).isBetween(5_000 * MILLIS, 5_200 * MILLIS);
    }
}
