package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.history.Action;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The share of operations that succeed while only a minority is faulty, by level, and the reasons of all failures.
 *
 * <p>A node is faulty from the start of its fault until every member serves and sees every other again. Each fault affects at most one replica
 * of a partition. An operation counts if it overlaps such a window, unless it overlaps a time at which two windows are open.
 */
final class Availability {
    private static final Map<String, Double> GOALS =
            Map.of("strong", 0.999, "eventual", 0.9999, "strong with retries", 0.9999, "eventual with retries", 0.9999);
    private static final String NO_FAULT = "no faulty node";

    private final List<Window> windows = new ArrayList<>();
    private final List<Window> overlaps = new ArrayList<>();
    private final Map<String, Counts> byLevel = new TreeMap<>();
    /** Failure counts, keyed by the first columns of the table row and then by fault. */
    private final Map<String, Map<String, Long>> failures = new TreeMap<>();

    private record Window(String fault, long fromNanos, long toNanos) {
        boolean overlaps(long from, long to) {
            return fromNanos <= to && toNanos >= from;
        }
    }

    private static final class Counts {
        long operations;
        long failed;
        long minorityOperations;
        long minorityFailed;
    }

    Availability(ChaosRun run) {
        run.faults().stream().filter(fault -> fault.kind().disablesReplica()).forEach(this::addWindow);
        for (Population population : run.populations()) {
            population.history().operations().stream()
                    .filter(Traffic::isRequest)
                    .forEach(operation -> count(population.levels(), operation));
        }
    }

    private void addWindow(InjectedFault fault) {
        long from = fault.fault().fromNanos();
        long to = fault.fault().toNanos()
                + fault.recovery().timeToHealthy().orElse(Duration.ZERO).toNanos();
        for (Window other : windows) {
            if (other.overlaps(from, to)) {
                overlaps.add(new Window("", Math.max(from, other.fromNanos()), Math.min(to, other.toNanos())));
            }
        }
        windows.add(new Window(fault.kind().label(), from, to));
    }

    private void count(String level, Operation operation) {
        long from = operation.invokedNanos();
        long to = operation.completedNanos();
        boolean twoFaults = overlaps.stream().anyMatch(overlap -> overlap.overlaps(from, to));
        String fault = windows.stream()
                .filter(window -> window.overlaps(from, to))
                .map(Window::fault)
                .findFirst()
                .orElse(NO_FAULT);
        int failed = Timeline.isAcknowledged(operation) ? 0 : 1;
        Counts counts = byLevel.computeIfAbsent(level, _ -> new Counts());
        counts.operations++;
        counts.failed += failed;
        if (!twoFaults && !fault.equals(NO_FAULT)) {
            counts.minorityOperations++;
            counts.minorityFailed += failed;
        }
        if (failed > 0) {
            failures.computeIfAbsent(level + " | " + describe(operation), _ -> new TreeMap<>())
                    .merge(twoFaults ? "two faults at once" : fault, 1L, Long::sum);
        }
    }

    private static String describe(Operation operation) {
        boolean read = operation.action() instanceof Action.Get;
        return switch (operation.outcome()) {
            case Outcome.Unknown(String reason) -> "write, outcome unknown | " + code(reason);
            case Outcome.NotApplied(String reason) -> (read ? "read | " : "write, not applied | ") + code(reason);
            case Outcome.Applied _, Outcome.Found _, Outcome.Absent _ ->
                throw new IllegalArgumentException(operation + " did not fail");
        };
    }

    private static String code(String reason) {
        return "`" + reason.split(":", 2)[0] + "`";
    }

    String shareTable() {
        List<String> rows = new ArrayList<>(List.of(
                "| level | operations while a minority is faulty | failed | succeeded | goal | succeeded in the whole run |",
                "|---|---|---|---|---|---|"));
        byLevel.forEach((level, counts) -> rows.add("| %s | %d | %d | %s | %s | %s of %d |"
                .formatted(
                        level,
                        counts.minorityOperations,
                        counts.minorityFailed,
                        share(counts.minorityOperations, counts.minorityFailed),
                        goal(level, counts),
                        share(counts.operations, counts.failed),
                        counts.operations)));
        return String.join("\n", rows);
    }

    /** Rounded down, so that a missed goal never looks met. */
    private static String share(long operations, long failed) {
        return operations == 0
                ? RecoveryReport.NOT_CHECKED
                : String.format(
                        Locale.ROOT, "%.3f%%", Math.floorDiv((operations - failed) * 100_000, operations) / 1e3);
    }

    private static String goal(String level, Counts counts) {
        if (!GOALS.containsKey(level)) {
            return "";
        }
        long operationsPerFailure = Math.round(1 / (1 - GOALS.get(level)));
        String verdict;
        if (counts.minorityFailed * operationsPerFailure > counts.minorityOperations) {
            verdict = "missed";
        } else if (counts.minorityOperations < operationsPerFailure) {
            verdict = RecoveryReport.NOT_CHECKED + " (too few operations)";
        } else {
            verdict = "met";
        }
        return String.format(Locale.ROOT, "%.2f%%: %s", 100 * GOALS.get(level), verdict);
    }

    String failureTable() {
        if (failures.isEmpty()) {
            return "No operation failed.";
        }
        List<String> rows =
                new ArrayList<>(List.of("| level | operation | reason | failures | during |", "|---|---|---|---|---|"));
        failures.forEach((cause, byFault) -> rows.add("| %s | %d | %s |"
                .formatted(
                        cause,
                        byFault.values().stream().mapToLong(Long::longValue).sum(),
                        byFault.entrySet().stream()
                                .map(fault -> fault.getKey() + " (" + fault.getValue() + ")")
                                .collect(Collectors.joining(", ")))));
        return String.join("\n", rows);
    }
}
