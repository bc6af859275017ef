package io.kvcluster.ring;

import io.kvcluster.proto.ring.LogId;
import io.kvcluster.proto.ring.Partition;
import java.util.Comparator;

/**
 * Identifies a Raft log (ADR 67). Its partitions never change: they are handed over to new logs instead.
 *
 * @param head one of its partitions, whose primary is the preferred leader, and whose event loop runs the log
 * @param shared whether it has further partitions
 * @param epoch that of the ring which started the handover to this log; 0 if its partitions have had no other log
 */
public record LogName(int head, boolean shared, long epoch) implements Comparable<LogName> {
    private static final Comparator<LogName> ORDER = Comparator.comparingInt(LogName::head)
            .thenComparingLong(LogName::epoch)
            .thenComparing(LogName::shared);

    public static LogName of(LogId id) {
        return new LogName(id.getHead(), id.getShared(), id.getEpoch());
    }

    /** The current log of the partition with this number. */
    public static LogName of(int number, Partition partition) {
        return partition.hasLog() ? of(partition.getLog()) : new LogName(number, false, 0);
    }

    public LogId toProto() {
        return LogId.newBuilder()
                .setHead(head)
                .setShared(shared)
                .setEpoch(epoch)
                .build();
    }

    @Override
    public int compareTo(LogName other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return (shared ? "the shared Raft log of partition " : "the Raft log of partition ") + head;
    }
}
