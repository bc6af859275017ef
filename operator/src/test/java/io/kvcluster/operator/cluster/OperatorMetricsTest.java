package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.SecuritySetup;
import io.kvcluster.operator.security.SecurityResult;
import io.kvcluster.operator.status.Statuses;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class OperatorMetricsTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final OperatorMetrics metrics = new OperatorMetrics(registry);
    private final FakeKubernetes world = FakeKubernetes.settled("{replicas: 3}");
    private final KvClusterStatus status = Statuses.of(world.observe(), List.of(), false, new MoveProgress.Complete());

    @Test
    void documentedMetricsMatchExportedMetrics() throws IOException {
        metrics.reconciled("done", Duration.ofMillis(1));
        metrics.step("MakeRing", "done");
        metrics.apiError(500);
        metrics.security(ClusterKey.of(world.cluster()), security(Map.of("node", FakeKubernetes.NOW)));
        metrics.cluster(ClusterKey.of(world.cluster()), status, false);
        TreeSet<String> names = new TreeSet<>();
        registry.scrape().forEach(snapshot -> names.add(snapshot.getMetadata().getPrometheusName()));
        assertThat(documented()).isEqualTo(names);
    }

    @Test
    void aClusterThatOnlyWarmsUpIsMarkedForTheAlert() {
        ClusterKey key = ClusterKey.of(world.cluster());
        metrics.cluster(key, status, false);
        assertThat(gauges()).containsEntry("kvcluster_operator_awaiting_warm_up", 0.0);
        world.expectedPods().forEach(world::warmingUp);
        metrics.cluster(key, Statuses.of(world.observe(), List.of(), false, new MoveProgress.Complete()), false);
        assertThat(gauges())
                .containsEntry("kvcluster_operator_available", 0.0)
                .containsEntry("kvcluster_operator_awaiting_warm_up", 1.0);
    }

    @Test
    void removesGaugesOfDeletedCluster() {
        ClusterKey key = ClusterKey.of(world.cluster());
        metrics.cluster(key, status, true);
        assertThat(gauges())
                .containsEntry("kvcluster_operator_members", 3.0)
                .containsEntry("kvcluster_operator_stopped", 1.0);
        metrics.forget(key);
        assertThat(gauges()).isEmpty();
    }

    @Test
    void exportsOnlyTheCertificatesThatExist() {
        ClusterKey key = ClusterKey.of(world.cluster());
        String expiry = "kvcluster_operator_certificate_expiry_timestamp_seconds";
        metrics.security(key, security(Map.of("server", FakeKubernetes.NOW)));
        assertThat(gauges())
                .containsEntry("kvcluster_operator_certificate_lifetime_seconds", 3600.0)
                .containsEntry(expiry, (double) FakeKubernetes.NOW.getEpochSecond())
                .containsEntry("kvcluster_operator_certificate_renewal_overdue", 1.0);
        metrics.security(key, security(Map.of()));
        assertThat(gauges()).doesNotContainKey(expiry);
        metrics.security(key, security(Map.of("ca", FakeKubernetes.NOW)));
        metrics.forget(key);
        assertThat(gauges()).isEmpty();
    }

    private static SecurityResult security(Map<String, Instant> expiries) {
        return new SecurityResult(
                SecuritySetup.NONE,
                Serialization.unmarshal("{}", SecurityState.class),
                null,
                false,
                "",
                "",
                List.of(),
                List.of(),
                expiries,
                Maps.transformValues(expiries, _ -> Duration.ofHours(1)),
                true);
    }

    @Test
    void theAvailableConditionIsExported() {
        ClusterKey key = ClusterKey.of(world.cluster());
        metrics.cluster(key, status, false);
        assertThat(gauges()).containsEntry("kvcluster_operator_available", 1.0);
        world.dead("demo-1").dead("demo-2");
        metrics.cluster(key, Statuses.of(world.observe(), List.of(), false, new MoveProgress.Complete()), false);
        assertThat(gauges()).containsEntry("kvcluster_operator_available", 0.0);
    }

    @Test
    void theInitialCopyIsExportedAndHidesNoOutage() {
        ClusterSimulator secondary =
                ClusterSimulator.justApplied(LinkFixture.secondary("", "")).run();
        assertCopyGauges(secondary, 1, 1);

        secondary.makeUnreachable("demo-1").makeUnreachable("demo-2").run();
        assertCopyGauges(secondary, 0, 1);

        assertCopyGauges(LinkFixture.linkedSecondary("", ""), 0, 0);
    }

    private void assertCopyGauges(ClusterSimulator cluster, double awaitingCopy, double linkCopying) {
        metrics.cluster(ClusterKey.of(world.cluster()), cluster.status(), false);
        assertThat(gauges())
                .containsEntry("kvcluster_operator_awaiting_copy", awaitingCopy)
                .containsEntry("kvcluster_operator_link_copying", linkCopying);
    }

    private Map<String, Double> gauges() {
        Map<String, Double> values = new TreeMap<>();
        for (MetricSnapshot snapshot : registry.scrape()) {
            if (snapshot instanceof GaugeSnapshot gauge) {
                gauge.getDataPoints()
                        .forEach(point -> values.put(gauge.getMetadata().getName(), point.getValue()));
            }
        }
        return values;
    }

    /** Returns the documented metric names, without the {@code _total} suffix of counters. */
    private static TreeSet<String> documented() throws IOException {
        TreeSet<String> names = new TreeSet<>();
        Matcher row = Pattern.compile("(?m)^\\| `(kvcluster_operator_[a-z_]+)` \\|")
                .matcher(Files.readString(Path.of("../docs/reference/metrics.md")));
        while (row.find()) {
            names.add(row.group(1).replaceFirst("_total$", ""));
        }
        return names;
    }
}
