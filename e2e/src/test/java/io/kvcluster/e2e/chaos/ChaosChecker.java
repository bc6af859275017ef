package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.chaos.ReplicaReader.ReplicaValue;
import io.kvcluster.e2e.chaos.Violation.Guarantee;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.watch.WatchChecker;
import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.history.NoInventedValues;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome.Unknown;
import io.kvcluster.history.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the results of a chaos run. The final contents of the replicas count as reads by one more client, so a lost write makes the history
 * non-linearizable. The weaker levels order writes by version instead of time; there, the newest acknowledged version or a later one must survive.
 */
final class ChaosChecker {
    private static final double MAX_UNKNOWN_SHARE = 0.01;
    static final long MIN_INJECTIONS = Settings.number("chaos.injections", 5);
    /** A run of this length must inject each fault type {@link #MIN_INJECTIONS} times. A shorter run reports that check as "not checked". */
    static final Duration FULL_RUN_LENGTH = Duration.ofMinutes(6 * MIN_INJECTIONS);

    private static final int MIN_CLIENTS = 10;
    private static final int MIN_KEYS = 50;
    private static final int EXAMPLES = 5;

    private final double minRate;
    // Each checker first tests itself on known-bad histories, and throws if it accepts one.
    private final HistoryChecker registers = HistoryChecker.linearizable();
    private final HistoryChecker weaker = new HistoryChecker(new NoInventedValues());

    /** @param minRate the minimum of acknowledged operations per second while no node is faulty */
    ChaosChecker(double minRate) {
        this.minRate = minRate;
    }

    /** Returns all violations, or an empty list if the run passed. */
    List<Violation> problems(ChaosRun run) {
        List<Violation> problems = new ArrayList<>();
        for (Population population : run.populations()) {
            checkHistories(run, population, problems);
            checkNewestWrites(run, population, problems);
        }
        checkConvergence(run, problems);
        checkDigests(run, problems);
        run.watches().ifPresent(watches -> checkWatches(run, new WatchChecker(watches), problems));
        run.flaws().forEach(flaw -> problems.add(new Violation(Guarantee.RING_WHOLE, flaw)));
        problems.addAll(run.timeouts());
        run.findings().forEach((guarantee, messages) -> addAll(guarantee, messages, problems));
        run.recovery().ifPresent(recovery -> problems.addAll(recovery.violations()));
        run.drills().forEach(drill -> problems.addAll(drill.violations()));
        checkFaultCounts(run, problems);
        checkClientCount(run, problems);
        checkThroughput(run, problems);
        checkUnknownOutcomes(run, problems);
        return problems;
    }

    /** Returns false if the run did not exercise the guarantee, so that the absence of violations proves nothing. */
    static boolean isChecked(ChaosRun run, Guarantee guarantee) {
        return switch (guarantee) {
            case FAULTS_OFTEN -> run.length().compareTo(FULL_RUN_LENGTH) >= 0;
            case WATCH_COMPLETE, WATCH_ORDERED, WATCH_NOTHING_INVENTED, WATCH_ENOUGH ->
                run.watches().isPresent();
            case TRANSACTIONS, NO_CRASH, BACKUP_EQUAL, BACKUP_CUT, SECONDARY_EQUAL ->
                run.findings().containsKey(guarantee);
            case SERVICE_RESTORED -> run.recovery().isPresent();
            case SERVICE_DURING_DRILLS -> ran(run, Drill.ALL_DISKS_FULL) && ran(run, Drill.QUORUM_CHANGE);
            case RECOVERY_REQUESTED -> ran(run, Drill.LOG_DAMAGE_ON_ALL);
            case LINEARIZABLE,
                    NOTHING_STALE,
                    NOTHING_LOST,
                    NOTHING_RESURRECTED,
                    NOTHING_INVENTED,
                    REPLICAS_EQUAL,
                    RING_WHOLE,
                    RECOVERED,
                    CLIENTS_ENOUGH,
                    LOAD_ENOUGH,
                    UNKNOWN_RARE -> true;
        };
    }

    private static boolean ran(ChaosRun run, Drill drill) {
        return run.drills().stream().anyMatch(result -> result.drill() == drill);
    }

    // --- guarantees

    private void checkHistories(ChaosRun run, Population population, List<Violation> problems) {
        History whole = withFinalReads(population, run.replicaValues());
        HistoryChecker checker = population.isRegister() ? registers : weaker;
        checker.check(whole).verdicts().forEach((check, verdict) -> {
            if (!verdict.holds()) {
                problems.add(new Violation(
                        violatedGuarantee(verdict, population), population.name() + ", " + check + ": " + verdict));
            }
        });
    }

    private static Guarantee violatedGuarantee(Verdict verdict, Population population) {
        if (!(verdict instanceof Verdict.Violated violated)) {
            return Guarantee.LINEARIZABLE;
        }
        return switch (violated.violations().getFirst().anomaly()) {
            case VALUE_FROM_NOWHERE, READ_OF_THE_FUTURE, NOT_APPLIED_SEEN -> Guarantee.NOTHING_INVENTED;
            case LOST_WRITE -> Guarantee.NOTHING_LOST;
            case RESURRECTED_DELETE -> Guarantee.NOTHING_RESURRECTED;
            case STALE_READ, NON_MONOTONIC_READ -> Guarantee.NOTHING_STALE;
            case SPLIT_VALUE, NOT_LINEARIZABLE -> Guarantee.LINEARIZABLE;
        };
    }

    /**
     * Appends a read of each key's final value. Skips keys whose replicas differ, which the convergence check reports.
     */
    private static History withFinalReads(Population population, Map<String, List<ReplicaValue>> copies) {
        List<Operation> all = new ArrayList<>(population.history().operations());
        long id = all.stream().mapToLong(Operation::id).max().orElse(0);
        long end = all.stream().mapToLong(Operation::completedNanos).max().orElse(0);
        Set<String> keys = new HashSet<>();
        all.forEach(operation -> keys.add(operation.key()));
        for (String key : keys) {
            List<ReplicaValue> held = copies.getOrDefault(key, List.of());
            if (!held.isEmpty() && ReplicaReader.areEqual(held)) {
                ReplicaValue copy = held.getFirst();
                all.add(new Operation(
                        ++id,
                        "every disk",
                        key,
                        Action.get(),
                        copy.isAbsent()
                                ? io.kvcluster.history.Outcome.absent()
                                : io.kvcluster.history.Outcome.found(copy.value()),
                        end + 1,
                        end + 2));
            }
        }
        return new History(all);
    }

    /** Reports each key whose newest acknowledged write, or a later one, is on no replica. */
    private static void checkNewestWrites(ChaosRun run, Population population, List<Violation> problems) {
        Map<String, List<Operation>> unknown = unknownWrites(population.history());
        population.newest().forEach((key, write) -> {
            List<ReplicaValue> answers = run.replicaValues().getOrDefault(key, List.of()).stream()
                    .filter(copy -> copy.problem().isEmpty())
                    .toList();
            boolean mayBeAbsent = write.isDelete()
                    || unknown.getOrDefault(key, List.of()).stream()
                            .anyMatch(operation -> operation.action() instanceof Action.Delete);
            boolean kept = answers.stream()
                    .anyMatch(copy -> copy.isAbsent() ? mayBeAbsent : copy.version() >= write.version());
            if (!kept) {
                problems.add(new Violation(
                        write.isDelete() ? Guarantee.NOTHING_RESURRECTED : Guarantee.NOTHING_LOST,
                        population.name() + ": " + write + " of " + key + " was acknowledged, but replicas have "
                                + answers));
            }
        });
    }

    private static Map<String, List<Operation>> unknownWrites(History history) {
        Map<String, List<Operation>> unknown = new HashMap<>();
        for (Operation operation : history.operations()) {
            if (operation.outcome() instanceof Unknown) {
                unknown.computeIfAbsent(operation.key(), _ -> new ArrayList<>()).add(operation);
            }
        }
        return unknown;
    }

    private static void checkConvergence(ChaosRun run, List<Violation> problems) {
        List<Map.Entry<String, List<ReplicaValue>>> differing = run.replicaValues().entrySet().stream()
                .filter(entry -> !ReplicaReader.areEqual(entry.getValue()))
                .toList();
        if (!differing.isEmpty()) {
            problems.add(new Violation(
                    Guarantee.REPLICAS_EQUAL,
                    differing.size() + " of " + run.replicaValues().size() + " keys differ after "
                            + run.equalAfter().toSeconds() + " s, for example "
                            + differing.stream().limit(EXAMPLES).toList()));
        }
    }

    private static void checkDigests(ChaosRun run, List<Violation> problems) {
        if (!run.digests().isEqual()) {
            problems.add(new Violation(Guarantee.REPLICAS_EQUAL, "partition digests differ: " + run.digests()));
        }
    }

    private static void checkWatches(ChaosRun run, WatchChecker checker, List<Violation> problems) {
        boolean everyNodeRestarted = run.faults().stream().anyMatch(fault -> fault.kind() == FaultKind.ROLLING_RESTART);
        addAll(Guarantee.WATCH_COMPLETE, checker.staleCaches(), problems);
        addAll(Guarantee.WATCH_ORDERED, checker.decreasingVersions(), problems);
        addAll(Guarantee.WATCH_NOTHING_INVENTED, checker.inventedValues(), problems);
        addAll(Guarantee.WATCH_ENOUGH, checker.coverageGaps(everyNodeRestarted), problems);
    }

    private static void addAll(Guarantee guarantee, List<String> messages, List<Violation> problems) {
        messages.forEach(message -> problems.add(new Violation(guarantee, message)));
    }

    // --- minimum coverage

    private static void checkFaultCounts(ChaosRun run, List<Violation> problems) {
        if (isChecked(run, Guarantee.FAULTS_OFTEN)) {
            underrepresentedFaults(run)
                    .forEach((kind, made) -> problems.add(new Violation(
                            Guarantee.FAULTS_OFTEN,
                            kind.label() + " was injected " + made + " times, expected at least " + MIN_INJECTIONS)));
        }
    }

    /** Returns the fault types that were injected fewer than {@link #MIN_INJECTIONS} times, with their counts. */
    static Map<FaultKind, Long> underrepresentedFaults(ChaosRun run) {
        Map<FaultKind, Long> fewer = new EnumMap<>(FaultKind.class);
        for (FaultKind kind : run.kinds()) {
            long made =
                    run.faults().stream().filter(fault -> fault.kind() == kind).count();
            if (made < MIN_INJECTIONS) {
                fewer.put(kind, made);
            }
        }
        return fewer;
    }

    /** Requires one linearizable population with enough clients and keys, in which every put has a unique value. */
    private static void checkClientCount(ChaosRun run, List<Violation> problems) {
        boolean enough = run.populations().stream()
                .filter(Population::isRegister)
                .map(population -> population.history().operations())
                .anyMatch(operations -> operations.stream()
                                        .map(Operation::client)
                                        .distinct()
                                        .count()
                                >= MIN_CLIENTS
                        && operations.stream().map(Operation::key).distinct().count() >= MIN_KEYS
                        && haveUniqueValues(operations));
        if (!enough) {
            problems.add(new Violation(
                    Guarantee.CLIENTS_ENOUGH,
                    "no population at quorum has " + MIN_CLIENTS + " clients on " + MIN_KEYS
                            + " keys with unique values"));
        }
    }

    private static boolean haveUniqueValues(List<Operation> operations) {
        Set<String> values = new HashSet<>();
        return operations.stream()
                .filter(operation -> operation.action() instanceof Action.Put)
                .allMatch(operation -> values.add(operation.key() + "=" + ((Action.Put) operation.action()).value()));
    }

    private void checkThroughput(ChaosRun run, List<Violation> problems) {
        double rate = Timeline.of(run).rateOutsideFaults();
        if (rate < minRate) {
            problems.add(new Violation(
                    Guarantee.LOAD_ENOUGH,
                    Math.round(rate) + " operations per second were acknowledged, expected at least "
                            + Math.round(minRate)));
        }
    }

    private static void checkUnknownOutcomes(ChaosRun run, List<Violation> problems) {
        long all = run.populations().stream()
                .mapToLong(population -> population.history().operations().size())
                .sum();
        List<UnknownOutcome> unknown = UnknownOutcome.of(run);
        if (unknown.size() > MAX_UNKNOWN_SHARE * all) {
            problems.add(
                    new Violation(Guarantee.UNKNOWN_RARE, unknown.size() + " of " + all + " outcomes are unknown"));
        }
        List<UnknownOutcome> inexcusable =
                unknown.stream().filter(outcome -> outcome.cause().isEmpty()).toList();
        if (!inexcusable.isEmpty()) {
            problems.add(new Violation(
                    Guarantee.UNKNOWN_RARE,
                    inexcusable.size() + " unknown outcomes are not explained by a fault, for example "
                            + inexcusable.stream().limit(EXAMPLES).toList()));
        }
    }
}
