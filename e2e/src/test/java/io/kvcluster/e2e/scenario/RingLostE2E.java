package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.RingWatch;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ring's ConfigMap is deleted and rolled back to an older version, both in a settled cluster and during moves. */
@Scenario
@Tag(Scenario.LENGTHY)
final class RingLostE2E {
    private static final Duration LIMIT = Duration.ofMinutes(6);

    private final Target target;

    RingLostE2E(Target target) {
        this.target = target;
    }

    @Test
    void theRingIsRestoredFromTheMembersAndNoEpochForks() {
        Cluster cluster = new Cluster(target, "ringlost");
        cluster.apply(Spec.of(target).without("topology").with("partitions", 32));
        cluster.awaitSettled();
        try (RingWatch record = RingWatch.of(cluster);
                Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("ringlost"))) {
            delete(cluster);
            awaitRing(cluster, 1);
            ConfigMap old = cluster.ringMap().orElseThrow();

            cluster.resource().scale(5);
            awaitMoves(cluster);
            delete(cluster);
            awaitMoves(cluster);
            rollBack(cluster, old);
            cluster.awaitStatus(
                    "scaled up",
                    LIMIT,
                    status -> status.operation() == null && status.members().size() == 5);
            cluster.awaitSettled(LIMIT);
            long epoch = cluster.status().orElseThrow().ring().epoch();
            rollBack(cluster, old);
            awaitRing(cluster, epoch);
            cluster.awaitSettled();
            assertThat(cluster.status().orElseThrow().ring().epoch()).isEqualTo(epoch);

            TrafficReport report = traffic.stop();
            assertThat(report.failures()).isEmpty();
            assertThat(record.forks()).isEmpty();
            assertThat(record.versions())
                    .extracting(RingWatch.Version::epoch)
                    .as("the first and the last epoch were recorded")
                    .contains(1L, epoch);
        }
        cluster.delete();
    }

    private static void awaitMoves(Cluster cluster) {
        int done = cluster.status()
                .map(status ->
                        status.operation() == null ? 0 : status.operation().copiesDone())
                .orElse(0);
        cluster.awaitStatus(
                "more of its copies made",
                LIMIT,
                status -> status.operation() == null
                        || status.operation().copiesDone() > done + 2
                                && status.operation().partitionsMoving() > 0);
    }

    private static void awaitRing(Cluster cluster, long epoch) {
        cluster.awaitStatus(
                "ring of epoch " + epoch,
                status -> cluster.ringMap()
                        .flatMap(RingWatch::version)
                        .filter(version -> version.epoch() == epoch)
                        .isPresent());
    }

    private void delete(Cluster cluster) {
        target.client()
                .configMaps()
                .inNamespace(target.namespace())
                .withName(cluster.name() + "-ring")
                .delete();
    }

    /** Overwrites the ConfigMap regardless of concurrent operator writes, as restoring a backup would. */
    private void rollBack(Cluster cluster, ConfigMap old) {
        target.client()
                .configMaps()
                .inNamespace(target.namespace())
                .withName(cluster.name() + "-ring")
                .patch(PatchContext.of(PatchType.JSON_MERGE), Serialization.asJson(Map.of("data", old.getData())));
    }
}
