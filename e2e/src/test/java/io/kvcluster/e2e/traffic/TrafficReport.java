package io.kvcluster.e2e.traffic;

import io.kvcluster.history.History;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Statistics and queries over a completed history. */
public record TrafficReport(History history) {
    /** The reason recorded when the condition of a compare-and-set fails. It counts as a successful response. */
    static final String CONDITION_FAILED = "another value was there";

    public List<Operation> operations() {
        return history.operations();
    }

    public long acknowledged() {
        return operations().stream().filter(TrafficReport::isAcknowledged).count();
    }

    public long unknown() {
        return operations().stream().filter(TrafficReport::isUnknown).count();
    }

    public double unknownShare() {
        return (double) unknown() / Math.max(1, operations().size());
    }

    /** Returns the operations that failed or have an unknown outcome. */
    public List<Operation> failures() {
        return where(operation -> !isAcknowledged(operation));
    }

    /**
     * Returns the failed operations that started after the fault's interval. Unlike operations in flight, they are not
     * excused.
     */
    public List<Operation> failuresBegunAfter(FaultInterval fault) {
        return where(operation -> !isAcknowledged(operation) && operation.invokedNanos() > fault.toNanos());
    }

    public List<Operation> failuresBegunBefore(FaultInterval fault) {
        return where(operation -> !isAcknowledged(operation) && operation.invokedNanos() < fault.fromNanos());
    }

    public List<Operation> unknownOutside(List<FaultInterval> faults, Duration after) {
        return where(operation -> isUnknown(operation)
                && faults.stream().noneMatch(fault -> fault.covers(operation.completedNanos(), after)));
    }

    /** Returns the time from the end of the fault until a later request first succeeded, or one day if none did. */
    public Duration firstSuccessAfter(FaultInterval fault) {
        return operations().stream()
                .filter(operation -> isAcknowledged(operation) && operation.invokedNanos() > fault.toNanos())
                .min(Comparator.comparingLong(Operation::completedNanos))
                .map(operation -> Duration.ofNanos(operation.completedNanos() - fault.toNanos()))
                .orElse(Duration.ofDays(1));
    }

    /** Returns the longest latency among the operations that did not complete during the fault, or this soon after it. */
    public Duration slowestOutside(FaultInterval fault, Duration after) {
        return Duration.ofNanos(where(operation -> !fault.covers(operation.completedNanos(), after)).stream()
                .mapToLong(operation -> operation.completedNanos() - operation.invokedNanos())
                .max()
                .orElseThrow());
    }

    /** Returns the longest interval between two acknowledgements of one client. */
    public Duration longestGap() {
        long longest = 0;
        for (String client :
                operations().stream().map(Operation::client).distinct().toList()) {
            List<Operation> own = where(operation -> operation.client().equals(client) && isAcknowledged(operation));
            for (int i = 1; i < own.size(); i++) {
                longest = Math.max(
                        longest, own.get(i).completedNanos() - own.get(i - 1).completedNanos());
            }
        }
        return Duration.ofNanos(longest);
    }

    /** Returns the acknowledged operations per second, over the seconds that no fault covers. */
    public double rateOutside(List<FaultInterval> faults, Duration after) {
        if (operations().isEmpty()) {
            return 0;
        }
        long from = operations().getFirst().invokedNanos();
        long to =
                operations().stream().mapToLong(Operation::completedNanos).max().orElse(from);
        long second = Duration.ofSeconds(1).toNanos();
        long seconds = 0;
        long count = 0;
        for (long start = from; start + second <= to; start += second) {
            long begin = start;
            boolean quiet = faults.stream()
                    .noneMatch(fault -> fault.covers(begin, after)
                            || fault.covers(begin + second, after)
                            || (fault.fromNanos() >= begin && fault.fromNanos() <= begin + second));
            if (quiet) {
                seconds++;
                count += operations().stream()
                        .filter(operation -> isAcknowledged(operation)
                                && operation.completedNanos() >= begin
                                && operation.completedNanos() < begin + second)
                        .count();
            }
        }
        return seconds == 0 ? 0 : (double) count / seconds;
    }

    public long percentileMicros(double percent) {
        long[] sorted = operations().stream()
                .filter(TrafficReport::isAcknowledged)
                .mapToLong(operation -> operation.completedNanos() - operation.invokedNanos())
                .sorted()
                .toArray();
        return sorted.length == 0
                ? 0
                : sorted[(int) Math.min(sorted.length - 1, Math.floor(sorted.length * percent / 100))] / 1000;
    }

    private static boolean isAcknowledged(Operation operation) {
        return isAcknowledged(operation.outcome());
    }

    /** Returns true for a successful read, an applied write, or a compare-and-set whose condition failed. */
    public static boolean isAcknowledged(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Found _, Outcome.Absent _, Outcome.Applied _ -> true;
            case Outcome.NotApplied(String why) -> why.equals(CONDITION_FAILED);
            case Outcome.Unknown _ -> false;
        };
    }

    private static boolean isUnknown(Operation operation) {
        return operation.outcome() instanceof Outcome.Unknown;
    }

    private List<Operation> where(Predicate<Operation> condition) {
        return operations().stream().filter(condition).toList();
    }
}
