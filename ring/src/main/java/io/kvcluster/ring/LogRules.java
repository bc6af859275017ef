package io.kvcluster.ring;

import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.RingTable;
import java.util.Optional;
import java.util.function.Function;

/** The rules for the Raft logs that a ring names. */
final class LogRules {
    private LogRules() {}

    /** Returns the first violation for the partition, as a sentence about its field. */
    static Optional<String> problemOf(RingTable table, int number) {
        Partition partition = table.getPartitions(number);
        LogName log = LogName.of(number, partition);
        Optional<String> problem = problemOf(table, number, "log", log, head -> LogName.of(log.head(), head));
        if (problem.isPresent() || !partition.hasPreviousLog()) {
            return problem;
        }
        LogName previous = LogName.of(partition.getPreviousLog());
        if (previous.shared() == log.shared() || Long.compareUnsigned(previous.epoch(), log.epoch()) >= 0) {
            return violation(
                    number,
                    "previousLog",
                    previous,
                    "must be older than its log, and exactly one of them must be shared");
        }
        return problemOf(table, number, "previousLog", previous, head -> LogName.of(head.getPreviousLog()));
    }

    private static Optional<String> problemOf(
            RingTable table, int number, String field, LogName log, Function<Partition, LogName> sameField) {
        Partition partition = table.getPartitions(number);
        if (Long.compareUnsigned(log.epoch(), partition.getChangedEpoch()) > 0) {
            return violation(number, field, log, "its epoch must be at most changedEpoch");
        }
        if (!log.shared()) {
            return log.head() == number
                    ? Optional.empty()
                    : violation(number, field, log, "its head must be " + number);
        }
        if (Integer.compareUnsigned(log.head(), table.getPartitionsCount()) >= 0) {
            return violation(number, field, log, "its head must be a partition");
        }
        Partition head = table.getPartitions(log.head());
        boolean alike = sameField.apply(head).equals(log)
                && ReplicaSetting.of(head).equals(ReplicaSetting.of(partition))
                && head.getChangedEpoch() == partition.getChangedEpoch()
                && head.hasPreviousLog() == partition.hasPreviousLog()
                && !partition.hasMove();
        return alike
                ? Optional.empty()
                : violation(
                        number,
                        field,
                        log,
                        "the partition must not move, and must have the same log, replicas, quorums, mode and changedEpoch as the head");
    }

    private static Optional<String> violation(int number, String field, LogName log, String rule) {
        return Optional.of("partitions[" + number + "]." + field + " is " + log + " of epoch "
                + Long.toUnsignedString(log.epoch()) + ", but " + rule);
    }
}
