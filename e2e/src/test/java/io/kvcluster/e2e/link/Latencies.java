package io.kvcluster.e2e.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/** Samples of one duration. Thread-safe. */
final class Latencies {
    private final Histogram micros = new SynchronizedHistogram(4);

    void add(long nanos) {
        micros.recordValue(nanos / 1_000);
    }

    void time(Runnable operation) {
        long start = System.nanoTime();
        operation.run();
        add(System.nanoTime() - start);
    }

    long count() {
        return micros.getTotalCount();
    }

    double millisAt(double percentile) {
        assertThat(count()).as("samples").isPositive();
        return micros.getValueAtPercentile(percentile) / 1e3;
    }

    /** Returns the median and the p99 as two table cells. */
    String cells() {
        return String.format(Locale.ROOT, "%.1f | %.1f", millisAt(50), millisAt(99));
    }
}
