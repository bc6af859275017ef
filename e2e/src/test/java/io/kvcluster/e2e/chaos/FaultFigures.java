package io.kvcluster.e2e.chaos;

import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome.Unknown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The impact of one fault on the operations that it {@linkplain InjectedFault#affects affects}, until the next node
 * fault. Failures near a node fault are attributed to that fault, not to a concurrent change.
 *
 * @param failed the failed operations of all clients
 * @param unknown the failed operations whose outcome is unknown
 * @param firstSuccess the time from the start of the fault until a later request first succeeded on a key whose primary
 *     is the faulty node; empty if none did
 * @param p99Millis the p99 latency of the operations acknowledged in the measured period
 */
record FaultFigures(
        InjectedFault injected, long failed, long unknown, Optional<Duration> firstSuccess, double p99Millis) {
    /** Far above the clients' timeouts. It only bounds the search. */
    private static final Duration LONGEST_OPERATION = Duration.ofMinutes(1);

    /** Returns the figures of every fault of the run, in order. */
    static List<FaultFigures> of(ChaosRun run) {
        List<Operation> operations = new ArrayList<>();
        run.populations()
                .forEach(population -> operations.addAll(population.history().operations()));
        operations.sort(Comparator.comparingLong(Operation::completedNanos));
        List<String> hot = Populations.hotKeys();
        return run.faults().stream()
                .map(fault -> of(fault, run.faults(), operations, hot))
                .toList();
    }

    private static FaultFigures of(
            InjectedFault injected, List<InjectedFault> all, List<Operation> operations, List<String> hot) {
        List<InjectedFault> others = all.stream()
                .filter(other -> other != injected && other.kind().isAbrupt())
                .toList();
        long from = injected.fault().fromNanos();
        long next = !injected.kind().isAbrupt()
                ? Long.MAX_VALUE
                : others.stream()
                        .mapToLong(other -> other.fault().fromNanos())
                        .filter(begin -> begin > from)
                        .min()
                        .orElse(Long.MAX_VALUE);
        long end = Math.min(next, injected.fault().toNanos() + LONGEST_OPERATION.toNanos());
        List<Long> latencies = new ArrayList<>();
        Set<String> keys = injected.keys().isEmpty() ? new HashSet<>(hot) : injected.keys();
        Optional<Duration> first = Optional.empty();
        long failed = 0;
        long unknown = 0;
        for (int i = firstFrom(operations, from); i < operations.size(); i++) {
            Operation operation = operations.get(i);
            if (operation.completedNanos() >= end) {
                break;
            }
            if (!injected.affects(operation)) {
                continue;
            }
            if (Timeline.isAcknowledged(operation)) {
                latencies.add(operation.completedNanos() - operation.invokedNanos());
                if (first.isEmpty() && operation.invokedNanos() >= from && keys.contains(operation.key())) {
                    first = Optional.of(Duration.ofNanos(operation.completedNanos() - from));
                }
            } else if (injected.kind().isAbrupt() || others.stream().noneMatch(other -> other.excuses(operation))) {
                failed++;
                unknown += operation.outcome() instanceof Unknown ? 1 : 0;
            }
        }
        return new FaultFigures(injected, failed, unknown, first, Timeline.percentileMillis(latencies, 99));
    }

    private static int firstFrom(List<Operation> operations, long nanos) {
        int low = 0;
        int high = operations.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (operations.get(middle).completedNanos() < nanos) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    Optional<Duration> lasted() {
        return Optional.of(injected.duration());
    }

    Optional<Duration> recoveryTime() {
        return injected.recovery().timeToHealthy();
    }

    Optional<Duration> convergenceTime() {
        return injected.recovery().timeToConverge();
    }

    /** Returns the median and the maximum in seconds, or empty if no fault has the value. */
    static Optional<double[]> medianAndMax(
            List<FaultFigures> figures, Function<FaultFigures, Optional<Duration>> value) {
        double[] sorted = figures.stream()
                .flatMap(each -> value.apply(each).stream())
                .mapToDouble(time -> time.toMillis() / 1e3)
                .sorted()
                .toArray();
        return sorted.length == 0
                ? Optional.empty()
                : Optional.of(new double[] {sorted[sorted.length / 2], sorted[sorted.length - 1]});
    }
}
