package io.kvcluster.e2e.backup;

import io.kvcluster.client.Level;
import io.kvcluster.e2e.bench.BenchLoad;
import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.DoubleAccumulator;
import org.junit.jupiter.api.Test;

/** Compares the throughput of a cluster that archives with one that does not. See docs/results/costs.md. */
@Scenario
final class ThroughputBench {
    private static final int ROUNDS = 3;
    private static final int DEFAULT_RPO_SECONDS = 30;
    private static final double MIN_RATIO = 0.8;

    private final Duration warmUp = Duration.ofSeconds(BenchReport.setting("warm", "WARM", 40, 1));
    private final Duration round = Duration.ofSeconds(BenchReport.setting("round", "ROUND", 20, 1));
    private final Target target;

    ThroughputBench(Target target) {
        this.target = target;
    }

    @Test
    void measure() throws IOException {
        try (SharedVolume volume = new SharedVolume(target);
                Backups backups = new Backups(target, volume.location())) {
            Cluster plain = backups.create("plain", BenchNodes.spec("plain"));
            Cluster archived =
                    backups.create("archived", BenchNodes.spec("archived").with("backup", volume.location()));
            plain.awaitSettled();
            Backups.awaitRecoverable(archived);
            compare(plain, archived, new BenchReport("backup-throughput"));
            backups.backUp(archived, "archived-last");
        }
    }

    private void compare(Cluster plain, Cluster archived, BenchReport report) throws IOException {
        List<NodeClient> nodes = archived.nodes();
        DoubleAccumulator lag = new DoubleAccumulator(Math::max, 0);
        try (BenchLoad without = BenchLoad.full(plain.connect(), Level.QUORUM, 100_000);
                BenchLoad with = BenchLoad.full(archived.connect(), Level.QUORUM, 100_000);
                ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor()) {
            ScheduledFuture<?> sampling = sampler.scheduleAtFixedRate(
                    () -> lag.accumulate(BenchNodes.greatest(nodes, "kvstore_archive_lag_seconds")),
                    0,
                    1,
                    TimeUnit.SECONDS);
            run(plain, without, warmUp, 10);
            run(archived, with, warmUp, 10);
            report.line(
                    "| reads | without archiving, op/s (rounds) | with archiving, op/s (rounds) | ratio of medians | target |%n|---|---|---|---|---|");
            for (int readPercent : List.of(50, 0)) {
                List<Long> plainRates = new ArrayList<>();
                List<Long> archivedRates = new ArrayList<>();
                for (int i = 0; i < ROUNDS; i++) {
                    plainRates.add(run(plain, without, round, readPercent));
                    archivedRates.add(run(archived, with, round, readPercent));
                }
                double ratio = (double) BenchReport.median(archivedRates) / BenchReport.median(plainRates);
                report.line(
                        "| %d%% | %,d %s | %,d %s | %.2f | %.1f, %s |",
                        readPercent,
                        BenchReport.median(plainRates),
                        plainRates,
                        BenchReport.median(archivedRates),
                        archivedRates,
                        ratio,
                        MIN_RATIO,
                        BenchReport.verdict(ratio >= MIN_RATIO));
            }
            if (sampling.isDone()) {
                throw new AssertionError("failed to sample the lag", sampling.exceptionNow());
            }
        }
        report.line(
                "%nLargest lag: %.1f s. Target: at most the rpo of %d s, %s.",
                lag.get(), DEFAULT_RPO_SECONDS, BenchReport.verdict(lag.get() <= DEFAULT_RPO_SECONDS));
    }

    private static long run(Cluster cluster, BenchLoad load, Duration duration, int readPercent) {
        long rate = Math.round(load.run(duration, readPercent).perSecond());
        BenchNodes.awaitIdle(cluster);
        return rate;
    }
}
