package io.kvcluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.coordinator.SimulatedCluster.SimulatedNode;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Reads avoid needless value transfers. Replicas return only a digest if the value is large or the coordinator already
 * has it.
 */
class DigestReadSimTest {
    private static final long MILLIS = 1_000_000;

    private final List<Outcome> outcomes = new ArrayList<>();

    private static SimulatedCluster clusterWithDivergentReplicas(int copies) {
        SimulatedCluster cluster = new SimulatedCluster(5, copies, copies, ConflictPolicy.SIBLINGS);
        cluster.lossRate = 0;
        for (SimulatedNode node : cluster.nodes) {
            cluster.nodes.forEach(other -> other.cutOff = true);
            List<Outcome> written = new ArrayList<>();
            byte[] value = new byte[8_192 + node.number];
            cluster.submit(
                    node,
                    new Command.Put(
                            Key.of("key"),
                            value,
                            new byte[0],
                            0,
                            RequestContexts.of(ConsistencyLevel.LOCAL, cluster.time.now() + 1_000 * MILLIS)),
                    written::add);
            cluster.time.runUntil(() -> !written.isEmpty());
            assertThat(written).first().isInstanceOf(Outcome.Applied.class);
        }
        cluster.time.after(5_000 * MILLIS, () -> cluster.nodes.forEach(node -> node.cutOff = false));
        cluster.time.runUntil(() -> false);
        return cluster;
    }

    private long read(SimulatedCluster cluster, long deadlineMillis) {
        long began = cluster.time.now();
        cluster.submit(
                cluster.nodes.getFirst(), SimulatedCluster.get("key", began + deadlineMillis * MILLIS), outcomes::add);
        cluster.time.runUntil(() -> !outcomes.isEmpty());
        return (cluster.time.now() - began) / MILLIS;
    }

    private static boolean isValueFetch(PeerMessage question) {
        return question.hasReadRequest() && !question.getReadRequest().getDigestOnly();
    }

    private static PeerMessage overloaded(PeerMessage answer) {
        PeerMessage.Builder refused = answer.toBuilder();
        if (answer.hasReadAnswer()) {
            refused.getReadAnswerBuilder().clear().setStatus(PeerStatus.PEER_OVERLOADED);
        } else {
            refused.getWriteAnswerBuilder().clear().setStatus(PeerStatus.PEER_OVERLOADED);
        }
        return refused.build();
    }

    @Test
    void retriesARefusedFetchIfNoOtherReplicaIsAvailable() {
        SimulatedCluster cluster = clusterWithDivergentReplicas(3);
        cluster.nodes.get(2).cutOff = true;
        TreeSet<Long> asked = new TreeSet<>(); // a set, because a message may be duplicated
        cluster.responseInterceptor = (from, question, answer) -> {
            if (isValueFetch(question)) {
                asked.add(question.getId());
                return question.getId() == asked.first() ? overloaded(answer) : answer;
            }
            return answer;
        };
        long millis = read(cluster, 5_000);
        assertThat(outcomes)
                .first()
                .isInstanceOfSatisfying(
                        Outcome.Read.class, read -> assertThat(read.siblings()).hasSize(2));
        assertThat(asked).hasSize(2);
        assertThat(millis).isLessThan(1_000);
    }

    @Test
    void skipsAReplicaThatNeverReturnsItsValues() {
        SimulatedCluster cluster = clusterWithDivergentReplicas(3);
        cluster.responseInterceptor =
                (from, question, answer) -> isValueFetch(question) && from.number == 1 ? null : answer;
        long millis = read(cluster, 5_000);
        assertThat(outcomes)
                .first()
                .isInstanceOfSatisfying(
                        Outcome.Read.class, read -> assertThat(read.siblings()).hasSize(2));
        assertThat(millis).isLessThan(1_000);
    }

    @Test
    void fetchesIdenticalValuesOnlyOnce() {
        SimulatedCluster cluster = clusterWithDivergentReplicas(5);
        read(cluster, 5_000); // afterwards at least three replicas are equal
        int[] asked = {0};
        cluster.responseInterceptor = (from, question, answer) -> {
            asked[0] += isValueFetch(question) ? 1 : 0;
            return answer;
        };
        outcomes.clear();
        cluster.submit(
                cluster.nodes.get(4), SimulatedCluster.get("key", cluster.time.now() + 5_000 * MILLIS), outcomes::add);
        cluster.time.runUntil(() -> !outcomes.isEmpty());
        assertThat(outcomes).first().isInstanceOf(Outcome.Read.class);
        assertThat(asked[0]).isLessThanOrEqualTo(2);
    }

    @Test
    void writeBackRetriesStayBoundedWhenSevenReplicasRefuse() {
        SimulatedCluster cluster = clusterWithDivergentReplicas(7);
        cluster.responseInterceptor =
                (from, question, answer) -> question.hasWriteRequest() ? overloaded(answer) : answer;
        int before = cluster.requestsSent;
        read(cluster, 600);
        assertThat(outcomes).first().isInstanceOf(Outcome.Unknown.class);
        // six read requests, a few value fetches, and six write-backs in each of four rounds
        assertThat(cluster.requestsSent - before).isLessThan(50);
    }

    @Test
    void doesNotTransferValuesThatTheCoordinatorHas() {
        SimulatedCluster cluster = new SimulatedCluster(5, 3, 3, ConflictPolicy.SIBLINGS);
        cluster.lossRate = 0;
        List<Outcome> written = new ArrayList<>();
        cluster.submit(
                cluster.nodes.getFirst(),
                new Command.Put(
                        Key.of("key"),
                        new byte[100],
                        new byte[0],
                        0,
                        RequestContexts.of(ConsistencyLevel.ALL, cluster.time.now() + 1_000 * MILLIS)),
                written::add);
        cluster.time.runUntil(() -> !written.isEmpty());
        List<PeerMessage> answers = new ArrayList<>();
        cluster.responseInterceptor = (from, question, answer) -> {
            answers.add(answer);
            return answer;
        };
        read(cluster, 5_000);
        assertThat(outcomes)
                .first()
                .isInstanceOfSatisfying(
                        Outcome.Read.class, read -> assertThat(read.siblings()).hasSize(1));
        assertThat(answers).isNotEmpty().allSatisfy(answer -> {
            assertThat(answer.getReadAnswer().getDigest()).isNotZero();
            assertThat(answer.getReadAnswer().getRecord()).isEmpty();
        });
    }
}
