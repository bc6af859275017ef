package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Partition;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.history.HistoryChecker.CheckResults;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One node is isolated from the other two. If clients can still reach it, its responses are checked. A target may also
 * isolate the whole machine from the clients, which is equally valid.
 */
@Scenario
@Tag(Ability.NEEDS_PARTITION)
@Tag(Scenario.LENGTHY)
final class NodePartitionedE2E {
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(5);
    private static final int OPERATIONS = 400;

    private final Target target;

    NodePartitionedE2E(Target target) {
        this.target = target;
    }

    @Test
    void oneNodeCutOffByAPartitionServesNoQuorumWhileTheMajorityDoes() {
        // Throws if the checker accepts a known-bad history.
        HistoryChecker checker = HistoryChecker.linearizable();
        Cluster cluster = Cluster.shared(target);
        List<NodeClient> nodes = cluster.nodes();
        NodeClient isolated = nodes.getLast();
        List<NodeClient> majority = nodes.subList(0, nodes.size() - 1);
        assertThat(isolated.put("partition", "before", "consistency=all").status())
                .isEqualTo(200);
        FaultInterval partition;
        TrafficReport report;
        try (Traffic traffic = Traffic.start(cluster, TrafficPlan.hot("partitioned"))) {
            traffic.awaitAcknowledged(OPERATIONS, target.patience());
            partition = FaultInterval.measure("partition of " + isolated.name(), () -> {
                target.partition(isolated.name(), Partition.BOTH_WAYS);
                try {
                    whileCutOff(traffic, isolated, majority);
                } finally {
                    target.heal(isolated.name());
                }
            });
            cluster.awaitSettled();
            traffic.awaitMore(OPERATIONS, target.patience());
            report = traffic.stop();
        }
        Results.of("node-partitioned", target)
                .with(
                        "seconds",
                        Duration.ofNanos(partition.toNanos() - partition.fromNanos())
                                        .toMillis()
                                / 1e3)
                .with("operations", report.operations().size())
                .with("acknowledged", report.acknowledged())
                .with("unknown", report.unknown())
                .with(
                        "firstSuccessAfterHealMillis",
                        report.firstSuccessAfter(partition).toMillis())
                .with("longestGapMillis", report.longestGap().toMillis())
                .publish();
        CheckResults results = checker.check(report.history());
        assertThat(results.passed()).as("%s", results).isTrue();
        assertThat(report.unknownOutside(List.of(partition), GRACE_PERIOD)).isEmpty();
        assertThat(report.failuresBegunBefore(partition)).hasSizeLessThanOrEqualTo(12);
        for (NodeClient node : cluster.nodes()) {
            assertThat(node.get("partition", "consistency=quorum").value()).isEqualTo("during");
        }
    }

    private void whileCutOff(Traffic traffic, NodeClient isolated, List<NodeClient> majority) {
        await("the majority knows that " + isolated.name() + " is cut off")
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(() -> majority.stream()
                        .allMatch(node -> node.statusOf(isolated.name()).equals("DOWN")));
        NodeClient.Response put = majority.getFirst().put("partition", "during", "consistency=quorum");
        assertThat(put.status()).as("%s", put).isEqualTo(200);
        assertThat(majority.getLast().get("partition", "consistency=quorum").value())
                .isEqualTo("during");
        traffic.awaitMore(OPERATIONS, target.patience());
        try {
            await(isolated.name() + " knows that it is cut off")
                    .atMost(target.patience())
                    .pollInterval(Cluster.POLL)
                    .until(() -> majority.stream()
                            .allMatch(node -> isolated.statusOf(node.name()).equals("DOWN")));
            NodeClient.Response refused = isolated.put("partition", "alone", "consistency=quorum");
            assertThat(refused.reason()).as("%s", refused).isEqualTo("NOT_ENOUGH_REPLICAS");
            assertThat(isolated.get("partition", "consistency=quorum").reason()).isEqualTo("NOT_ENOUGH_REPLICAS");
            assertThat(isolated.get("partition", "consistency=local").value()).isEqualTo("before");
        } catch (UncheckedIOException unreachable) {
            // The whole machine is isolated, including from this test.
            assertThat(target.name()).as("%s", unreachable).isNotEqualTo("local");
        }
    }
}
