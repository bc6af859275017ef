package io.kvcluster.operator.console;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Client requests that one or several nodes have counted over some period.
 *
 * @param failed the reads and writes that were not applied, or whose outcome is unknown
 * @param overloaded rejections at a queue or memory limit, which are not among the reads and writes
 * @param denied rejections by the access check, which are not among them either
 * @param durations the number of requests that took at most each number of seconds
 */
record Counts(
        long reads, long writes, long failed, long overloaded, long denied, NavigableMap<Double, Long> durations) {
    static final Counts NONE = new Counts(0, 0, 0, 0, 0, Collections.emptyNavigableMap());

    Counts plus(Counts other) {
        return add(other, 1);
    }

    /** Returns the increase, or empty if a counter has started again. */
    Optional<Counts> since(Counts earlier) {
        Counts rise = add(earlier, -1);
        boolean reset = rise.reads < 0
                || rise.writes < 0
                || rise.failed < 0
                || rise.overloaded < 0
                || rise.denied < 0
                || rise.durations.values().stream().anyMatch(count -> count < 0);
        return reset ? Optional.empty() : Optional.of(rise);
    }

    private Counts add(Counts other, int sign) {
        NavigableMap<Double, Long> sum = new TreeMap<>(durations);
        other.durations.forEach((bound, count) -> sum.merge(bound, sign * count, Long::sum));
        return new Counts(
                reads + sign * other.reads,
                writes + sign * other.writes,
                failed + sign * other.failed,
                overloaded + sign * other.overloaded,
                denied + sign * other.denied,
                sum);
    }

    /** Interpolates within a bucket, like Prometheus's histogram_quantile. Empty without requests. */
    Optional<Double> quantileMillis(double quantile) {
        if (durations.isEmpty() || durations.lastEntry().getValue() == 0) {
            return Optional.empty();
        }
        double rank = quantile * durations.lastEntry().getValue();
        double seconds = 0;
        long below = 0;
        for (Map.Entry<Double, Long> bucket :
                durations.headMap(Double.POSITIVE_INFINITY).entrySet()) {
            if (bucket.getValue() >= rank) {
                seconds += (bucket.getKey() - seconds) * (rank - below) / (bucket.getValue() - below);
                break;
            }
            seconds = bucket.getKey();
            below = bucket.getValue();
        }
        return Optional.of(Math.round(seconds * 1e6) / 1e3);
    }
}
