package io.kvcluster.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Applies a set of checks to histories. The constructor first validates each check: it must accept every known-good
 * history and reject the known-bad histories that name it, of which there must be at least one. Immutable.
 */
public final class HistoryChecker {
    private final List<HistoryCheck> checks;

    /** @throws IllegalStateException if a check gives a wrong verdict on a known history */
    public HistoryChecker(HistoryCheck... checks) {
        this.checks = List.of(checks);
        this.checks.forEach(HistoryChecker::validateCheck);
    }

    /** For operations at {@code strong}, {@code quorum} and {@code all}. */
    public static HistoryChecker linearizable() {
        return new HistoryChecker(new NoInventedValues(), new Linearizability(), new CompareAndSet());
    }

    /**
     * For the weaker consistency levels, after the replicas have converged.
     *
     * @param convergedNanos reads invoked from this time on must see every acknowledged write
     */
    public static HistoryChecker convergent(long convergedNanos) {
        return new HistoryChecker(new NoInventedValues(), new NoLostWrites(convergedNanos));
    }

    public CheckResults check(History history) {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        checks.forEach(check -> verdicts.put(check.name(), check.check(history)));
        return new CheckResults(verdicts);
    }

    /**
     * The results of all checks on one history.
     *
     * @param verdicts at least one verdict, by check name, in the order of the checks
     */
    public record CheckResults(Map<String, Verdict> verdicts) {
        public boolean passed() {
            return verdicts.values().stream().allMatch(Verdict::holds);
        }

        @Override
        public String toString() {
            return verdicts.entrySet().stream()
                    .map(entry -> entry.getKey() + ": " + entry.getValue())
                    .collect(Collectors.joining("\n"));
        }
    }

    static void validateCheck(HistoryCheck given) {
        HistoryCheck check = given.forKnownHistories();
        int rejected = 0;
        for (KnownHistory known : KnownHistory.all()) {
            Verdict verdict = check.check(known.history());
            if (known.rejectedBy().contains(check.name())) {
                rejected++;
                requireVerdict(
                        verdict instanceof Verdict.Violated, check, known, verdict, "accepts the known-bad history");
            } else if (!known.isBad()) {
                requireVerdict(verdict.holds(), check, known, verdict, "rejects the known-good history");
            }
        }
        if (rejected == 0) {
            throw new IllegalStateException(
                    "check '" + check.name() + "' is tested by no known-bad history: its verdicts prove nothing");
        }
    }

    private static void requireVerdict(
            boolean correct, HistoryCheck check, KnownHistory known, Verdict verdict, String problem) {
        if (!correct) {
            throw new IllegalStateException("check '" + check.name() + "' " + problem + " '" + known.name() + "' ("
                    + known.description() + "): " + verdict);
        }
    }
}
