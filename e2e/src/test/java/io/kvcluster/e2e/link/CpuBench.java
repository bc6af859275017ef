package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.client.bench.Load;
import io.kvcluster.e2e.bench.BenchLoad;
import io.kvcluster.e2e.bench.BenchNodes;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.cluster.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Compares the CPU time of a primary with that of a cluster without a link, at the same request rate. */
final class CpuBench {
    private static final int ROUNDS = 3;
    private static final double MAX_INCREASE_PERCENT = 30;

    private CpuBench() {}

    static void run(Regions regions, int rate, Duration warmUp, Duration round) throws IOException {
        Cluster unlinked = new Cluster(regions.east().target(), "unlinked");
        unlinked.apply(BenchNodes.spec(unlinked.name()));
        unlinked.awaitSettled();
        int cores = Runtime.getRuntime().availableProcessors();
        assertThat(cores).as("cores for the part cpu").isGreaterThan(1);
        String all = "0-" + (cores - 1);
        BenchReport report = new BenchReport("regions-cpu");
        try (BenchLoad unlinkedLoad = BenchLoad.fixed(unlinked, rate);
                BenchLoad linkedLoad = BenchLoad.fixed(regions.east(), rate / 2);
                BenchLoad measuredLoad = BenchLoad.fixed(unlinked, rate / 2)) {
            RegionsBench.warmUp(unlinkedLoad, warmUp);
            BenchNodes.awaitIdle(unlinked);
            // Sharing cores with the secondary lowers the measured CPU time, which would hide the cost of the link.
            pin(regions, unlinked, "0-" + (cores / 2 - 1), cores / 2 + "-" + (cores - 1));

            report.line(
                    "| reads | lowest op/s | without a link, µs per operation (rounds) | primary, µs per operation (rounds) | increase | target |%n|---|---|---|---|---|---|");
            for (int readPercent : List.of(0, 50)) {
                List<Round> without = new ArrayList<>();
                List<Round> with = new ArrayList<>();
                for (int i = 0; i < ROUNDS; i++) {
                    without.add(measure(unlinked, measuredLoad, round, readPercent));
                    with.add(measure(regions.east(), linkedLoad, round, readPercent));
                    BenchNodes.awaitIdle(regions.west());
                }
                addRow(report, readPercent, without, with);
            }
        } finally {
            pin(regions, unlinked, all, all);
            Regions.delete(unlinked);
        }
    }

    private static void pin(Regions regions, Cluster unlinked, String measuredCores, String otherCores) {
        BenchNodes.pin(regions.east(), measuredCores);
        BenchNodes.pin(unlinked, measuredCores);
        BenchNodes.pin(regions.west(), otherCores);
        BenchNodes.pin(ProcessHandle.current(), otherCores);
    }

    private record Round(long microsPerOperation, double perSecond) {}

    /** Includes the work that the cluster completes after the last response. */
    private static Round measure(Cluster cluster, BenchLoad load, Duration duration, int readPercent) {
        Duration before = BenchNodes.cpuTime(cluster);
        Load.Completed completed = load.run(duration, readPercent);
        BenchNodes.awaitIdle(cluster);
        Duration used = BenchNodes.cpuTime(cluster).minus(before);
        return new Round(Math.round(used.toNanos() / 1e3 / completed.operations()), completed.perSecond());
    }

    private static void addRow(BenchReport report, int readPercent, List<Round> without, List<Round> with)
            throws IOException {
        List<Long> unlinked = without.stream().map(Round::microsPerOperation).toList();
        List<Long> linked = with.stream().map(Round::microsPerOperation).toList();
        double increase = 100.0 * BenchReport.median(linked) / BenchReport.median(unlinked) - 100;
        report.line(
                "| %d%% | %,.0f | %d %s | %d %s | %.0f%% | at most %.0f%%, %s |",
                readPercent,
                Stream.concat(without.stream(), with.stream())
                        .mapToDouble(Round::perSecond)
                        .min()
                        .orElseThrow(),
                BenchReport.median(unlinked),
                unlinked,
                BenchReport.median(linked),
                linked,
                increase,
                MAX_INCREASE_PERCENT,
                BenchReport.verdict(increase <= MAX_INCREASE_PERCENT));
    }
}
