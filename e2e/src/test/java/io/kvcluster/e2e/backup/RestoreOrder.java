package io.kvcluster.e2e.backup;

import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.NoLostWrites;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import io.kvcluster.history.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Compares a restore with the clients' writes by true time, without versions: if it has a write, it must have every write
 * that was acknowledged before that one began, or a later state of its key.
 *
 * @param histories of writes at quorum or above, on different keys and with one clock
 */
public record RestoreOrder(List<History> histories) {
    private static final int EXAMPLES = 5;

    /**
     * Treats the restore as a read of each key that begins with the latest restored write.
     *
     * @param notAfterNanos a delete that began later does not explain a missing key
     */
    public List<String> violations(Map<String, Contents.Value> restored, long notAfterNanos) {
        OptionalLong latest = histories.stream()
                .flatMap(history -> history.operations().stream())
                .filter(write -> write.action() instanceof Action.Put put
                        && restored.get(write.key()) instanceof Contents.Value value
                        && value.text().equals(put.value()))
                .mapToLong(Operation::invokedNanos)
                .max();
        if (latest.isEmpty() || latest.getAsLong() > notAfterNanos) {
            return List.of(latest.isEmpty() ? "the restore has none of the writes" : "the restore has a later write");
        }
        return histories.stream()
                .map(history -> new NoLostWrites(Long.MIN_VALUE)
                        .check(withReads(history, restored, latest.getAsLong(), notAfterNanos)))
                .<String>mapMulti((verdict, found) -> {
                    if (verdict instanceof Verdict.Violated violated) {
                        violated.violations().forEach(violation -> found.accept(violation.toString()));
                    }
                })
                .limit(EXAMPLES)
                .toList();
    }

    private static History withReads(History history, Map<String, Contents.Value> restored, long from, long to) {
        List<Operation> all = new ArrayList<>(history.operations());
        all.removeIf(operation -> operation.action() instanceof Action.Get);
        long id = all.stream().mapToLong(Operation::id).max().orElse(0);
        for (String key : all.stream().map(Operation::key).distinct().toList()) {
            Outcome outcome =
                    restored.get(key) instanceof Contents.Value value ? Outcome.found(value.text()) : Outcome.absent();
            all.add(new Operation(++id, "restore", key, Action.get(), outcome, from, to));
        }
        return new History(all);
    }
}
