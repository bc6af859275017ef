package io.kvcluster.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.peer.PeerCluster.Node;
import io.kvcluster.node.peer.PeerCluster.OutcomeRecorder;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the guarantees of peer requests under seeded faults: broken links, network partitions, node restarts and
 * paused loops. Every request gets exactly one outcome in time. A request reported as NOT_SENT never arrived anywhere.
 * A response belongs to its own request.
 */
class PeerFaultsTest {
    private static final int SEEDS = 300;
    private static final int STEPS = 120;

    private final Map<String, Integer> outcomes = new HashMap<>();

    @Test
    @Tag("tier2")
    void everyRequestGetsOneOutcomeAndNotSentRequestsNeverArrive() {
        for (int seed = 0; seed < SEEDS; seed++) {
            run(seed);
        }
        assertThat(outcomes.keySet())
                .as("the faults reached every outcome: %s", outcomes)
                .contains("answered", "NOT_SENT", "LOST", "TIMEOUT");
    }

    private void run(int seed) {
        PeerCluster cluster = new PeerCluster(seed);
        RandomGenerator random = cluster.world.newRandom("faults");
        cluster.network.window(1 + random.nextInt(8));
        cluster.network.delayMicros(50, 200 + random.nextInt(20_000));
        cluster.start("a", "b", "c");
        Map<String, OutcomeRecorder> asked = new LinkedHashMap<>();
        Map<String, Node> askers = new HashMap<>();
        Set<String> arrived = new HashSet<>();
        List<Node> all = new ArrayList<>(cluster.nodes.values());
        for (int step = 0; step < STEPS; step++) {
            injectFault(cluster, random, all);
            for (int i = random.nextInt(20); i > 0; i--) {
                List<Node> live = new ArrayList<>(cluster.nodes.values());
                Node from = live.get(random.nextInt(live.size()));
                String to = List.of("a", "b", "c").get(random.nextInt(3));
                String key = seed + "/" + step + "/" + i;
                askers.put(key, from);
                asked.put(key, from.request(to, PeerCluster.read(key), random.nextInt(2), 20 + random.nextInt(2_000)));
            }
            cluster.world.runForMillis(random.nextInt(120));
        }
        all.forEach(node -> node.coreLoops.forEach(loop -> loop.resume()));
        cluster.world.runForMillis(5_000);
        all.forEach(node -> node.requests.forEach((PeerMessage request) ->
                arrived.add(request.getReadRequest().getKey().toStringUtf8())));
        asked.forEach(
                (key, one) -> checkOutcome(seed, key, one, arrived, cluster.nodes.containsValue(askers.get(key))));
        healAndVerify(cluster, seed);
    }

    private void checkOutcome(int seed, String key, OutcomeRecorder one, Set<String> arrived, boolean senderAlive) {
        if (!senderAlive) {
            assertThat(one.outcomes)
                    .as("seed %d: request %s from a killed node", seed, key)
                    .hasSizeLessThanOrEqualTo(1);
            return;
        }
        assertThat(one.outcomes).as("seed %d: request %s", seed, key).hasSize(1);
        String outcome = one.outcomes.getFirst();
        switch (outcome) {
            case "NOT_SENT" ->
                assertThat(arrived).as("seed %d: %s was NOT_SENT", seed, key).doesNotContain(key);
            case "LOST", "TIMEOUT" -> {}
            default -> {
                assertThat(outcome).as("seed %d: the response to %s", seed, key).isEqualTo(key);
                assertThat(arrived).contains(key);
                outcome = "answered";
            }
        }
        outcomes.merge(outcome, 1, Integer::sum);
    }

    private static void injectFault(PeerCluster cluster, RandomGenerator random, List<Node> all) {
        String[] names = {"a", "b", "c"};
        int first = random.nextInt(3);
        String one = names[first];
        String two = names[(first + 1 + random.nextInt(2)) % 3];
        switch (random.nextInt(16)) {
            case 0 -> cluster.network.breakLinks(one, two);
            case 1 -> cluster.network.partition(one, two);
            case 2, 3, 4 -> cluster.network.heal(one, two);
            case 5 -> {
                if (cluster.nodes.size() == 3) {
                    cluster.kill(one);
                }
            }
            case 6, 7 -> {
                for (String name : names) {
                    if (!cluster.nodes.containsKey(name)) {
                        all.add(cluster.startNode(name, name, 2 + random.nextInt(1)));
                        cluster.linkAll();
                    }
                }
            }
            case 8 -> pause(cluster, one);
            case 9, 10 -> cluster.nodes.values().forEach(node -> node.coreLoops.forEach(loop -> loop.resume()));
            case 11 -> cluster.nodes.values().forEach(node -> node.responding = random.nextBoolean());
            default -> {}
        }
    }

    private static void pause(PeerCluster cluster, String name) {
        Node node = cluster.get(name);
        if (node != null) {
            node.coreLoops.getFirst().pause();
        }
    }

    /** Ends all faults and asserts that the cluster recovers: each pair has one link, and every node responds. */
    private static void healAndVerify(PeerCluster cluster, int seed) {
        for (String name : List.of("a", "b", "c")) {
            if (!cluster.nodes.containsKey(name)) {
                cluster.startNode(name, name, 9);
            }
        }
        cluster.network.heal("a", "b");
        cluster.network.heal("b", "c");
        cluster.network.heal("a", "c");
        cluster.linkAll();
        cluster.world.runForMillis(10_000);
        assertThat(cluster.network.openLinkEnds()).as("seed %d: links", seed).isEqualTo(6);
        for (Node node : cluster.nodes.values()) {
            node.responding = true;
        }
        for (Node node : cluster.nodes.values()) {
            for (Node other : cluster.nodes.values()) {
                if (node != other) {
                    OutcomeRecorder asked = node.request(other.name, "healed");
                    cluster.world.runForMillis(500);
                    assertThat(asked.outcomes)
                            .as("seed %d: request from %s to %s", seed, node.name, other.name)
                            .containsExactly("healed");
                    assertThat(node.peerNetwork.isUp(other.storeId)).isTrue();
                }
            }
        }
    }
}
