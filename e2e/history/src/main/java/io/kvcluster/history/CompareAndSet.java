package io.kvcluster.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that compare-and-set is atomic: no write takes effect between the comparison and the update.
 *
 * <p>No value may be replaced twice. A chain of values that replaced each other is merged into one value, which the
 * register must hold continuously from the first put to the last read of the chain. Each acknowledged compare-and-set
 * counts as a read of that value, and {@link Linearizability} checks the merged history.
 */
public final class CompareAndSet implements HistoryCheck {
    private final Linearizability linearizable = new Linearizability();

    @Override
    public String name() {
        return "compare-and-set";
    }

    @Override
    public Verdict check(History history) {
        List<Violation> violations = new ArrayList<>();
        List<Operation> joined = new ArrayList<>();
        history.byKey().forEach((key, operations) -> {
            if (operations.stream().anyMatch(operation -> expectedValue(operation) != null)) {
                KeyHistory one = new KeyHistory(operations);
                violations.addAll(one.findDoubleReplacements());
                joined.addAll(one.mergeChains());
            }
        });
        return violations.isEmpty() ? linearizable.check(new History(joined)) : Verdict.of(history, violations);
    }

    private static @Nullable String expectedValue(Operation operation) {
        return operation.action() instanceof Action.Put put ? put.expected() : null;
    }

    /** One key's operations. */
    private static final class KeyHistory {
        private final List<Operation> operations;
        /** Maps each value to the value that it replaced. */
        private final Map<String, String> replaced = new HashMap<>();

        KeyHistory(List<Operation> operations) {
            this.operations = operations;
            Set<String> held = new HashSet<>(); // values that were read or whose put was acknowledged
            for (Operation operation : operations) {
                if (operation.outcome() instanceof Outcome.Found(String value)) {
                    held.add(value);
                } else if (operation.isAcknowledgedWrite() && operation.action() instanceof Action.Put put) {
                    held.add(put.value());
                }
            }
            Map<String, String> over = new HashMap<>();
            for (Operation operation : operations) {
                if (operation.action() instanceof Action.Put put && put.expected() != null) {
                    over.put(put.value(), put.expected());
                }
            }
            for (String each : List.copyOf(held)) {
                String value = each;
                while (over.containsKey(value) && !replaced.containsKey(value)) {
                    replaced.put(value, over.get(value)); // the register must also have held the expected value
                    value = over.get(value);
                }
            }
        }

        List<Violation> findDoubleReplacements() {
            List<Violation> violations = new ArrayList<>();
            Map<String, Operation> by = new HashMap<>();
            for (Operation operation : operations) {
                if (operation.action() instanceof Action.Put(String value, String _) && replaced.containsKey(value)) {
                    Operation other = by.put(replaced.get(value), operation);
                    if (other != null) {
                        violations.add(Violation.of(
                                Anomaly.NOT_LINEARIZABLE,
                                replaced.get(value) + " was replaced twice by compare-and-set",
                                other,
                                operation));
                    }
                }
            }
            return violations;
        }

        /** Returns the operations with each chain of replacements merged into its first value. */
        List<Operation> mergeChains() {
            List<Operation> joined = new ArrayList<>();
            for (Operation operation : operations) {
                switch (operation.outcome()) {
                    case Outcome.Found(String value) ->
                        joined.add(with(operation, Action.get(), Outcome.found(chainStart(value))));
                    case Outcome.Absent _, Outcome.NotApplied _ -> joined.add(operation);
                    case Outcome.Applied _, Outcome.Unknown _ -> {
                        String over = expectedValue(operation);
                        if (over == null) {
                            joined.add(operation);
                        } else if (operation.isAcknowledgedWrite()) {
                            joined.add(with(operation, Action.get(), Outcome.found(chainStart(over))));
                        }
                    }
                }
            }
            return joined;
        }

        private String chainStart(String value) {
            Set<String> seen = new HashSet<>();
            String first = value;
            while (replaced.containsKey(first) && seen.add(first)) {
                first = replaced.get(first);
            }
            return first;
        }

        private static Operation with(Operation operation, Action action, Outcome outcome) {
            return new Operation(
                    operation.id(),
                    operation.client(),
                    operation.key(),
                    action,
                    outcome,
                    operation.invokedNanos(),
                    operation.completedNanos());
        }
    }
}
