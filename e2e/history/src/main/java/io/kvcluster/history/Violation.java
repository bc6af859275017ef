package io.kvcluster.history;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A consistency violation on one key.
 *
 * @param anomaly the kind of violation
 * @param message a one-sentence explanation
 * @param operations the operations involved, in invocation order
 */
public record Violation(Anomaly anomaly, String key, String message, List<Operation> operations) {
    public Violation {
        operations = operations.stream()
                .distinct()
                .sorted(Comparator.comparingLong(Operation::invokedNanos).thenComparingLong(Operation::id))
                .toList();
    }

    static Violation of(Anomaly anomaly, String message, Operation... operations) {
        return new Violation(anomaly, operations[0].key(), message, List.of(operations));
    }

    /** Returns the message, then one line per operation. Times are relative to the first invocation. */
    @Override
    public String toString() {
        long origin =
                operations.stream().mapToLong(Operation::invokedNanos).min().orElse(0);
        return "key " + key + ": " + anomaly.label() + ": " + message
                + operations.stream()
                        .map(operation -> "\n    " + operation.describe(origin))
                        .collect(Collectors.joining());
    }
}
