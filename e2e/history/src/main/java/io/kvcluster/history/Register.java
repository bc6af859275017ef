package io.kvcluster.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The operations of one key, grouped for checking. Failed reads and writes that were not applied are dropped. So are
 * unread puts with an unknown outcome, because a valid order stays valid without them.
 *
 * @param clusters each put with the reads that returned its value
 * @param deletes deletes that were applied or have an unknown outcome
 * @param unexplained violations for reads that match no put; these reads are in no cluster
 */
record Register(
        String key,
        List<Cluster> clusters,
        List<Operation> deletes,
        List<Operation> absentReads,
        List<Violation> unexplained) {

    /**
     * A put and the reads that returned its value.
     *
     * @param latestEffectNanos the time by which the put took effect, because it was acknowledged or read
     * @param first the operation that completes first; the value was written by then
     * @param last the operation invoked last; the value was still current at that time or later
     */
    record Cluster(Operation put, List<Operation> reads, long latestEffectNanos, Operation first, Operation last) {
        static Cluster of(Operation put, List<Operation> reads) {
            Operation first = put;
            Operation last = put;
            for (Operation read : reads) {
                first = read.latestEffectNanos() < first.latestEffectNanos() ? read : first;
                last = read.invokedNanos() > last.invokedNanos() ? read : last;
            }
            return new Cluster(put, reads, first.latestEffectNanos(), first, last);
        }

        /** Returns the start of the interval in which the register must have held the value, if {@link #isForward}. */
        long heldFrom() {
            return first.latestEffectNanos();
        }

        long heldTo() {
            return last.invokedNanos();
        }

        /**
         * Returns true if one of the operations precedes another. Otherwise all of them may have taken effect at one
         * instant.
         */
        boolean isForward() {
            return heldFrom() < heldTo();
        }

        String value() {
            return put.action() instanceof Action.Put(String value, String _) ? value : "";
        }
    }

    static Register of(String key, List<Operation> operations) {
        Map<String, Operation> puts = new HashMap<>();
        Map<String, List<Operation>> reads = new HashMap<>();
        List<Operation> deletes = new ArrayList<>();
        List<Operation> absentReads = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation.action() instanceof Action.Put(String value, String _)) {
                puts.put(value, operation);
            } else if (operation.action() instanceof Action.Delete && !operation.wasNotApplied()) {
                deletes.add(operation);
            } else if (operation.outcome() instanceof Outcome.Absent) {
                absentReads.add(operation);
            }
        }
        List<Violation> unexplained = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation.outcome() instanceof Outcome.Found(String value)) {
                Operation put = puts.get(value);
                if (put == null) {
                    unexplained.add(Violation.of(
                            Anomaly.VALUE_FROM_NOWHERE,
                            "read returned " + value + ", which was never written",
                            operation));
                } else if (put.wasNotApplied()) {
                    unexplained.add(Violation.of(
                            Anomaly.NOT_APPLIED_SEEN,
                            "read returned " + value + ", whose put was reported as not applied",
                            operation,
                            put));
                } else if (operation.completedNanos() < put.invokedNanos()) {
                    unexplained.add(Violation.of(
                            Anomaly.READ_OF_THE_FUTURE,
                            "read returned " + value + " before its put was invoked",
                            operation,
                            put));
                } else {
                    reads.computeIfAbsent(value, _ -> new ArrayList<>()).add(operation);
                }
            }
        }
        List<Cluster> clusters = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation.action() instanceof Action.Put(String value, String _)) {
                List<Operation> readers = reads.getOrDefault(value, List.of());
                if (operation.isAcknowledgedWrite() || !readers.isEmpty()) {
                    clusters.add(Cluster.of(operation, readers));
                }
            }
        }
        return new Register(key, clusters, deletes, absentReads, unexplained);
    }
}
