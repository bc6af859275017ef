package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Acknowledged;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.history.HistoryChecker.CheckResults;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Members are added and removed under load. No operation may fail, no acknowledged write may be lost, and no quorum
 * read may be stale.
 */
@Scenario
@Tag(Scenario.TIER_2)
final class ScaleE2E {
    private static final Duration LIMIT = Duration.ofMinutes(6);

    private final Target target;

    ScaleE2E(Target target) {
        this.target = target;
    }

    /** The measurements of one scale-up or scale-down. */
    private record ScaleResult(Duration taken, int copies, long bytes, long epochs) {}

    @Test
    @Tag(Scenario.LENGTHY)
    void threeMembersBecomeSixAndThreeAgainAndNoOperationFails() {
        HistoryChecker checker = HistoryChecker.linearizable();
        Cluster cluster = cluster("scaled");
        Map<String, String> before = cluster.incarnations();
        PreloadedKeys.fill(cluster);
        try (Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("scaled"))) {
            traffic.awaitMore(100, target.patience());
            ScaleResult up = scale(cluster, 6);
            assertThat(cluster.incarnations())
                    .as("no pod restarts during the scale-up")
                    .containsAllEntriesOf(before);
            traffic.awaitMore(100, target.patience());
            ScaleResult down = scale(cluster, 3);
            traffic.awaitMore(100, target.patience());
            assertThat(cluster.incarnations()).isEqualTo(before);
            TrafficReport report = traffic.stop();
            Map<String, Acknowledged> newest = traffic.newestAcknowledged();
            Results.of("scale", target)
                    .with("partitions", cluster.status().orElseThrow().ring().partitions())
                    .with("secondsUp", up.taken().toMillis() / 1e3)
                    .with("copiesUp", up.copies())
                    .with("millisPerCopyUp", up.taken().toMillis() / Math.max(1, up.copies()))
                    .with("bytesPerCopyUp", up.bytes() / Math.max(1, up.copies()))
                    .with("epochsUp", up.epochs())
                    .with("secondsDown", down.taken().toMillis() / 1e3)
                    .with("copiesDown", down.copies())
                    .with("bytesPerCopyDown", down.bytes() / Math.max(1, down.copies()))
                    .with("epochsDown", down.epochs())
                    .with("operations", report.operations().size())
                    .with("failed", report.failures().size())
                    .with("longestGapMillis", report.longestGap().toMillis())
                    .with("p50Micros", report.percentileMicros(50))
                    .with("p99Micros", report.percentileMicros(99))
                    .publish();
            assertThat(report.failures()).isEmpty();
            PreloadedKeys.assertPresent(cluster, newest);
            CheckResults results = checker.check(report.history());
            assertThat(results.passed()).as("%s", results).isTrue();
        }
        assertThat(cluster.claims()).as("reclaim Delete").hasSize(3);
        cluster.delete();
    }

    @Test
    @Tag(Scenario.LENGTHY)
    void aCancelledScaleUpRestoresTheOriginalMembers() {
        Cluster cluster = cluster("cancelled");
        Map<String, String> before = cluster.incarnations();
        PreloadedKeys.fill(cluster);
        try (Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("cancelled"))) {
            traffic.awaitMore(100, target.patience());
            cluster.resource().scale(5);
            cluster.awaitStatus(
                    "half-way",
                    status -> status.operation() != null
                            && status.operation().copiesDone() > 0
                            && status.operation().partitionsMoving() > 0);
            ScaleResult back = scale(cluster, 3);
            traffic.awaitMore(100, target.patience());
            TrafficReport report = traffic.stop();
            Map<String, Acknowledged> newest = traffic.newestAcknowledged();
            Results.of("scale-cancelled", target)
                    .with("secondsBack", back.taken().toMillis() / 1e3)
                    .with("operations", report.operations().size())
                    .with("failed", report.failures().size())
                    .publish();
            assertThat(report.failures()).isEmpty();
            PreloadedKeys.assertPresent(cluster, newest);
        }
        assertThat(cluster.incarnations()).isEqualTo(before);
        cluster.delete();
    }

    /** Changes the replication factor to 2, then back to 3 with different quorums. */
    @Test
    void replicationFactorAndQuorumsChangeUnderLoad() {
        Cluster cluster = cluster("copies");
        PreloadedKeys.fill(cluster);
        try (Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("copies"))) {
            traffic.awaitMore(100, target.patience());
            cluster.patchSpec("{\"replicationFactor\": 2}");
            cluster.awaitSettled(LIMIT);
            traffic.awaitMore(100, target.patience());
            cluster.patchSpec("{\"replicationFactor\": 3, \"quorums\": {\"read\": 1, \"write\": 3}}");
            cluster.awaitSettled(LIMIT);
            traffic.awaitMore(100, target.patience());
            TrafficReport report = traffic.stop();
            Map<String, Acknowledged> newest = traffic.newestAcknowledged();
            assertThat(report.failures()).isEmpty();
            PreloadedKeys.assertPresent(cluster, newest);
        }
        assertThat(cluster.status().orElseThrow().quorums()).isEqualTo("1/3");
        cluster.delete();
    }

    private Cluster cluster(String name) {
        Cluster cluster = new Cluster(target, name);
        cluster.apply(Spec.of(target).with("partitions", 32));
        cluster.awaitSettled();
        return cluster;
    }

    /** Scales through the scale subresource, like {@code kubectl scale}. */
    private ScaleResult scale(Cluster cluster, int members) {
        long epoch = cluster.status().orElseThrow().ring().epoch();
        LargestOperation largest = new LargestOperation();
        long begin = System.nanoTime();
        cluster.resource().scale(members);
        await("settled with " + members)
                .atMost(LIMIT)
                .pollInterval(Cluster.POLL)
                .until(() -> cluster.currentStatus()
                        .filter(status -> {
                            largest.observe(status);
                            return status.operation() == null
                                    && status.members().size() == members
                                    && status.ring().epoch() > epoch;
                        })
                        .isPresent());
        cluster.awaitSettled(LIMIT);
        Duration taken = Duration.ofNanos(System.nanoTime() - begin);
        assertThat(cluster.pods()).hasSize(members).allMatch((Pod pod) -> Cluster.isReady(pod));
        return new ScaleResult(
                taken,
                largest.transfers(),
                largest.bytes(),
                cluster.status().orElseThrow().ring().epoch() - epoch);
    }
}
