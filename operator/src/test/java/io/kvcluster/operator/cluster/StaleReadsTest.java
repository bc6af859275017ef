package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random operations with operator restarts while the cache of each kind lags independently. No write may violate a
 * safety rule of {@link ClusterSimulator}, and the cluster must converge once the caches are current.
 */
@Tag("lengthy")
class StaleReadsTest {
    private static final int SEEDS = 60;
    private static final List<String> SPECS = List.of(
            "{replicas: 3, partitions: 16, storage: {reclaim: Delete, size: 20Gi}}",
            "{replicas: 4, partitions: 16, storage: {reclaim: Delete, size: 20Gi}}",
            "{replicas: 6, partitions: 16, storage: {reclaim: Delete, size: 20Gi}}",
            "{replicas: 5, replicationFactor: 2, partitions: 16, storage: {reclaim: Delete, size: 20Gi}}",
            "{replicas: 4, partitions: 16, quorums: {read: 1, write: 3}, storage: {reclaim: Delete, size: 20Gi}}",
            "{replicas: 3, partitions: 16, defaultConsistency: Quorum, storage: {reclaim: Delete, size: 20Gi}}",
            "{replicas: 5, partitions: 16, storage: {reclaim: Quarantine, size: 20Gi}}",
            "{replicas: 3, partitions: 16, storage: {reclaim: Delete, size: 20Gi},"
                    + " podTemplate: {metadata: {annotations: {round: two}}}}");

    @Test
    void everyOperationConvergesDespiteStaleCaches() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Random chance = new Random(seed);
            String story = "seed " + seed;
            ClusterSimulator stage =
                    ClusterSimulator.settled("{replicas: 4, partitions: 16}").useLaggingCaches(chance);
            try {
                for (int change = 0; change < 3; change++) {
                    String spec = SPECS.get(chance.nextInt(SPECS.size()));
                    int passes = chance.nextInt(40);
                    story += "; " + spec + " for " + passes + " passes";
                    stage.applySpec(spec).reconcileTimes(passes);
                    if (chance.nextInt(3) == 0) {
                        story += "; the operator restarts";
                        stage.restartOperator().useLaggingCaches(chance);
                    }
                }
                String last = SPECS.get(chance.nextInt(4));
                story += "; at last " + last;
                stage.applySpec(last).reconcileTimes(30);
                stage.useCurrentCaches().run();
                release(stage);
                stage.run();
                assertThat(stage.waits()).isEmpty();
                assertThat(stage.status().phase()).isEqualTo("Ready");
                assertThat(stage.pods()).hasSize(stage.world.cluster().getSpec().replicas());
                assertThat(stage.ring().members())
                        .hasSize(stage.world.cluster().getSpec().replicas());
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(story + "; done " + stage.executedSteps, e);
            }
        }
    }

    /** Releases all quarantined PVCs, as an administrator would. */
    private static void release(ClusterSimulator stage) {
        List.copyOf(stage.world.claims().keySet())
                .forEach(claim -> stage.world.claim(claim.substring("data-".length()), ClusterSimulator::released));
    }
}
