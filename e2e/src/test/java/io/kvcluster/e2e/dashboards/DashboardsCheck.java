package io.kvcluster.e2e.dashboards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.link.Regions;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every query of every dashboard, and every selector of every alert, returns data from a real Prometheus that scrapes a real
 * cluster under load. Needs a Prometheus ({@code -De2e.prometheus=}); {@code make dashboards-check} runs it.
 */
@Scenario
final class DashboardsCheck {
    private static final Duration SCRAPES = Duration.ofMinutes(5);

    private final Target target;

    DashboardsCheck(Target target) {
        this.target = target;
    }

    @Test
    void everyQueryReturnsData(@TempDir Path folder) throws IOException {
        Cluster cluster = Cluster.shared(target);
        try (BackedUpCluster backedUp = new BackedUpCluster(target);
                Regions regions = Regions.direct(target);
                Prometheus prometheus = Prometheus.start(folder, scrapedWithLink(cluster, regions));
                Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("watched"))) {
            backedUp.awaitBackup();
            List<Observability.Query> empty = new ArrayList<>(Observability.panels());
            await("every query has data")
                    .atMost(SCRAPES)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> {
                        empty.removeIf(query -> hasNumber(prometheus.query(query.withVariables())));
                        return empty.isEmpty() && traffic.acknowledged() >= 500;
                    });
            Observability.annotations().forEach(query -> prometheus.query(query.withVariables()));
            alertsSeeTheirMetrics(prometheus);
            List<String> firing = firing(prometheus);
            assertThat(firing).as("alerts on a healthy cluster").isEmpty();
        }
    }

    @Test
    void eachOperationCountsOnceAndFailedConditionsDoNotLowerAvailability(@TempDir Path folder) throws IOException {
        Cluster cluster = Cluster.shared(target);
        List<NodeClient> nodes = cluster.nodes();
        try (Prometheus prometheus = Prometheus.start(folder, scraped(cluster))) {
            awaitScrape(prometheus, nodes.size());
            String all = "sum(kvstore_operations_total)";
            String strong = "sum(kvstore_operations_total{consistency_level='strong',operation='put',outcome='ok'})";
            String failed = "sum(kvstore_operations_total{outcome='condition_failed'})";
            String byLabel = "kvstore_operations_total > 0";
            JsonNode before = prometheus.query(byLabel);
            double allBefore = prometheus.number(all);
            double strongBefore = prometheus.number(strong);
            double failedBefore = prometheus.number(failed);

            for (int i = 0; i < 30; i++) {
                assertThat(nodes.get(i % nodes.size())
                                .put("counted-" + i, "v", "consistency=strong")
                                .status())
                        .isEqualTo(200);
            }
            awaitScrape(prometheus, nodes.size());
            assertThat(prometheus.number(strong) - strongBefore).isEqualTo(30);
            assertThat(prometheus.number(all) - allBefore)
                    .as("the change from %s to %s", before, prometheus.query(byLabel))
                    .isEqualTo(30);

            // Every node gets a failed condition and a quorum read and write of a key that a Raft group owns.
            for (NodeClient node : nodes) {
                assertThat(node.put("counted-0", "w", "if-version=0").status()).isEqualTo(412);
                assertThat(node.get("counted-1", "consistency=quorum").status()).isEqualTo(200);
                assertThat(node.put("counted-2", "w", "consistency=quorum").status())
                        .isEqualTo(200);
            }
            awaitScrape(prometheus, nodes.size());
            assertThat(prometheus.number(failed) - failedBefore).isEqualTo(nodes.size());
            assertThat(prometheus.number(all) - allBefore).isEqualTo(30 + 3 * nodes.size());
            assertThat(prometheus.number(Observability.panel("kvstore-cap: Availability, last 5 min")
                            .withVariables()))
                    .isCloseTo(1, within(1e-9));
        }
    }

    @Test
    void otherProcessesAreNotShown(@TempDir Path folder) throws IOException {
        Cluster cluster = Cluster.shared(target);
        try (MetricsPage other = new MetricsPage("""
                process_resident_memory_bytes 1e15
                process_cpu_seconds_total 1
                jvm_memory_used_bytes{area="heap"} 1
                jvm_gc_collection_seconds_sum 1
                """)) {
            List<Prometheus.ScrapeTarget> scraped = scraped(cluster);
            scraped.add(new Prometheus.ScrapeTarget(other.address(), "{pod: other}"));
            scraped.add(
                    new Prometheus.ScrapeTarget(other.address(), "{namespace: shop, cluster: postgres, pod: other}"));
            try (Prometheus prometheus = Prometheus.start(folder, scraped)) {
                await("the other targets have rates")
                        .atMost(SCRAPES)
                        .until(() -> prometheus
                                        .query("rate(process_cpu_seconds_total{pod='other'}[30s])")
                                        .size()
                                == 2);
                assertThat(Observability.panels())
                        .allSatisfy(panel -> assertThat(
                                        prometheus.query(panel.withVariables()).findValuesAsText("pod"))
                                .as(panel.source())
                                .doesNotContain("other"));
                assertThat(prometheus.number(Observability.panel("kvstore-performance: Total memory")
                                .withVariables()))
                        .isStrictlyBetween(0.0, 1e15);
            }
        }
    }

    @Test
    void aTotalOutageRaisesACriticalAlertWithoutTheOperatorAndADeletedClusterDoesNot(@TempDir Path folder)
            throws IOException {
        Cluster broken = new Cluster(target, "broken");
        Cluster deleted = new Cluster(target, "deleted");
        List<Cluster> clusters = List.of(broken, deleted);
        clusters.forEach(cluster -> cluster.apply(Spec.single(target).with("partitions", 8)));
        clusters.forEach(Cluster::awaitSettled);
        List<Prometheus.ScrapeTarget> both = scraped(deleted);
        both.addAll(nodesOf(broken));
        try (Prometheus nodesOnly = Prometheus.start(Files.createDirectory(folder.resolve("nodes")), nodesOf(broken));
                Prometheus withOperator = Prometheus.start(Files.createDirectory(folder.resolve("all")), both)) {
            Observability.Query serving = Observability.panel("kvstore-cap: Ready nodes");
            await("the nodes and the operator are scraped")
                    .atMost(SCRAPES)
                    .until(() -> nodesOnly.number(serving.withVariables()) == 1
                            && withOperator.number(serving.withVariables()) == 2
                            && !withOperator
                                    .query("kvcluster_operator_stopped{cluster='deleted'}")
                                    .isEmpty());
            deleted.delete();
            deleted.awaitGone();
            broken.patchSpec("{\"image\": \"kvcluster/no-such-image:1\"}");

            String alert = "ALERTS{alertname='KvClusterDown',severity='critical',alertstate='firing'}";
            for (Prometheus prometheus : List.of(nodesOnly, withOperator)) {
                await("the alert fires")
                        .atMost(SCRAPES)
                        .until(() -> !prometheus.query(alert).isEmpty());
                assertThat(prometheus.query(alert).findValuesAsText("cluster")).containsExactly("broken");
                assertThat(prometheus.number(serving.withVariables())).isZero();
            }
        } finally {
            broken.delete();
            broken.awaitGone();
        }
    }

    /** Returns when every node has been scraped after this call. */
    private static void awaitScrape(Prometheus prometheus, int nodes) {
        String scraped = "timestamp(kvstore_ready) * 1000 > " + System.currentTimeMillis();
        await("a new scrape of every node")
                .atMost(SCRAPES)
                .until(() -> prometheus.query(scraped).size() == nodes);
    }

    private void alertsSeeTheirMetrics(Prometheus prometheus) {
        List<JsonNode> rules = prometheus.rules();
        assertThat(rules).hasSameSizeAs(Observability.alerts());
        assertThat(rules)
                .allSatisfy(rule -> assertThat(rule.get("health").textValue())
                        .as(rule.toString())
                        .isEqualTo("ok"));
        for (Observability.Query alert : Observability.alerts()) {
            prometheus.query(alert.text());
            alert.metrics().stream()
                    .filter(metric -> target.operatorConsole().isPresent() || !metric.startsWith("kvcluster_"))
                    .forEach(metric -> assertThat(prometheus.query("count(" + metric + ")"))
                            .as(alert + " reads " + metric)
                            .isNotEmpty());
        }
    }

    private static List<String> firing(Prometheus prometheus) {
        List<String> names = new ArrayList<>();
        prometheus
                .query("ALERTS{alertstate=\"firing\"}")
                .forEach(alert -> names.add(alert.at("/metric/alertname").textValue()));
        return names;
    }

    /** Returns true if some sample is not NaN. A result of 0 / 0 would leave the panel empty. */
    private static boolean hasNumber(JsonNode samples) {
        return samples.valueStream()
                .anyMatch(sample -> !sample.at("/value/1").textValue().equals("NaN"));
    }

    private List<Prometheus.ScrapeTarget> scraped(Cluster cluster) {
        List<Prometheus.ScrapeTarget> all = nodesOf(cluster);
        target.operatorConsole()
                .ifPresent(console -> all.add(new Prometheus.ScrapeTarget(console.getAuthority(), "{}")));
        return all;
    }

    /** Creates two linked clusters and adds the primary's node, because nodes without a link export no link metrics. It also uses TLS, for the certificate metrics. */
    private List<Prometheus.ScrapeTarget> scrapedWithLink(Cluster cluster, Regions regions) {
        regions.create(
                Spec.single(target)
                        .with("partitions", 8)
                        .with("security", Map.of("peerTls", "Required"))
                        .with("resp", Map.of()),
                Spec.single(target).with("partitions", 8),
                List.of());
        List<Prometheus.ScrapeTarget> all = scraped(cluster);
        all.addAll(nodesOf(regions.east()));
        return all;
    }

    private List<Prometheus.ScrapeTarget> nodesOf(Cluster cluster) {
        List<Prometheus.ScrapeTarget> all = new ArrayList<>();
        for (NodeClient node : cluster.nodes()) {
            URI page = node.address().http();
            all.add(new Prometheus.ScrapeTarget(
                    page.getAuthority(),
                    "{namespace: " + target.namespace() + ", cluster: " + cluster.name() + ", pod: " + node.name()
                            + "}"));
        }
        return all;
    }
}
