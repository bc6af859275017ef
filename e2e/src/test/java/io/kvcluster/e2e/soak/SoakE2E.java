package io.kvcluster.e2e.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.crd.Security;
import io.kvcluster.e2e.backup.Backups;
import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.production.CrashWatch;
import io.kvcluster.e2e.production.Production;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.e2e.traffic.TxnTraffic;
import io.kvcluster.e2e.watch.WatchChecker;
import io.kvcluster.e2e.watch.WatchWorkload;
import io.kvcluster.history.HistoryChecker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each round stands for a day: the nodes' clocks advance, which causes new snapshots and lets retention delete old objects. The
 * round also renews the certificates and injects one fault. The first pod is never restarted, because that would hide a leak.
 */
@Scenario
@Tag("experiment")
@Tag(Ability.NEEDS_THREE_ZONES)
@Tag(Ability.NEEDS_S3)
@Tag(Ability.NEEDS_KILL_9)
@Tag(Ability.NEEDS_CLOCK_OFFSET)
final class SoakE2E {
    private static final int ROUNDS = 18;
    private static final int SAMPLES_PER_ROUND = 10;

    /** Frequent full collections would keep the resident memory lower than in production. */
    private static final int ROUNDS_PER_COLLECTION = 3;

    private static final Duration ROUND =
            Duration.ofSeconds(Settings.number("soak.seconds", 7_200)).dividedBy(ROUNDS);
    private static final Duration DAY = Duration.ofHours(25);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final double MAX_FAILED_SHARE = 0.01;
    private static final Path RESULTS = Path.of(Settings.text("results").orElse("target/results"));

    private static final TrafficPlan SMALL = new TrafficPlan(
                    "small", 4, 4_000, Duration.ofMillis(80), Level.QUORUM, TIMEOUT, 50, 10)
            .mixedWith(Level.STRONG);
    private static final TrafficPlan SIZED = new TrafficPlan(
                    "sized", 2, 100, Duration.ofSeconds(1), Level.QUORUM, TIMEOUT, 50, 5)
            .mixedWith(Level.STRONG)
            .withAllSizes();
    private static final TrafficPlan REDIS = new TrafficPlan(
                    "redis", 4, 200, Duration.ofMillis(160), Level.STRONG, TIMEOUT, 50, 0)
            .withCompareAndSet(30);

    private final Target target;
    private final List<FaultInterval> faults = new ArrayList<>();

    SoakE2E(Target target) {
        this.target = target;
    }

    @Test
    void everyResourceLevelsOff(@TempDir Path directory) throws Exception {
        try (Production production = new Production(target, directory)) {
            Cluster cluster = production.create(
                    "soak",
                    BenchNodes.marked(
                            production
                                    .spec(Production.MEMORY, "1h")
                                    .with("partitions", 16)
                                    .withOptimizingCompiler(),
                            "soak"));
            Samples samples = new Samples();
            try (CrashWatch crashes = new CrashWatch(cluster);
                    KvClient client = cluster.connect();
                    WatchWorkload watches = new WatchWorkload(cluster, "watched-");
                    Traffic small = Traffic.start(cluster, SMALL);
                    Traffic sized = Traffic.start(cluster, SIZED);
                    Traffic redis = Traffic.startWithRedis(cluster, REDIS);
                    TxnTraffic transactions = new TxnTraffic(cluster.connect(), Duration.ofMillis(500));
                    LockTraffic locks = new LockTraffic(cluster.connect())) {
                long beginNanos = System.nanoTime();
                for (int round = 1; round <= ROUNDS; round++) {
                    beginDay(cluster, round);
                    injectFault(cluster, crashes, round);
                    sampleUntil(beginNanos + ROUND.toNanos() * round, cluster, production, samples);
                    if (round % ROUNDS_PER_COLLECTION == 0) {
                        sampleHeap(cluster, round, samples);
                    }
                    Backups.applyRetention(cluster, "day-" + round);
                    System.out.printf(
                            "soak round %d of %d: %d acknowledged, %d failed%n",
                            round,
                            ROUNDS,
                            small.acknowledged() + sized.acknowledged() + redis.acknowledged(),
                            small.failed() + sized.failed() + redis.failed());
                    assertThat(crashes.crashes()).isEmpty();
                }
                List.of(small, sized, redis).forEach(Traffic::close);
                watches.stopWriting();
                List<Long> tokens = locks.finish();
                List<String> anomalies = transactions.finish();
                Map<String, TrafficReport> reports =
                        Map.of("small", small.stop(), "sized", sized.stop(), "redis", redis.stop());
                reports.forEach((name, report) -> samples.addLatency(name, report.history(), ROUND.dividedBy(4)));
                System.out.println(samples.report(faults, RESULTS));
                System.out.println("soak: " + transactions + "; " + tokens.size() + " locks");

                reports.forEach(SoakE2E::check);
                assertThat(anomalies).isEmpty();
                assertThat(tokens).hasSizeGreaterThan(ROUNDS).isSorted().doesNotHaveDuplicates();
                WatchChecker watched = new WatchChecker(watches.finish(client, List.of(), target.patience()));
                assertThat(List.of(watched.staleCaches(), watched.decreasingVersions(), watched.inventedValues()))
                        .allMatch(List::isEmpty);
                assertThat(samples.growth()).isEmpty();
            } finally {
                cluster.pods().stream()
                        .filter(Cluster::isReady)
                        .forEach(pod -> target.shiftClock(pod.getMetadata().getName(), Duration.ZERO));
            }
        }
    }

    /** Also saves the heap's use by component and by class, because the total does not show what has grown. */
    private static void sampleHeap(Cluster cluster, int round, Samples samples) throws IOException {
        String pod = cluster.podNames().getFirst();
        String histogram = BenchNodes.heapHistogram(oldestNode(cluster));
        samples.addLiveHeap(pod, BenchNodes.liveBytes(histogram));
        List<String> lines = new ArrayList<>(cluster.node(pod).metrics().lines());
        lines.removeIf(line -> !line.startsWith("kvstore_memory_used_bytes"));
        lines.add(histogram);
        Files.write(Files.createDirectories(RESULTS).resolve("soak-heap-%02d.txt".formatted(round)), lines);
    }

    private static ProcessHandle oldestNode(Cluster cluster) {
        return Collections.min(
                BenchNodes.processes(cluster),
                Comparator.comparing(node -> node.info().startInstant().orElseThrow()));
    }

    private void beginDay(Cluster cluster, int round) {
        Optional<Map<String, String>> certificate = cluster.secret("node");
        cluster.annotate(Security.RENEW_ANNOTATION, Security.RENEW_NODE);
        await("a new certificate")
                .atMost(target.patience())
                .until(() -> !cluster.secret("node").equals(certificate));
        cluster.podNames().forEach(pod -> target.shiftClock(pod, DAY.multipliedBy(round)));
        Production.awaitArchived(cluster, target.patience());
    }

    private void injectFault(Cluster cluster, CrashWatch crashes, int round) {
        String pod = cluster.podNames().get(1 + round % 2);
        faults.add(
                round / 2 % 2 == 0
                        ? FaultInterval.measure("kill -9 " + pod, () -> crashes.kill(cluster, pod))
                        : FaultInterval.measure(
                                "pod delete " + pod,
                                () -> cluster.restart(
                                        pod,
                                        target.client()
                                                .resource(cluster.pod(pod).orElseThrow())::delete)));
    }

    /** Takes at least one sample, even if the round is late. */
    private void sampleUntil(long endNanos, Cluster cluster, Production production, Samples samples) {
        await("the end of the round")
                .atMost(ROUND.plus(target.patience()))
                .pollInterval(ROUND.dividedBy(SAMPLES_PER_ROUND))
                .until(() -> {
                    cluster.nodes().forEach(samples::addNode);
                    samples.addArchive(production.archivedObjects());
                    return System.nanoTime() - endNanos >= 0;
                });
    }

    private static void check(String name, TrafficReport report) {
        System.out.println("soak " + name + ": " + report.failures().size() + " of "
                + report.operations().size() + " operations failed");
        HistoryChecker.linearizable()
                .check(report.history())
                .verdicts()
                .forEach((check, verdict) -> assertThat(verdict.holds())
                        .as("%s, %s: %s", name, check, verdict)
                        .isTrue());
        assertThat((double) report.failures().size())
                .as("failed operations of %s", name)
                .isLessThan(MAX_FAILED_SHARE * report.operations().size());
    }
}
