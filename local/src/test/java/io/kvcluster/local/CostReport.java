package io.kvcluster.local;

import io.kvcluster.client.plot.BarChart;
import io.kvcluster.local.OperatorCost.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the results of {@link OperatorCost} as Markdown and as a plot. */
final class CostReport {
    private CostReport() {}

    /** Describes the command and the hardware that produced the table. */
    static String setup(List<Integer> counts, int seconds, int warmUpSeconds) throws IOException {
        return String.format(
                Locale.ROOT,
                """
                - Command: `make bench SUITE=operator BENCH="%d %d %s"`
                - Hardware: %s, %d cores
                - Method: %d s of warm-up before the first measurement, then %d s measured per cluster count
                """,
                seconds,
                warmUpSeconds,
                counts.stream().map(String::valueOf).collect(Collectors.joining(" ")),
                cpuModel(),
                Runtime.getRuntime().availableProcessors(),
                warmUpSeconds,
                seconds);
    }

    private static String cpuModel() throws IOException {
        return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse("unknown CPU model (" + System.getProperty("os.arch") + ")");
    }

    static String table(List<Sample> samples) {
        StringBuilder table = new StringBuilder("""
                | Clusters | CPU time/min (share of one core) | CPU time/min per cluster | API requests/min | Reads/min | New watches/min | Writes/min | Reconciliations/min | Mean reconciliation time | RSS |
                |---|---|---|---|---|---|---|---|---|---|
                """);
        samples.forEach(sample -> table.append(row(sample)).append('\n'));
        return table.toString();
    }

    static String row(Sample sample) {
        return String.format(
                Locale.ROOT,
                "| %d | %.0f ms (%.2f%%) | %.1f ms | %.1f | %.1f | %.1f | %.1f | %.0f | %.2f ms | %d MiB |",
                sample.clusters(),
                sample.cpuMillisPerMinute(),
                sample.cpuMillisPerMinute() / 600,
                sample.cpuMillisPerMinute() / sample.clusters(),
                sample.requestsPerMinute(),
                sample.perMinute(sample.requests().get("read")),
                sample.perMinute(sample.requests().get("watch")),
                sample.perMinute(sample.requests().get("write")),
                sample.perMinute(sample.reconciliations()),
                sample.meanReconcileMillis(),
                sample.residentBytes() >> 20);
    }

    /** @param file output path without the .svg extension */
    static void plot(List<Sample> samples, Path file) throws IOException {
        List<Double> cpuMillis =
                samples.stream().map(Sample::cpuMillisPerMinute).toList();
        List<String> clusters = samples.stream()
                .map(sample -> sample.clusters() + (sample.clusters() == 1 ? " cluster" : " clusters"))
                .toList();
        BarChart chart = new BarChart(
                "Steady-state operator cost (three pods per cluster)",
                "CPU time per minute (ms)",
                clusters,
                List.of("CPU"),
                List.of(cpuMillis));
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.writeString(Path.of(file + ".svg"), chart.svg());
    }
}
