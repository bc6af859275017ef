package io.kvcluster.node.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Validates the reads of one cluster against the writes of both. A synchronous write of the other cluster counts from its
 * acknowledgement, and any other from the time at which the link was known to have delivered it.
 */
final class LinkedHistory {
    static final long NEVER = Long.MAX_VALUE;

    private final Map<String, List<SimOperation>> byKey = new TreeMap<>();
    private final long weakWritesVisibleNanos;

    /**
     * @param local the cluster's own operations
     * @param remote the other cluster's writes that may reach this one
     * @param deliveredNanos when all of these had arrived, or {@link #NEVER}
     * @param keepsWeakWrites whether that includes the writes at one and local, because no disk was lost
     */
    LinkedHistory(List<SimOperation> local, List<SimOperation> remote, long deliveredNanos, boolean keepsWeakWrites) {
        this.weakWritesVisibleNanos = keepsWeakWrites ? deliveredNanos : NEVER;
        Stream.concat(
                        local.stream().filter(operation -> operation.isWrite() || operation.isRegister()),
                        remote.stream()
                                .map(write -> write.isSynchronous() ? write : write.completedNotBefore(deliveredNanos)))
                .sorted(Comparator.comparingLong(operation -> operation.invoked))
                .forEach(operation -> byKey.computeIfAbsent(operation.key, _ -> new ArrayList<>())
                        .add(operation));
    }

    Optional<String> violation() {
        return byKey.entrySet().stream()
                .flatMap(each -> checksOf(KeyKind.of(each.getKey())).stream()
                        .flatMap(check -> check.violation(each.getValue()).stream()))
                .findFirst();
    }

    private List<KeyCheck> checksOf(KeyKind kind) {
        return switch (kind) {
            case SIBLINGS ->
                List.of(VersionsCheck::ambiguousVersion, new SiblingsCheck(), LinkedHistory::returnedValue);
            case SET -> List.of(VersionsCheck::ambiguousVersion, new SetCheck());
            default ->
                List.of(
                        VersionsCheck::ambiguousVersion,
                        Checks::inventedValue,
                        this::staleRead,
                        LinkedHistory::returnedValue);
        };
    }

    /** A read returns each version that was visible before it began, or a newer one. */
    private Optional<String> staleRead(List<SimOperation> operations) {
        for (SimOperation read : operations) {
            if (!read.isSuccessfulRead()) {
                continue;
            }
            long seen = seenBy(read, operations);
            for (SimOperation before : operations) {
                if (isVisible(before, read) && seen < Math.max(before.version(), liveVersion(before))) {
                    return Optional.of("key " + read.key + ": lost or resurrected: " + read.describe() + " although "
                            + before.describe() + " before");
                }
            }
        }
        return Optional.empty();
    }

    private boolean isVisible(SimOperation before, SimOperation read) {
        // A key promotion may discard a weak write, so those count only for keys that Raft never owns.
        return before.precedes(read)
                && (before.usesOverlappingQuorums()
                        || before.isSynchronous()
                        || (KeyKind.of(read.key) == KeyKind.ANY && read.invoked > weakWritesVisibleNanos));
    }

    private static long liveVersion(SimOperation read) {
        return read.found().isEmpty() ? 0 : read.newestVersion();
    }

    /** A read that finds nothing may have seen any delete or expired value. */
    private static long seenBy(SimOperation read, List<SimOperation> operations) {
        if (!read.found().isEmpty()) {
            return read.newestVersion();
        }
        return operations.stream()
                .filter(write -> write.mayHaveHappened()
                        && write.invoked < read.completed
                        && (write.isDelete() || write.ttlMillis > 0))
                .mapToLong(write -> write.acknowledged() ? write.version() : Long.MAX_VALUE)
                .max()
                .orElse(0);
    }

    /** A value that one read found and a later one missed is never found again. */
    private static Optional<String> returnedValue(List<SimOperation> operations) {
        List<SimOperation> reads =
                operations.stream().filter(SimOperation::isSuccessfulRead).toList();
        List<List<String>> names = reads.stream().map(SimOperation::names).toList();
        for (String value : names.stream().flatMap(List::stream).distinct().toList()) {
            long found = NEVER;
            SimOperation missed = null;
            for (int i = 0; i < reads.size(); i++) {
                SimOperation read = reads.get(i);
                if (!names.get(i).contains(value)) {
                    missed = read.invoked > found && (missed == null || read.completed < missed.completed)
                            ? read
                            : missed;
                } else if (missed != null && missed.precedes(read)) {
                    return Optional.of("key " + read.key + ": " + value + " returned: " + read.describe() + " although "
                            + missed.describe() + " before");
                } else {
                    found = Math.min(found, read.completed);
                }
            }
        }
        return Optional.empty();
    }
}
