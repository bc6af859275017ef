package io.kvcluster.e2e.restart;

import com.google.common.base.Ascii;
import io.kvcluster.e2e.bench.BenchReport;
import io.kvcluster.e2e.restart.OpenLoop.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The operations of one store, from its readiness until shortly after a rolling restart.
 *
 * @param restartBegan the time since the start of the load
 */
record Measurement(String store, List<Sample> samples, Duration restartBegan) {
    private static final int BUCKET_SECONDS = 5;

    /** The latencies are in milliseconds. */
    private record Row(long startP99, long startSlowest, long restartP99, long restartSlowest) {
        Row worse(Row other) {
            return new Row(
                    Math.max(startP99, other.startP99),
                    Math.max(startSlowest, other.startSlowest),
                    Math.max(restartP99, other.restartP99),
                    Math.max(restartSlowest, other.restartSlowest));
        }
    }

    void write(BenchReport report) throws IOException {
        report.line(
                "| client | first %d s: p99, ms | slowest, ms | failed | restart: p99, ms | slowest, ms | failed |%n|---|---|---|---|---|---|---|",
                restartBegan.toSeconds());
        Map<String, List<Sample>> byKind =
                samples.stream().collect(Collectors.groupingBy(Sample::kind, TreeMap::new, Collectors.toList()));
        Row worst = new Row(0, 0, 0, 0);
        for (Map.Entry<String, List<Sample>> kind : byKind.entrySet()) {
            List<Sample> start = phase(kind.getValue(), false);
            List<Sample> restart = phase(kind.getValue(), true);
            Row row = new Row(
                    percentile(start, 99), percentile(start, 100), percentile(restart, 99), percentile(restart, 100));
            write(report, kind.getKey(), row, kind.getValue());
            worst = worst.worse(row);
        }
        if (byKind.size() > 1) {
            write(report, store + ", worst", worst, samples);
        }
        report.line(
                "%nSlowest operation in each %d s, in ms: %s",
                BUCKET_SECONDS,
                samples.stream()
                        .collect(Collectors.toMap(
                                sample -> sample.due().toSeconds() / BUCKET_SECONDS,
                                sample -> sample.latency().toMillis(),
                                Math::max,
                                TreeMap::new))
                        .values());
        report.line(
                "%nLateness of the load generator's threads, included above: p99 %d ms, at most %d ms%n",
                percentile(samples, Sample::generatorDelay, 99), percentile(samples, Sample::generatorDelay, 100));
        for (String failure : failures()) {
            report.line("- %s", failure);
        }
    }

    private void write(BenchReport report, String name, Row row, List<Sample> of) throws IOException {
        report.line(
                "| %s | %d | %d | %s | %d | %d | %s |",
                name,
                row.startP99(),
                row.startSlowest(),
                failed(phase(of, false)),
                row.restartP99(),
                row.restartSlowest(),
                failed(phase(of, true)));
    }

    /** Describes the failures by client and reason. Numbers in reasons, other than an HTTP status, do not distinguish them. */
    List<String> failures() {
        return samples.stream()
                .filter(sample -> !sample.error().isEmpty())
                .collect(Collectors.groupingBy(
                        sample -> sample.kind() + sample.error().replaceAll("(?<!HTTP )\\b\\d+", ""),
                        TreeMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .map(alike -> String.format(
                        Locale.ROOT,
                        "%d failed for %s, such as at %.1f s: %s",
                        alike.size(),
                        alike.getFirst().kind(),
                        alike.getFirst().due().toMillis() / 1e3,
                        Ascii.truncate(alike.getFirst().error(), 300, "...")))
                .toList();
    }

    private List<Sample> phase(List<Sample> of, boolean restart) {
        return of.stream()
                .filter(sample -> (sample.due().compareTo(restartBegan) >= 0) == restart)
                .toList();
    }

    private static String failed(List<Sample> of) {
        return of.stream().filter(sample -> !sample.error().isEmpty()).count() + " of " + of.size();
    }

    private static long percentile(List<Sample> of, int percent) {
        return percentile(of, Sample::latency, percent);
    }

    private static long percentile(List<Sample> of, Function<Sample, Duration> time, int percent) {
        List<Duration> sorted = of.stream().map(time).sorted().toList();
        return sorted.get(Math.ceilDiv(sorted.size() * percent, 100) - 1).toMillis();
    }
}
