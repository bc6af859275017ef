package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.result.Machine;
import io.kvcluster.e2e.watch.WatchRun;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome.Unknown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats a run as a section of the results page and as a console summary. */
final class ChaosReport {
    private static final int MILLION = 1_000_000;
    private static final int PROBLEMS_SHOWN = 10;

    private final ChaosRun run;
    private final List<FaultFigures> figures;
    private final List<Violation> problems;
    private final Timeline timeline;
    private final Availability availability;
    private final String target;
    private final String command;

    ChaosReport(ChaosRun run, List<FaultFigures> figures, List<Violation> problems, String target, String command) {
        this.run = run;
        this.figures = List.copyOf(figures);
        this.problems = List.copyOf(problems);
        this.timeline = Timeline.of(run);
        this.availability = new Availability(run);
        this.target = target;
        this.command = command;
    }

    /** Writes the target's section of chaos.md and chaos-TARGET.svg into the folder. Returns the path of the page. */
    Path write(Path folder) throws IOException {
        Files.createDirectories(folder);
        String plot = "chaos-" + target + ".svg";
        TimelinePlot.write(timeline, run.faults(), folder.resolve(plot));
        return new ChaosPage(folder).write(target, section(plot));
    }

    private String section(String plot) {
        return """
                ## %s

                - Command: `%s`
                - Duration: %d s, with %d faults
                - Machine: %s%s
                - Operations: %d, of which %d were acknowledged
                - While no node was faulty: %.0f op/s, median per-second p99 latency %.0f ms
                - Failures: %d rejected or unanswered, %d with an unknown outcome (%.3f%%)

                %s %s

                | check | violations |
                |---|---|
                %s

                | fault | count | errors | unknown outcomes | duration | first success | recovered | replicas equal | p99 during fault, ms |
                |---|---|---|---|---|---|---|---|---|
                %s

                ![throughput, latency and faults](%s)

                | keys | level | history size |
                |---|---|---|
                %s

                A clock fault makes several jumps, with offsets of up to 1.5 s in either direction. Mixed pod templates differ in %s.

                ### Availability

                %s

                %s

                ### Unknown outcomes

                %s

                ### Watches

                %s

                ### Recovery

                The time limit is %d s.

                %s
                """.formatted(
                        target,
                        command,
                        run.length().toSeconds(),
                        run.faults().size(),
                        Machine.describe(),
                        target.equals("local")
                                ? " (runs the load, up to six nodes, the operator and the API server)"
                                : " (runs the load)",
                        operations(),
                        acknowledged(),
                        timeline.rateOutsideFaults(),
                        timeline.p99MillisOutsideFaults(),
                        operations() - acknowledged() - unknown(),
                        unknown(),
                        100.0 * unknown() / Math.max(1, operations()),
                        equality(),
                        shortfall(),
                        guaranteeRows(),
                        faults(),
                        plot,
                        populations(),
                        target.equals("local")
                                ? "the image name, but run the same program"
                                : "an annotation and, with `OTHER_NODE_IMAGE`, in the image",
                        availability.shareTable(),
                        availability.failureTable(),
                        unknownOutcomes(),
                        run.watches().map(WatchRun::table).orElse("This run had no watchers."),
                        RecoveryCheck.BOUND.toSeconds(),
                        RecoveryReport.table(run));
    }

    /** Lists every unknown outcome, starting with those that no fault explains. */
    private String unknownOutcomes() {
        List<UnknownOutcome> all = UnknownOutcome.of(run);
        if (all.isEmpty()) {
            return "No outcome is unknown.";
        }
        return all.stream()
                .sorted(Comparator.comparing(unknown -> unknown.cause().isPresent()))
                .map(unknown -> String.format(
                        Locale.ROOT,
                        "| %.1f | %.1f | %s | %s | %s | %s |",
                        timeline.at(unknown.operation().invokedNanos()),
                        timeline.at(unknown.operation().completedNanos()),
                        unknown.operation().key(),
                        unknown.describeTarget(),
                        unknown.cause().map(ChaosReport::describe).orElseGet(() -> unexplained(unknown)),
                        unknown.reason().replaceAll("[|\\n]", " ")))
                .collect(Collectors.joining(
                        "\n",
                        "| sent, s | completed, s | key | target pod | fault | reason |\n|---|---|---|---|---|---|\n",
                        ""));
    }

    /** Names the latest fault or change that disabled a replica, as a lead for the diagnosis. */
    private String unexplained(UnknownOutcome unknown) {
        return run.faults().stream()
                .filter(fault -> fault.kind().disablesReplica()
                        && fault.fault().fromNanos() <= unknown.operation().completedNanos())
                .max(Comparator.comparingLong(fault -> fault.fault().fromNanos()))
                .map(fault -> String.format(
                        Locale.ROOT,
                        "**none**; the latest was %s until %.1f s",
                        describe(fault),
                        timeline.at(fault.fault().toNanos())))
                .orElse("**none**");
    }

    private static String describe(InjectedFault fault) {
        return fault.kind().label() + " (" + fault.subject() + ")";
    }

    /** Lists the fault types that were injected rarely or never. */
    private String shortfall() {
        String fewer = ChaosChecker.underrepresentedFaults(run).entrySet().stream()
                .map(kind -> kind.getKey().label() + " (" + kind.getValue() + ")")
                .collect(Collectors.joining(", "));
        String missing = java.util.Arrays.stream(FaultKind.values())
                .filter(kind -> !run.kinds().contains(kind))
                .map(FaultKind::label)
                .collect(Collectors.joining(", "));
        return (fewer.isEmpty()
                        ? "Every available fault type was injected at least " + ChaosChecker.MIN_INJECTIONS + " times."
                        : "Injected fewer than " + ChaosChecker.MIN_INJECTIONS + " times: " + fewer + ".")
                + (missing.isEmpty() ? "" : " Not checked in this run: " + missing + ".");
    }

    private String equality() {
        boolean equal =
                problems.stream().noneMatch(problem -> problem.guarantee() == Violation.Guarantee.REPLICAS_EQUAL);
        return String.format(
                        Locale.ROOT,
                        equal
                                ? "All replicas were equal %.1f s after the last operation."
                                : "Replicas still differ after %.1f s.",
                        run.equalAfter().toMillis() / 1e3)
                + " Of "
                + run.digests().partitions() + " partitions, compared by the roots of their Merkle trees, "
                + run.digests().differing().size() + " differ.";
    }

    private String guaranteeRows() {
        return java.util.Arrays.stream(Violation.Guarantee.values())
                .map(guarantee -> "| " + guarantee.sentence() + " | "
                        + (isUnchecked(guarantee) ? RecoveryReport.NOT_CHECKED : Long.toString(violations(guarantee)))
                        + " |")
                .collect(Collectors.joining("\n"));
    }

    private long violations(Violation.Guarantee guarantee) {
        return problems.stream()
                .filter(problem -> problem.guarantee() == guarantee)
                .count();
    }

    private boolean isUnchecked(Violation.Guarantee guarantee) {
        return violations(guarantee) == 0 && !ChaosChecker.isChecked(run, guarantee);
    }

    private String faults() {
        return run.kinds().stream()
                .map(kind -> row(
                        kind,
                        figures.stream()
                                .filter(each -> each.injected().kind() == kind)
                                .toList()))
                .collect(Collectors.joining("\n"));
    }

    private static String row(FaultKind kind, List<FaultFigures> of) {
        if (of.isEmpty()) {
            return "| " + kind.label() + " | 0 | | | | | | | |";
        }
        long[] p99 = of.stream()
                .mapToLong(each -> Math.round(each.p99Millis()))
                .sorted()
                .toArray();
        boolean breaks = kind.lane() == FaultKind.Lane.NODES;
        return "| %s | %d | %d | %d | %s | %s | %s | %s | %d, %d |"
                .formatted(
                        kind.label(),
                        of.size(),
                        of.stream().mapToLong(FaultFigures::failed).sum(),
                        of.stream().mapToLong(FaultFigures::unknown).sum(),
                        pair(of, FaultFigures::lasted, false),
                        pair(of, FaultFigures::firstSuccess, true),
                        pair(of, FaultFigures::recoveryTime, breaks),
                        pair(of, FaultFigures::convergenceTime, breaks),
                        p99[p99.length / 2],
                        p99[p99.length - 1]);
    }

    /**
     * Formats the median and the maximum.
     *
     * @param always whether every fault should have a value; missing values are then counted as "never"
     */
    private static String pair(
            List<FaultFigures> of, Function<FaultFigures, Optional<Duration>> value, boolean always) {
        long never =
                always ? of.stream().filter(each -> value.apply(each).isEmpty()).count() : 0;
        String pair = FaultFigures.medianAndMax(of, value)
                .map(times -> String.format(Locale.ROOT, "%.2f, %.2f", times[0], times[1]))
                .orElse("");
        return never == 0 ? pair : (pair + " (" + never + " never)").strip();
    }

    private String populations() {
        return run.populations().stream()
                .map(population -> "| %s, %d keys | %s | %d operations |"
                        .formatted(
                                population.name(),
                                population.history().operations().stream()
                                        .map(Operation::key)
                                        .distinct()
                                        .count(),
                                population.levels(),
                                population.history().operations().size()))
                .collect(Collectors.joining("\n"));
    }

    private long operations() {
        return run.populations().stream()
                .mapToLong(population -> population.history().operations().size())
                .sum();
    }

    private long acknowledged() {
        return run.populations().stream()
                .flatMap(population -> population.history().operations().stream())
                .filter(Timeline::isAcknowledged)
                .count();
    }

    private long unknown() {
        return run.populations().stream()
                .flatMap(population -> population.history().operations().stream())
                .filter(operation -> operation.outcome() instanceof Unknown)
                .count();
    }

    /** Returns the verdict in a few lines, with the paths of the page and the histories. */
    String summary(Path page, Path histories) {
        StringBuilder words = new StringBuilder();
        words.append(String.format(
                Locale.ROOT,
                "chaos: %d s, %d faults, %.2f million operations, %.0f/s while no node was faulty, %d unknown%n",
                run.length().toSeconds(),
                run.faults().size(),
                (double) operations() / MILLION,
                timeline.rateOutsideFaults(),
                unknown()));
        for (Violation.Guarantee guarantee : Violation.Guarantee.values()) {
            String verdict = violations(guarantee) == 0 ? "passed" : "FAILED";
            words.append("  %-11s  %s\n"
                    .formatted(isUnchecked(guarantee) ? RecoveryReport.NOT_CHECKED : verdict, guarantee.sentence()));
        }
        words.append(availability.shareTable().indent(2));
        run.watches()
                .ifPresent(watches -> words.append('\n').append(watches.table().indent(2)));
        problems.stream()
                .limit(PROBLEMS_SHOWN)
                .forEach(problem -> words.append("  ").append(problem).append('\n'));
        if (problems.size() > PROBLEMS_SHOWN) {
            words.append("  and ").append(problems.size() - PROBLEMS_SHOWN).append(" more problems\n");
        }
        words.append("  table and plot: ")
                .append(page.toAbsolutePath().normalize())
                .append('\n');
        words.append("  histories:      ").append(histories.toAbsolutePath().normalize());
        return words.toString();
    }
}
