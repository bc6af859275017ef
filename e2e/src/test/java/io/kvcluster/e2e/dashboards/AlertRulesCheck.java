package io.kvcluster.e2e.dashboards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which clusters the alerts fire for, given fixed metrics. Needs Prometheus, like {@link DashboardsCheck}. */
final class AlertRulesCheck {
    private static final Duration SCRAPES = Duration.ofSeconds(30);

    /** One cluster that is stopped, one that misses a member, one that is unavailable, and one that is healthy. */
    private static final String OPERATOR = """
            # TYPE kvcluster_operator_members gauge
            kvcluster_operator_members{namespace="a",cluster="stopped"} 3
            kvcluster_operator_members{namespace="a",cluster="short"} 3
            kvcluster_operator_members{namespace="a",cluster="well"} 3
            # TYPE kvcluster_operator_members_live gauge
            kvcluster_operator_members_live{namespace="a",cluster="stopped"} 0
            kvcluster_operator_members_live{namespace="a",cluster="short"} 2
            kvcluster_operator_members_live{namespace="a",cluster="well"} 3
            # TYPE kvcluster_operator_stopped gauge
            kvcluster_operator_stopped{namespace="a",cluster="stopped"} 1
            kvcluster_operator_stopped{namespace="a",cluster="short"} 0
            kvcluster_operator_stopped{namespace="a",cluster="well"} 0
            kvcluster_operator_stopped{namespace="a",cluster="failing"} 0
            # TYPE kvcluster_operator_available gauge
            kvcluster_operator_available{namespace="a",cluster="stopped"} 0
            kvcluster_operator_available{namespace="a",cluster="short"} 1
            kvcluster_operator_available{namespace="a",cluster="well"} 1
            kvcluster_operator_available{namespace="a",cluster="failing"} 0
            """;

    /** A node with every Raft problem, and a healthy one. */
    private static final String NODES = """
            kvstore_groups_without_leader{cluster="failing"} 2
            kvstore_groups_without_leader{cluster="well"} 0
            kvstore_groups_stalled{cluster="failing"} 1
            kvstore_groups_stalled{cluster="well"} 0
            kvstore_groups_incomplete{cluster="failing"} 2
            kvstore_groups_incomplete{cluster="well"} 0
            kvstore_transaction_oldest_lock_seconds{cluster="failing"} 31
            kvstore_transaction_oldest_lock_seconds{cluster="well"} 2
            kvstore_receipt_bytes{cluster="failing"} 90
            kvstore_receipt_bytes{cluster="well"} 50
            kvstore_receipt_quota_bytes{cluster="failing"} 100
            kvstore_receipt_quota_bytes{cluster="well"} 100
            kvstore_raft_memory_bytes{cluster="failing"} 95
            kvstore_raft_memory_bytes{cluster="well"} 50
            kvstore_resp_overdue_scripts{cluster="failing"} 1
            kvstore_resp_overdue_scripts{cluster="well"} 0
            kvstore_resp_refusals_total{cluster="failing",command="flushdb",cause="allowFlushAll"} 1
            kvstore_raft_memory_limit_bytes{cluster="failing"} 100
            kvstore_raft_memory_limit_bytes{cluster="well"} 100
            """;

    @Test
    void alertsFireForFailingClustersAndNotForHealthyOrStoppedOnes(@TempDir Path folder) throws IOException {
        try (MetricsPage page = new MetricsPage(OPERATOR + NODES);
                Prometheus prometheus =
                        Prometheus.start(folder, List.of(new Prometheus.ScrapeTarget(page.address(), "{}")))) {
            await("the operator is scraped")
                    .atMost(SCRAPES)
                    .until(() -> !prometheus.query("kvcluster_operator_stopped").isEmpty());
            Set<String> told = new TreeSet<>();
            for (Observability.Query alert : Observability.alerts()) {
                prometheus
                        .query(alert.text())
                        .forEach(sample -> told.add(alert.source() + " "
                                + sample.at("/metric/cluster").asText()));
            }
            assertThat(told)
                    .containsExactly(
                            "KvClusterUnavailable failing",
                            "KvGroupsIncomplete failing",
                            "KvGroupsStalled failing",
                            "KvGroupsWithoutLeader failing",
                            "KvOperatorMemberLost short",
                            "KvRaftMemoryHigh failing",
                            "KvReceiptsNearQuota failing",
                            "KvRedisCommandsRefused failing",
                            "KvScriptStuck failing",
                            "KvTransactionStuck failing");
        }
    }

    /** Failures that last for hours, in the simulated time of promtool, which is installed beside Prometheus. */
    @ParameterizedTest
    @ValueSource(
            strings = {"cluster-down.yaml", "backup.yaml", "link.yaml", "security.yaml", "index.yaml", "warm-up.yaml"})
    void alertsFollowTheirTimelines(String file) throws IOException, InterruptedException {
        Process promtool = new ProcessBuilder(
                        Prometheus.binary().resolveSibling("promtool").toString(),
                        "test",
                        "rules",
                        "src/test/resources/alerts/" + file)
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }
}
