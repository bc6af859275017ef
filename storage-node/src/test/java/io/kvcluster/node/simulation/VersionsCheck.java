package io.kvcluster.node.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that a version identifies one write of its key: no other write is acknowledged with it, and no read returns
 * another value for it. At linearizable levels, a write has a greater version than every write that completed before it
 * began.
 */
final class VersionsCheck implements KeyCheck {
    @Override
    public Optional<String> violation(List<SimOperation> operations) {
        return ambiguousVersion(operations).or(() -> decreasingVersions(operations));
    }

    static Optional<String> ambiguousVersion(List<SimOperation> operations) {
        Map<Long, SimOperation> writes = new HashMap<>();
        for (SimOperation write : operations) {
            SimOperation twin = write.acknowledged() ? writes.put(write.version(), write) : null;
            if (twin != null) {
                return Optional.of("one version for two writes: " + twin.describe() + " and " + write.describe());
            }
        }
        return twoValuesForOneVersion(operations, writes);
    }

    private static Optional<String> twoValuesForOneVersion(
            List<SimOperation> operations, Map<Long, SimOperation> writes) {
        Map<Long, String> values = new HashMap<>();
        writes.forEach((version, write) -> values.put(version, write.isDelete() ? "a delete" : write.value()));
        for (SimOperation read : operations) {
            for (Map.Entry<Long, String> shown : read.valuesByVersion().entrySet()) {
                String other = values.putIfAbsent(shown.getKey(), shown.getValue());
                if (other != null && !other.equals(shown.getValue())) {
                    return Optional.of("version " + Long.toHexString(shown.getKey()) + " of " + read.key
                            + " is that of " + other + " and, by " + read.describe() + ", of " + shown.getValue());
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> decreasingVersions(List<SimOperation> operations) {
        List<SimOperation> registers = operations.stream()
                .filter(operation -> operation.acknowledged() && operation.isRegister())
                .toList();
        for (SimOperation before : registers) {
            for (SimOperation after : registers) {
                if (before.precedes(after) && before.version() >= after.version()) {
                    return Optional.of("versions shrink: " + before.describe() + ", then " + after.describe());
                }
            }
        }
        return Optional.empty();
    }
}
