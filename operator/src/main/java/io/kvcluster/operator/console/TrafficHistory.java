package io.kvcluster.operator.console;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one cluster in the last minutes. A node counts in an interval only if the same process was read at
 * both ends, so that neither a restart nor a missed reading appears as a peak. Not thread-safe.
 */
final class TrafficHistory {
    static final Duration KEPT = Duration.ofMinutes(5);
    static final int MAX_INTERVALS = 150;

    /** The current figures cover this time, which steadies them. */
    private static final Duration RECENT = Duration.ofSeconds(10);

    /** @param requests by node */
    private record Interval(
            Instant from, Instant to, int nodes, int measured, Counts counts, Map<String, Long> requests) {
        Interval plus(Interval next) {
            Map<String, Long> sums = new HashMap<>(requests);
            next.requests.forEach((node, count) -> sums.merge(node, count, Long::sum));
            return new Interval(
                    from, next.to, next.nodes, Math.min(measured, next.measured), counts.plus(next.counts), sums);
        }

        double seconds() {
            return Duration.between(from, to).toMillis() / 1e3;
        }

        Responses.Sample sample() {
            return new Responses.Sample(
                    to.toString(),
                    seconds(),
                    nodes,
                    measured,
                    counts.reads(),
                    counts.writes(),
                    counts.failed(),
                    counts.overloaded(),
                    counts.denied(),
                    counts.quantileMillis(0.5).orElse(null),
                    counts.quantileMillis(0.99).orElse(null));
        }
    }

    private final Deque<Interval> intervals = new ArrayDeque<>();
    private Map<String, NodeReading> previous = Map.of();
    private @Nullable Instant previousAt;

    /**
     * @param nodes the number of nodes that should have responded
     * @param readings by pod name
     */
    void add(Instant at, int nodes, Map<String, NodeReading> readings) {
        if (previousAt == null || Duration.between(previousAt, at).toMillis() <= 0) {
            intervals.clear(); // The clock was set back, if there are any.
        } else {
            Map<String, Long> requests = new HashMap<>();
            Counts sum = Counts.NONE;
            for (Map.Entry<String, NodeReading> node : readings.entrySet()) {
                Optional<Counts> rise =
                        Optional.ofNullable(previous.get(node.getKey())).flatMap(node.getValue()::since);
                if (rise.isPresent()) {
                    sum = sum.plus(rise.get());
                    requests.put(node.getKey(), rise.get().reads() + rise.get().writes());
                }
            }
            intervals.addLast(new Interval(previousAt, at, nodes, requests.size(), sum, requests));
        }
        intervals.removeIf(interval -> interval.from().isBefore(at.minus(KEPT)));
        if (intervals.size() > MAX_INTERVALS) {
            intervals.removeFirst();
        }
        previous = Map.copyOf(readings);
        previousAt = at;
    }

    /** Returns the intervals, oldest first. */
    List<Responses.Sample> samples() {
        return intervals.stream().map(Interval::sample).toList();
    }

    /** Returns the sum of the last seconds, back to the last interval in which no node was measured. */
    Optional<Responses.Sample> recent() {
        return recentSum().map(Interval::sample);
    }

    /** Returns the requests per second of each node that was measured in the period of {@link #recent}. */
    Map<String, Double> ratesByNode() {
        Map<String, Double> rates = new TreeMap<>();
        recentSum().ifPresent(sum -> sum.requests().forEach((node, count) -> rates.put(node, count / sum.seconds())));
        return rates;
    }

    private Optional<Interval> recentSum() {
        Interval sum = null;
        for (Interval interval : intervals.reversed()) {
            if (interval.measured() == 0 || (sum != null && sum.seconds() >= RECENT.toSeconds())) {
                break;
            }
            sum = sum == null ? interval : interval.plus(sum);
        }
        return Optional.ofNullable(sum);
    }
}
