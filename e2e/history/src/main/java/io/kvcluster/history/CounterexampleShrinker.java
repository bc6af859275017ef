package io.kvcluster.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Shrinks the non-linearizable history of one key to a small counterexample. It finds the shortest non-linearizable
 * prefix, then removes operations while the rest stays non-linearizable. It removes only operations whose absence
 * cannot make a valid history invalid: reads, unread puts, and deletes that explain no read.
 */
final class CounterexampleShrinker {
    private final String key;
    private final int stateLimit;
    private final Map<Long, Operation> originals = new HashMap<>();
    private List<Operation> core;

    private CounterexampleShrinker(String key, List<Operation> operations, int stateLimit) {
        this.key = key;
        this.stateLimit = stateLimit;
        this.core = operations;
        operations.forEach(operation -> originals.put(operation.id(), operation));
    }

    static Violation of(String key, List<Operation> operations, int stateLimit) {
        CounterexampleShrinker explanation = new CounterexampleShrinker(key, operations, stateLimit);
        explanation.cutToShortestPrefix();
        explanation.removeWhileViolated(Operation::isSuccessfulRead);
        explanation.removeWhileViolated(explanation::isUnreadPut);
        explanation.removeIrrelevantDeletes();
        return explanation.violation();
    }

    private void cutToShortestPrefix() {
        long[] ends = core.stream()
                .mapToLong(Operation::completedNanos)
                .sorted()
                .distinct()
                .toArray();
        int low = 0;
        int high = ends.length - 1; // the full history is known to be non-linearizable
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Linearizability.isProvenNonLinearizable(key, prefix(ends[middle]), stateLimit)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        List<Operation> prefix = prefix(ends[low]);
        if (Linearizability.isProvenNonLinearizable(key, prefix, stateLimit)) {
            core = prefix;
        }
    }

    private List<Operation> prefix(long end) {
        List<Operation> prefix = new ArrayList<>();
        for (Operation operation : core) {
            if (operation.completedNanos() <= end) {
                prefix.add(operation);
            } else if (operation.invokedNanos() <= end && operation.isWrite() && !operation.wasNotApplied()) {
                prefix.add(new Operation(
                        operation.id(),
                        operation.client(),
                        operation.key(),
                        operation.action(),
                        Outcome.unknown("running"),
                        operation.invokedNanos(),
                        end));
            }
        }
        return prefix;
    }

    /** Delta debugging with halving chunks. */
    private void removeWhileViolated(Predicate<Operation> removable) {
        int chunk = Math.max(1, core.size() / 2);
        while (true) {
            List<Operation> candidates = core.stream().filter(removable).toList();
            for (int from = 0; from < candidates.size(); from += chunk) {
                Set<Operation> gone =
                        new HashSet<>(candidates.subList(from, Math.min(candidates.size(), from + chunk)));
                List<Operation> rest = core.stream()
                        .filter(operation -> !gone.contains(operation))
                        .toList();
                if (Linearizability.isProvenNonLinearizable(key, rest, stateLimit)) {
                    core = rest;
                }
            }
            if (chunk == 1) {
                return;
            }
            chunk /= 2;
        }
    }

    private boolean isUnreadPut(Operation operation) {
        return operation.action() instanceof Action.Put(String value, String _)
                && core.stream()
                        .noneMatch(
                                other -> other.outcome() instanceof Outcome.Found(String seen) && seen.equals(value));
    }

    /** Removes deletes that cannot explain any read of an absent value. */
    private void removeIrrelevantDeletes() {
        Register register = Register.of(key, core);
        removeWhileViolated(operation -> operation.action() instanceof Action.Delete
                && register.absentReads().stream().noneMatch(read -> mayExplain(operation, read, register)));
    }

    private static boolean mayExplain(Operation delete, Operation read, Register register) {
        return !read.precedes(delete)
                && register.clusters().stream()
                        .noneMatch(cluster -> delete.latestEffectNanos() < cluster.heldTo()
                                && cluster.heldFrom() < read.invokedNanos());
    }

    private Violation violation() {
        Register register = Register.of(key, core);
        List<Operation> shown = core.stream()
                .map(operation -> originals.getOrDefault(operation.id(), operation))
                .toList();
        boolean lost = register.absentReads().stream().anyMatch(read -> isUnexplained(read, register));
        return lost
                ? new Violation(
                        Anomaly.LOST_WRITE, key, "read found no value, and no delete explains it in any order", shown)
                : new Violation(
                        Anomaly.NOT_LINEARIZABLE, key, "no order of these operations explains their results", shown);
    }

    private static boolean isUnexplained(Operation read, Register register) {
        boolean neverEmpty = register.clusters().stream().anyMatch(cluster -> cluster.heldFrom() < read.invokedNanos());
        return neverEmpty && register.deletes().stream().noneMatch(delete -> mayExplain(delete, read, register));
    }
}
