package io.kvcluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.coordinator.SimulatedCluster.SimulatedNode;
import io.kvcluster.node.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A coordinator queries a replica that warms up only if the warm replicas do not suffice. */
class WarmReplicasSimTest {
    private static final long MILLIS = 1_000_000;
    private static final Key KEY = Key.of("key");

    private final SimulatedCluster cluster = newCluster();
    private final List<SimulatedNode> replicas = cluster.ring.replicas(cluster.ring.partitionOf(KEY.bytes())).stream()
            .map(member -> cluster.nodes.get(member.getIndex()))
            .toList();
    private final SimulatedNode outsider = cluster.nodes.stream()
            .filter(node -> !replicas.contains(node))
            .findFirst()
            .orElseThrow();

    private static SimulatedCluster newCluster() {
        SimulatedCluster cluster = new SimulatedCluster(5, 4, 3, ConflictPolicy.LAST_WRITER_WINS);
        cluster.lossRate = 0;
        cluster.traced = true;
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void queriesTheWarmReplicaAndWritesToAll(int cold) {
        replicas.get(cold).warmingUp = true;

        assertThat(run(replicas.get(0), put())).isInstanceOf(Outcome.Applied.class);
        assertThat(asked("VERSION_QUESTION")).startsWith(0, 3 - cold);
        assertThat(asked("WRITE")).containsExactly(1, 2);

        assertThat(run(replicas.get(0), get())).isInstanceOf(Outcome.Read.class);
        assertThat(asked("READ")).startsWith(0, 3 - cold);
    }

    @Test
    void forwardsToAWarmReplica() {
        replicas.get(0).warmingUp = true;
        assertThat(run(outsider, put())).isInstanceOf(Outcome.Applied.class);
        assertThat(asked("FORWARD")).containsExactly(1);
    }

    @Test
    void forwardsToAStoppingReplicaOnlyIfNoOtherIsReady() {
        replicas.get(0).crash();
        replicas.get(1).stopping = true;
        assertThat(run(outsider, put())).isInstanceOf(Outcome.Applied.class);
        assertThat(asked("FORWARD")).containsExactly(2);

        replicas.get(2).stopping = true;
        assertThat(run(outsider, put())).isInstanceOf(Outcome.Applied.class);
        assertThat(asked("FORWARD")).containsExactly(1);
    }

    @Test
    void keepsTheOrderIfAllReplicasWarmUp() {
        cluster.nodes.forEach(node -> node.warmingUp = true);
        assertThat(run(outsider, get())).isInstanceOf(Outcome.Read.class);
        assertThat(asked("FORWARD")).containsExactly(0);
        assertThat(asked("READ")).startsWith(0, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"down", "unlinked", "silent"})
    void usesTheColdReplicaIfTheWarmOneIs(String fault) {
        replicas.get(1).warmingUp = true;
        switch (fault) {
            case "down" -> replicas.get(2).crash();
            case "unlinked" -> replicas.get(2).unlinked = true;
            default -> replicas.get(2).cutOff = true;
        }
        assertThat(run(replicas.get(0), put())).isInstanceOf(Outcome.Applied.class);
        assertThat(run(replicas.get(0), get())).isInstanceOf(Outcome.Read.class);
    }

    @Test
    void doesNotWaitForAColdReplicaThatStalls() {
        replicas.get(1).warmingUp = true;
        replicas.get(1).pausedUntil = Long.MAX_VALUE;
        for (SimulatedNode coordinator : List.of(replicas.get(0), replicas.get(2), outsider)) {
            assertThat(run(coordinator, put())).isInstanceOf(Outcome.Applied.class);
            assertThat(run(coordinator, get())).isInstanceOf(Outcome.Read.class);
        }
    }

    /** The value is large enough for digests, value fetches and the charge for unacknowledged writes. */
    private Command put() {
        return new Command.Put(
                KEY, new byte[200_000], new byte[0], 0, RequestContexts.of(ConsistencyLevel.QUORUM, deadline()));
    }

    private Command get() {
        return SimulatedCluster.get("key", deadline());
    }

    private long deadline() {
        return cluster.time.now() + 250 * MILLIS;
    }

    private Outcome run(SimulatedNode coordinator, Command command) {
        cluster.traceEvents.clear();
        List<Outcome> outcomes = new ArrayList<>();
        cluster.submit(coordinator, command, outcomes::add);
        cluster.time.runUntil(() -> !outcomes.isEmpty());
        return outcomes.getFirst();
    }

    /** The replicas that the last command contacted in this step, in order, as positions in the ring's list. */
    private List<Integer> asked(String step) {
        return cluster.traceEvents.stream()
                .flatMap(event -> IntStream.range(0, replicas.size())
                        .filter(i -> event.equals("asked node-" + replicas.get(i).number + " " + step))
                        .boxed())
                .toList();
    }
}
