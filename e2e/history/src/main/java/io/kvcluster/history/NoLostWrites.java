package io.kvcluster.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that, from a given time on, every read reflects the puts and deletes acknowledged before it began. Pass the
 * time at which the cluster converged after the last fault, or the start of the history if read and write quorums
 * overlap. This is weaker than linearizability, because concurrent operations may be observed in any order.
 */
public final class NoLostWrites implements HistoryCheck {
    private final long fromNanos;

    /** @param fromNanos reads invoked before this time are ignored; {@code Long.MIN_VALUE} checks all reads */
    public NoLostWrites(long fromNanos) {
        this.fromNanos = fromNanos;
    }

    @Override
    public String name() {
        return "no lost write";
    }

    @Override
    public HistoryCheck forKnownHistories() {
        return new NoLostWrites(Long.MIN_VALUE);
    }

    @Override
    public Verdict check(History history) {
        List<Violation> violations = new ArrayList<>();
        history.byKey().forEach((key, operations) -> check(key, operations, violations));
        return Verdict.of(history, violations);
    }

    private void check(String key, List<Operation> operations, List<Violation> violations) {
        Register register = Register.of(key, operations);
        Latest writes = Latest.of(
                operations.stream().filter(Operation::isAcknowledgedWrite).toList());
        for (Register.Cluster cluster : register.clusters()) {
            for (Operation read : cluster.reads()) {
                newerThan(cluster.put().latestEffectNanos(), read, writes)
                        .ifPresent(newer -> violations.add(replaced(read, cluster, newer)));
            }
        }
        Latest puts = Latest.of(operations.stream()
                .filter(operation -> operation.isAcknowledgedWrite() && operation.action() instanceof Action.Put)
                .toList());
        NavigableMap<Long, Long> deletedBy = latestDelete(register.deletes());
        for (Operation read : register.absentReads()) {
            Map.Entry<Long, Long> delete = deletedBy.floorEntry(read.completedNanos());
            long emptyBy = delete == null ? Long.MIN_VALUE : delete.getValue();
            newerThan(emptyBy, read, puts)
                    .ifPresent(put -> violations.add(Violation.of(
                            Anomaly.LOST_WRITE,
                            "read found no value although a put was acknowledged before it and no delete followed",
                            read,
                            put)));
        }
    }

    private Optional<Operation> newerThan(long seenEffectBy, Operation read, Latest writes) {
        return read.invokedNanos() < fromNanos
                ? Optional.empty()
                : writes.completedBefore(read.invokedNanos()).filter(write -> write.invokedNanos() > seenEffectBy);
    }

    private static Violation replaced(Operation read, Register.Cluster cluster, Operation newer) {
        boolean deleted = newer.action() instanceof Action.Delete;
        return Violation.of(
                deleted ? Anomaly.RESURRECTED_DELETE : Anomaly.STALE_READ,
                "read returned " + cluster.value() + " although a later " + (deleted ? "delete" : "put")
                        + " was acknowledged before the read began",
                read,
                cluster.put(),
                newer);
    }

    /** Maps each delete's invocation time to the latest time by which any delete invoked so far took effect. */
    private static NavigableMap<Long, Long> latestDelete(List<Operation> deletes) {
        NavigableMap<Long, Long> latest = new TreeMap<>();
        long effectBy = Long.MIN_VALUE;
        for (Operation delete : deletes) {
            effectBy = Math.max(effectBy, delete.latestEffectNanos());
            latest.put(delete.invokedNanos(), effectBy);
        }
        return latest;
    }

    /** Maps each completion time to the most recently invoked write that was acknowledged by then. */
    private record Latest(NavigableMap<Long, Operation> byCompletion) {
        static Latest of(List<Operation> writes) {
            NavigableMap<Long, Operation> latest = new TreeMap<>();
            Operation newest = null;
            for (Operation write : writes.stream()
                    .sorted(Comparator.comparingLong(Operation::completedNanos))
                    .toList()) {
                newest = newest == null || write.invokedNanos() > newest.invokedNanos() ? write : newest;
                latest.put(write.completedNanos(), newest);
            }
            return new Latest(latest);
        }

        Optional<Operation> completedBefore(long nanos) {
            return Optional.ofNullable(byCompletion.lowerEntry(nanos)).map(Map.Entry::getValue);
        }
    }
}
