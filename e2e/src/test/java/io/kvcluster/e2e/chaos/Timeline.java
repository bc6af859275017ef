package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A run second by second: acknowledged operations, latencies and failures. */
final class Timeline {
    private static final long SECOND = 1_000_000_000L;

    private final long originNanos;
    private final List<Second> seconds;
    private final List<InjectedFault> faults;

    /** @param p99Millis the p99 latency of the operations acknowledged in this second, or 0 if there were none */
    record Second(int acknowledged, int failed, double p99Millis) {}

    private Timeline(long originNanos, List<Second> seconds, List<InjectedFault> faults) {
        this.originNanos = originNanos;
        this.seconds = seconds;
        this.faults = faults;
    }

    static Timeline of(ChaosRun run) {
        List<Operation> operations = new ArrayList<>();
        run.populations()
                .forEach(population -> operations.addAll(population.history().operations()));
        long origin =
                operations.stream().mapToLong(Operation::invokedNanos).min().orElse(0);
        long end =
                operations.stream().mapToLong(Operation::completedNanos).max().orElse(0);
        int count = (int) ((end - origin) / SECOND);
        List<List<Long>> latencies = new ArrayList<>();
        int[] failed = new int[count];
        for (int i = 0; i < count; i++) {
            latencies.add(new ArrayList<>());
        }
        for (Operation operation : operations) {
            int second = (int) ((operation.completedNanos() - origin) / SECOND);
            if (second >= count) {
                continue; // the last second is incomplete
            }
            if (isAcknowledged(operation)) {
                latencies.get(second).add(operation.completedNanos() - operation.invokedNanos());
            } else {
                failed[second]++;
            }
        }
        List<Second> seconds = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            seconds.add(new Second(latencies.get(i).size(), failed[i], percentileMillis(latencies.get(i), 99)));
        }
        return new Timeline(origin, List.copyOf(seconds), run.faults());
    }

    static boolean isAcknowledged(Operation operation) {
        return TrafficReport.isAcknowledged(operation.outcome());
    }

    static double percentileMillis(List<Long> nanos, int percent) {
        long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[Math.min(sorted.length - 1, sorted.length * percent / 100)] / 1e6;
    }

    List<Second> seconds() {
        return seconds;
    }

    /** Converts a timestamp to seconds since the first operation. */
    double at(long nanos) {
        return (double) (nanos - originNanos) / SECOND;
    }

    private Second[] quiet() {
        List<Second> quiet = new ArrayList<>();
        for (int i = 0; i < seconds.size(); i++) {
            long from = originNanos + i * SECOND;
            if (faults.stream()
                    .noneMatch(fault ->
                            fault.kind().lane() == FaultKind.Lane.NODES && fault.overlaps(from, from + SECOND))) {
                quiet.add(seconds.get(i));
            }
        }
        return quiet.toArray(Second[]::new);
    }

    /**
     * Returns the acknowledged operations per second over the seconds without a node fault, or 0 if there are none.
     * Ring changes are included.
     */
    double rateOutsideFaults() {
        return Arrays.stream(quiet()).mapToInt(Second::acknowledged).average().orElse(0);
    }

    double p99MillisOutsideFaults() {
        double[] sorted =
                Arrays.stream(quiet()).mapToDouble(Second::p99Millis).sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[sorted.length / 2];
    }
}
