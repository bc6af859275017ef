package io.kvcluster.e2e.soak;

import io.kvcluster.client.plot.Series;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** A quantity that must level off. */
enum Resource {
    HEAP("Heap after a full collection", "MiB", 0, 1.1),
    RSS("Resident memory", "MiB", 50, 1.1),
    DISK("Log and index", "MiB", 50, 1.2),
    FILES("Open files", "files", 50, 1.2),
    THREADS("Threads", "threads", 50, 1.1),
    ARCHIVE("Archive", "MiB", 50, 1.2),
    P99("p99 latency", "ms", 50, 1.5);

    final String title;
    final String unit;
    private final int percentile;
    private final double maxGrowth;

    Resource(String title, String unit, int percentile, double maxGrowth) {
        this.title = title;
        this.unit = unit;
        this.percentile = percentile;
        this.maxGrowth = maxGrowth;
    }

    /** @param third 0, 1 or 2; the first third is the warm-up */
    double level(Series series, int third) {
        List<Double> values = series.y();
        double[] sorted = IntStream.range(third * values.size() / 3, (third + 1) * values.size() / 3)
                .mapToDouble(values::get)
                .sorted()
                .toArray();
        return sorted[(sorted.length - 1) * percentile / 100];
    }

    Optional<String> growth(Series series) {
        double before = level(series, 1);
        double after = level(series, 2);
        return after <= maxGrowth * before
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "%s of %s grew from %.1f to %.1f %s, but may grow by a factor of %.1f",
                        title,
                        series.name(),
                        before,
                        after,
                        unit,
                        maxGrowth));
    }
}
