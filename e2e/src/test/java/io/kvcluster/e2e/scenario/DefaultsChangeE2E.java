package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.Level;
import io.kvcluster.crd.Blocker;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The default level and the conflict policy are stored in the ring, so they change on every node under load, without a
 * restart.
 */
@Scenario
@Tag(Scenario.LENGTHY)
final class DefaultsChangeE2E {
    /** Uses enough keys that writes without a context do not reach the sibling limit. */
    private static final TrafficPlan LOAD =
            new TrafficPlan("defaults", 6, 600, Duration.ofMillis(50), Level.DEFAULT, Duration.ofSeconds(5), 50, 5);

    private final Target target;
    private final Cluster cluster;

    DefaultsChangeE2E(Target target) {
        this.target = target;
        this.cluster = new Cluster(target, "defaults");
    }

    @Test
    void theDefaultLevelAndTheConflictPolicyChangeUnderLoadWithoutARestartOrAFailedOperation() {
        cluster.apply(Spec.of(target));
        cluster.awaitSettled();
        Map<String, String> pods = cluster.incarnations();
        assertThat(defaultLevelOnEachNode()).containsOnly("quorum");
        assertThat(siblingsAfterConcurrentWrites("before")).isEqualTo(1);

        try (Traffic traffic = Traffic.start(cluster, LOAD)) {
            traffic.awaitAcknowledged(100, target.patience());
            long begin = System.nanoTime();
            cluster.patchSpec("{\"defaultConsistency\": \"Eventual\", \"conflictResolution\": \"Siblings\"}");
            awaitEpoch(2);
            Duration taken = Duration.ofNanos(System.nanoTime() - begin);
            assertThat(defaultLevelOnEachNode()).containsOnly("eventual");
            assertThat(siblingsAfterConcurrentWrites("siblings")).isEqualTo(2);

            traffic.awaitMore(100, target.patience());
            cluster.patchSpec("{\"defaultConsistency\": \"All\", \"conflictResolution\": \"LastWriterWins\"}");
            acceptTheLossOfSiblings();
            awaitEpoch(5);
            assertThat(defaultLevelOnEachNode()).containsOnly("all");
            assertThat(siblingsAfterConcurrentWrites("after")).isEqualTo(1);
            assertThat(siblingsOf("siblings"))
                    .as("existing siblings resolve to one value")
                    .isEqualTo(1);

            traffic.awaitMore(100, target.patience());
            cluster.patchSpec("{\"defaultConsistency\": \"Strong\"}");
            awaitEpoch(6);
            assertThat(defaultLevelOnEachNode()).containsOnly("strong");

            traffic.awaitMore(100, target.patience());
            TrafficReport report = traffic.stop();
            Results.of("defaults-change", target)
                    .with("secondsToEveryNode", taken.toMillis() / 1e3)
                    .with("operations", report.operations().size())
                    .with("failed", report.failures().size())
                    .with("longestGapMillis", report.longestGap().toMillis())
                    .publish();
            assertThat(report.failures()).isEmpty();
            assertThat(report.acknowledged())
                    .as("minimum load for a meaningful run")
                    .isGreaterThanOrEqualTo(300);
        }
        assertThat(cluster.incarnations()).isEqualTo(pods);
        cluster.awaitSettled();
        cluster.delete();
    }

    private void acceptTheLossOfSiblings() {
        awaitEpoch(4);
        cluster.awaitStatus("held by siblings", _ -> lossRemedy().isPresent());
        assertThat(siblingsOf("siblings")).as("while the change is held").isEqualTo(2);
        String remedy = lossRemedy().orElseThrow();
        cluster.annotate("kvcluster.io/accept-loss", remedy.substring(remedy.lastIndexOf('=') + 1));
    }

    private Optional<String> lossRemedy() {
        return cluster.blockers().stream()
                .filter(blocker -> blocker.check().equals("LossNotConfirmed"))
                .map(Blocker::remedy)
                .findFirst();
    }

    private void awaitEpoch(long epoch) {
        cluster.awaitStatus(
                "at epoch " + epoch,
                status -> status.ring() != null && status.ring().epoch() == epoch);
        await("every node uses epoch " + epoch)
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(() -> cluster.nodes().stream()
                        .allMatch(node ->
                                node.getPath("/ring").json().path("epoch").asLong() == epoch));
    }

    private List<String> defaultLevelOnEachNode() {
        cluster.nodes().getFirst().put("level", "x", "consistency=all");
        return cluster.nodes().stream()
                .map(node -> node.get("level", "").json().path("consistency").asText())
                .toList();
    }

    private int siblingsAfterConcurrentWrites(String key) {
        NodeClient node = cluster.nodes().getFirst();
        String base = node.put(key, "base", "consistency=all").context();
        node.putAfter(base, key, "one", "consistency=all");
        node.putAfter(base, key, "other", "consistency=all");
        return siblingsOf(key);
    }

    private int siblingsOf(String key) {
        NodeClient.Response read = cluster.nodes().getFirst().get(key, "consistency=all");
        assertThat(read.status()).as("%s", read).isEqualTo(200);
        return Math.max(1, read.json().path("siblings").size());
    }
}
