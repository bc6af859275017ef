package io.kvcluster.node.simulation;

import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a key increase with each write that its Raft group commits. An applied conditional write must
 * therefore directly follow the version that it names. A refused one must have reported a different version.
 */
final class CompareAndSetCheck implements KeyCheck {
    @Override
    public Optional<String> violation(List<SimOperation> operations) {
        boolean unknownDeletes = operations.stream()
                .anyMatch(
                        operation -> operation.isDelete() && operation.mayHaveHappened() && !operation.acknowledged());
        for (SimOperation swap : operations) {
            Long expected = swap.ifVersion;
            if (expected == null || !swap.acknowledged()) {
                continue;
            }
            if (expected == 0) {
                SimOperation before = latestBefore(swap, operations);
                if (before != null && !before.isDelete() && !unknownDeletes) {
                    return Optional.of("key " + swap.key + ": " + swap.describe() + " found " + before.describe());
                }
                continue;
            }
            for (SimOperation write : operations) {
                long version = write.version();
                if (version > expected && version < swap.version()) {
                    return Optional.of("key " + swap.key + ": " + swap.describe() + " although " + write.describe()
                            + " was between");
                }
                if (version == expected && write.isDelete()) {
                    return Optional.of("key " + swap.key + ": " + swap.describe() + " names " + write.describe());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Adds a read for each write that was refused with a version mismatch, because the refusal reveals the current
     * version. Versions whose value is unknown are skipped.
     */
    static List<SimOperation> withReads(List<SimOperation> operations) {
        Map<Long, String> values = new HashMap<>();
        for (SimOperation operation : operations) {
            values.putAll(operation.valuesByVersion());
            if (operation.acknowledged() && !operation.isDelete()) {
                values.put(operation.version(), operation.value());
            }
        }
        List<SimOperation> all = new ArrayList<>(operations);
        for (SimOperation refused : operations) {
            if (refused.outcome
                            instanceof
                            Outcome.NotApplied(var reason, var _, var _, long present, var _, var _, var _, var _)
                    && reason == Reason.VERSION_MISMATCH
                    && (present == 0 || values.containsKey(present))) {
                all.add(refused.asRead(present, values.get(present)));
            }
        }
        return all;
    }

    private static @Nullable SimOperation latestBefore(SimOperation swap, List<SimOperation> operations) {
        return operations.stream()
                .filter(write -> write.acknowledged() && write.version() < swap.version())
                .max(Comparator.comparingLong(SimOperation::version))
                .orElse(null);
    }
}
