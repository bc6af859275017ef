package io.kvcluster.comparison.watch;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** Order statistics of at least one measurement. */
final class Sample {
    private final double[] sorted;

    Sample(DoubleStream values) {
        sorted = values.sorted().toArray();
    }

    static <T> Sample of(List<T> items, ToDoubleFunction<T> figure) {
        return new Sample(items.stream().mapToDouble(figure));
    }

    double median() {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** Uses the nearest rank. */
    double percentile(int percent) {
        return sorted[Math.ceilDiv(sorted.length * percent, 100) - 1];
    }

    double max() {
        return sorted[sorted.length - 1];
    }

    double sum() {
        return Arrays.stream(sorted).sum();
    }
}
