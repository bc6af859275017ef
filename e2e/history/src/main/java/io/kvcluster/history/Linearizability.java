package io.kvcluster.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that every key behaves as an initially empty atomic register with get, put and delete: some order of the
 * operations respects real time and explains every result. Linearizability is a local property, so each key is checked
 * separately.
 *
 * <p>A write with an unknown outcome may take effect at any time after its invocation, or never. Writes that were not
 * applied and failed reads are ignored.
 */
public final class Linearizability implements HistoryCheck {
    static final int DEFAULT_STATE_LIMIT = 1_000_000;

    private final int stateLimit;

    public Linearizability() {
        this(DEFAULT_STATE_LIMIT);
    }

    /**
     * @param stateLimit maximum number of search states per key, at about 200 bytes each; beyond it the verdict is
     *     undecided
     */
    public Linearizability(int stateLimit) {
        this.stateLimit = stateLimit;
    }

    @Override
    public String name() {
        return "linearizable";
    }

    @Override
    public Verdict check(History history) {
        List<Violation> violations = new ArrayList<>();
        List<String> undecided = new ArrayList<>();
        for (Map.Entry<String, List<Operation>> entry : history.byKey().entrySet()) {
            Register register = Register.of(entry.getKey(), entry.getValue());
            Optional<Violation> plain = findViolationWithoutSearch(register);
            if (plain.isPresent()) {
                violations.add(plain.get());
            } else if (!register.deletes().isEmpty()) {
                switch (new RegisterSearch(register, stateLimit).run()) {
                    case LINEARIZABLE -> {}
                    case LIMIT -> undecided.add(entry.getKey());
                    case IMPOSSIBLE ->
                        violations.add(CounterexampleShrinker.of(entry.getKey(), entry.getValue(), stateLimit));
                }
            }
        }
        if (violations.isEmpty() && !undecided.isEmpty()) {
            return new Verdict.Undecided(
                    undecided, "the search for an order visited " + stateLimit + " states without a result");
        }
        return Verdict.of(history, violations);
    }

    private static Optional<Violation> findViolationWithoutSearch(Register register) {
        return register.unexplained().isEmpty()
                ? Zones.violation(register)
                : Optional.of(register.unexplained().getFirst());
    }

    /** Returns true if the operations are proven non-linearizable. Returns false if the search reaches its limit. */
    static boolean isProvenNonLinearizable(String key, List<Operation> operations, int stateLimit) {
        Register register = Register.of(key, operations);
        return findViolationWithoutSearch(register).isPresent()
                || (!register.deletes().isEmpty()
                        && new RegisterSearch(register, stateLimit).run() == RegisterSearch.Result.IMPOSSIBLE);
    }
}
