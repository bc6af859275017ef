package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.client.Level;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.history.HistoryChecker.CheckResults;
import io.kvcluster.ring.RingJson;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three members become twelve, lose a zone and restart, under a low load. Reports what the size costs, for docs/results/scale.md. */
@Scenario
@Tag(Ability.NEEDS_THREE_ZONES)
@Tag(Ability.NEEDS_NODE_LOSS)
@Tag(Scenario.LENGTHY)
@Tag(Scenario.MANY_MEMBERS)
final class TwelveMembersE2E {
    private static final int MEMBERS = 12;
    private static final Duration LIMIT = Duration.ofMinutes(15);
    /** A client waits for a lost machine until it has closed the connection. */
    private static final Duration SILENCE_NOTICED = Duration.ofSeconds(15);

    /**
     * With few cores, the starting members take the CPU from the others and from the clients for seconds. A longer
     * timeout then measures the latency instead of limiting it.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(
            Settings.number("twelve.timeoutSeconds", Runtime.getRuntime().availableProcessors() < 4 ? 30 : 5));

    private static final TrafficPlan LOW = new TrafficPlan(
                    "twelve", 6, 600, Duration.ofMillis(250), Level.QUORUM, TIMEOUT, 50, 0)
            .mixedWith(Level.STRONG);

    private final Target target;

    TwelveMembersE2E(Target target) {
        this.target = target;
    }

    @Test
    void onlyTheOperationsInFlightToALostZoneFail() {
        Cluster cluster = new Cluster(target, "twelve");
        cluster.apply(Spec.of(target));
        cluster.awaitSettled();
        PreloadedKeys.fill(cluster);
        try (Traffic traffic = Traffic.start(cluster, LOW)) {
            traffic.awaitMore(500, target.patience());
            publishCosts(cluster);

            FaultInterval scaleUp = FaultInterval.measure("scale-up", () -> {
                cluster.resource().scale(MEMBERS);
                cluster.awaitStatus(
                        "scaled up", LIMIT, status -> status.members().size() == MEMBERS);
                cluster.awaitSettled(LIMIT);
            });
            traffic.awaitMore(500, target.patience());
            publishCosts(cluster);

            List<MemberStatus> victims = cluster.status().orElseThrow().members().stream()
                    .filter(member -> target.zones().getLast().equals(member.zone()))
                    .toList();
            FaultInterval loss =
                    loseZone(cluster, victims.stream().map(MemberStatus::name).toList(), traffic);
            FaultInterval restart = FaultInterval.measure("rolling restart", () -> restartAll(cluster));

            TrafficReport report = traffic.stop();
            Results.of("twelve-members", target)
                    .with("scaleUpSeconds", seconds(scaleUp))
                    .with("firstSuccessMillis", report.firstSuccessAfter(loss).toMillis())
                    .with("restartSeconds", seconds(restart))
                    .with("operations", report.operations().size())
                    .with("slowestSuccessMillis", report.percentileMicros(100) / 1000)
                    .with(
                            "slowestOutsideLossMillis",
                            report.slowestOutside(loss, SILENCE_NOTICED).toMillis())
                    .with("failed", report.failures().size())
                    .publish();
            PreloadedKeys.assertPresent(cluster, traffic.newestAcknowledged());
            CheckResults results = HistoryChecker.linearizable().check(report.history());
            assertThat(results.passed()).as("%s", results).isTrue();
            OperationsInFlight.assertNothingElseFailed(
                    report, loss, victims.stream().map(MemberStatus::address).toList(), target.lossDetectionTime());
        }
        cluster.delete();
    }

    /** The zone returns before its members are replaced. */
    private FaultInterval loseZone(Cluster cluster, List<String> victims, Traffic traffic) {
        assertThat(victims).hasSize(MEMBERS / 3);
        FaultInterval loss = FaultInterval.measure("loss of a zone", () -> victims.forEach(target::killNode));
        cluster.awaitStatus("degraded", _ -> cluster.has("Degraded", "True"));
        traffic.awaitMore(500, target.patience());
        victims.forEach(target::startNode);
        cluster.awaitSettled(LIMIT);
        return loss;
    }

    private static void restartAll(Cluster cluster) {
        Map<String, String> before = cluster.incarnations();
        cluster.patchSpec("{\"podTemplate\": {\"metadata\": {\"annotations\": {\"example.com/restart\": \"1\"}}}}");
        await("every pod has restarted")
                .atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> Collections.disjoint(cluster.incarnations().values(), before.values()));
        cluster.awaitSettled(LIMIT);
    }

    /** Reports the greatest value among the nodes. */
    private void publishCosts(Cluster cluster) {
        Results.of("costs-of-" + cluster.pods().size() + "-members", target)
                .with("rssMiB", (long) BenchNodes.greatest(cluster.nodes(), "process_resident_memory_bytes") >> 20)
                .with("openFiles", (long) BenchNodes.greatest(cluster.nodes(), "process_open_fds"))
                .with("threads", (long) BenchNodes.greatest(cluster.nodes(), "jvm_threads_current"))
                .with(
                        "ringBytes",
                        RingJson.write(cluster.ring().orElseThrow().table()).length())
                .with(
                        "statusBytes",
                        Serialization.asJson(cluster.status().orElseThrow()).length())
                .publish();
    }

    private static long seconds(FaultInterval interval) {
        return Duration.ofNanos(interval.toNanos() - interval.fromNanos()).toSeconds();
    }
}
