package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.crd.Blocker;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Acknowledged;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.history.HistoryChecker.CheckResults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A member's pod and PVC are deleted. The new store is filled from the other replicas, and must not serve a partition
 * before its transfer completes.
 */
@Scenario
@Tag(Scenario.TIER_2)
final class LostDiskE2E {
    private static final Duration LIMIT = Duration.ofMinutes(6);
    private static final int PARTITIONS = 32;

    private final Target target;

    LostDiskE2E(Target target) {
        this.target = target;
    }

    @Test
    void aReplacedVolumeIsRefilledBeforeItServesReads() {
        HistoryChecker checker = HistoryChecker.linearizable();
        Cluster cluster = new Cluster(target, "lost");
        cluster.apply(Spec.of(target).with("partitions", PARTITIONS));
        cluster.awaitSettled();
        String victim = cluster.podNames().getLast();
        String old = cluster.storeOf(victim);
        PreloadedKeys.fill(cluster);
        LargestOperation peak = new LargestOperation();
        Duration restored;
        try (Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("lost"))) {
            traffic.awaitMore(200, target.patience());
            FaultInterval loss = FaultInterval.measure(
                    "loss of the disk of " + victim, () -> LostVolumes.lose(cluster, List.of(victim)));
            await("the restored replicas of " + victim)
                    .atMost(LIMIT)
                    .pollInterval(Cluster.POLL)
                    .until(() -> cluster.status()
                            .filter(status -> {
                                peak.observe(status);
                                assertThat(status.blockedBy())
                                        .extracting(Blocker::remedy)
                                        .doesNotContain("correct the spec");
                                return Replacement.isReplacedInPod(status, victim, old);
                            })
                            .isPresent());
            restored = Duration.ofNanos(System.nanoTime() - loss.toNanos());
            cluster.awaitSettled(LIMIT);
            traffic.awaitMore(200, target.patience());
            TrafficReport report = traffic.stop();
            Map<String, Acknowledged> newest = traffic.newestAcknowledged();
            long bytes = peak.bytes();
            Results.of("lost-disk", target)
                    .with("partitions", PARTITIONS)
                    .with("secondsToFullCopies", restored.toMillis() / 1e3)
                    .with("bytes", bytes)
                    .with("secondsPerGiB", bytes == 0 ? 0 : restored.toMillis() / 1e3 * (1L << 30) / bytes)
                    .with("operations", report.operations().size())
                    .with("failedInFlight", report.failures().size())
                    .with("firstSuccessMillis", report.firstSuccessAfter(loss).toMillis())
                    .with("longestGapMillis", report.longestGap().toMillis())
                    .with("p99Micros", report.percentileMicros(99))
                    .publish();
            OperationsInFlight.assertNothingElseFailed(report, loss);
            PreloadedKeys.assertPresent(cluster, newest);
            CheckResults results = checker.check(report.history());
            assertThat(results.passed()).as("%s", results).isTrue();
        }
        TransferLog.of(cluster, victim).assertCompleteBeforeServing(PARTITIONS);
        cluster.delete();
    }
}
