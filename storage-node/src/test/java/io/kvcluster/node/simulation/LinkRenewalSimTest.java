package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.peer.PeerCounters;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Peer links move to new connections while Raft groups and quorums use them. */
class LinkRenewalSimTest {
    private static final int SEEDS = 200;

    /** @param write 0 for leaderless mode */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Tag("tier2")
    @Tag("security")
    void strongWritesContinueWithoutAnElection(int write) {
        StrongScript strong = StrongScript.of(3, write, NodeSetup.DEFAULT);
        SimCluster cluster = strong.script.cluster;
        strong.runForMillis(15_000); // leadership returns to the first replicas
        List<String> before = terms(cluster);
        assertThat(before).isNotEmpty();

        for (int round = 0; round < 9; round++) {
            cluster.network.outdateLinks(cluster.machines.get(round % 3).name);
            long until = strong.nowMillis() + 300;
            while (strong.nowMillis() < until) {
                strong.put(strong.key, "round " + round);
            }
            assertThat(cluster.network.outdatedLinkEnds()).isZero();
        }

        assertThat(terms(cluster)).isEqualTo(before);
        assertThat(strong.get(strong.key)).containsExactly("round 8");
        for (SimMachine machine : cluster.machines) {
            PeerCounters counters = StrongScript.core(machine).peers().counters();
            assertThat(counters.linksRenewed.sum()).isGreaterThanOrEqualTo(12);
            assertThat(counters.requestsLost.sum() + counters.requestsTimedOut.sum())
                    .isZero();
        }
    }

    private static List<String> terms(SimCluster cluster) {
        return cluster.machines.stream()
                .flatMap(machine -> StrongScript.core(machine).groups().led().stream()
                        .map(group -> machine.name + " leads " + group.partition() + " in " + group.epoch() + "."
                                + group.election()))
                .toList();
    }

    @Test
    @Tag("lengthy")
    void allGuaranteesHoldWithRandomRenewalsUnderFaults() {
        LongAdder renewed = new LongAdder();
        SimRuns runs = SimRuns.of(
                SimRuns.Kind.GROUPS,
                SimRuns.FIRST_SEED,
                SEEDS,
                seed -> Simulation.run(SimPlan.of(seed).withPolicy(Policy.GROUPS), new RandomRenewals(renewed), false),
                line -> {});

        assertThat(runs.failures().stream().map(Simulation.Result::describe)).isEmpty();
        assertThat(renewed.sum()).isGreaterThan(SEEDS * 20L);
    }

    private record RandomRenewals(LongAdder renewed) implements SimExtension {
        @Override
        public void start(SimCluster cluster, Clients clients) {
            renewLater(cluster, cluster.newRandom("renewals"));
        }

        private static void renewLater(SimCluster cluster, RandomGenerator random) {
            cluster.world.at(random.nextInt(300) * 1_000_000L, () -> {
                cluster.network.outdateLinks(cluster.machines.get(random.nextInt(cluster.machines.size())).name);
                renewLater(cluster, random);
            });
        }

        @Override
        public void finish(List<SimMachine> serving, Function<List<SimOperation>, Optional<String>> checks) {
            serving.stream()
                    .flatMap(machine -> Stream.ofNullable(machine.core()))
                    .forEach(core ->
                            renewed.add(core.peers().counters().linksRenewed.sum()));
        }
    }
}
