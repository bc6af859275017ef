package io.kvcluster.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An immutable list of client operations.
 *
 * @param operations sorted by invocation time, then ID
 */
public record History(List<Operation> operations) {

    private static final Comparator<Operation> BY_INVOCATION =
            Comparator.comparingLong(Operation::invokedNanos).thenComparingLong(Operation::id);

    /** @throws IllegalArgumentException if an ID occurs twice, or a value is put twice under one key */
    public History {
        operations = operations.stream().sorted(BY_INVOCATION).toList();
        rejectDuplicates(operations);
    }

    public static History of(Operation... operations) {
        return new History(List.of(operations));
    }

    /**
     * Builds a history from events. An invocation without a completion gets an unknown outcome.
     *
     * @throws IllegalArgumentException if a completion has no invocation or is repeated
     */
    public static History ofEvents(Iterable<? extends HistoryEvent> events) {
        Map<Long, HistoryEvent.Invoked> open = new LinkedHashMap<>();
        List<Operation> operations = new ArrayList<>();
        long lastNanos = Long.MIN_VALUE;
        for (HistoryEvent event : events) {
            lastNanos = Math.max(lastNanos, event.nanos());
            switch (event) {
                case HistoryEvent.Invoked invoked -> {
                    if (open.put(invoked.id(), invoked) != null) {
                        throw new IllegalArgumentException("operation " + invoked.id() + " is invoked twice");
                    }
                }
                case HistoryEvent.Completed completed -> {
                    HistoryEvent.Invoked invoked = open.remove(completed.id());
                    if (invoked == null) {
                        throw new IllegalArgumentException("operation " + completed.id()
                                + " completes but is not open: it was never invoked or has already completed");
                    }
                    operations.add(operation(invoked, completed.outcome(), completed.nanos()));
                }
            }
        }
        for (HistoryEvent.Invoked invoked : open.values()) {
            operations.add(operation(invoked, Outcome.unknown("never completed"), lastNanos));
        }
        return new History(operations);
    }

    /** Merges two histories. They must share a clock and have distinct operation IDs. */
    public History plus(History other) {
        List<Operation> all = new ArrayList<>(operations);
        all.addAll(other.operations);
        return new History(all);
    }

    /** Groups the operations by key, in invocation order. Keys are ordered by their first operation. */
    Map<String, List<Operation>> byKey() {
        Map<String, List<Operation>> byKey = new LinkedHashMap<>();
        for (Operation operation : operations) {
            byKey.computeIfAbsent(operation.key(), _ -> new ArrayList<>()).add(operation);
        }
        return byKey;
    }

    private static Operation operation(HistoryEvent.Invoked invoked, Outcome outcome, long completedNanos) {
        return new Operation(
                invoked.id(),
                invoked.client(),
                invoked.key(),
                invoked.action(),
                outcome,
                invoked.nanos(),
                completedNanos);
    }

    private static void rejectDuplicates(List<Operation> operations) {
        Map<Long, Operation> ids = new HashMap<>();
        record KeyValue(String key, String value) {}
        Map<KeyValue, Operation> values = new HashMap<>();
        for (Operation operation : operations) {
            if (ids.put(operation.id(), operation) != null) {
                throw new IllegalArgumentException("operation id " + operation.id() + " occurs twice");
            }
            if (operation.action() instanceof Action.Put(String value, String _)) {
                Operation other = values.put(new KeyValue(operation.key(), value), operation);
                if (other != null) {
                    throw new IllegalArgumentException("operations " + other.id() + " and " + operation.id()
                            + " both put value " + value + " under key " + operation.key()
                            + ": values must be unique per key, or a read cannot be matched to its write");
                }
            }
        }
    }
}
