package io.kvcluster.node.consensus;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.raft.RaftLog;
import io.kvcluster.ring.LogName;
import io.kvcluster.ring.Partitioner;
import io.kvcluster.ring.Ring;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the partitions of one Raft log are spread over this node's loops. Each loop with some of them has one {@link LogShare}. Immutable. */
final class LogLayout {
    final LogName name;

    /** In ascending order. */
    final List<Integer> partitions;

    /** The index of each share's loop. The log's own loop is the last one. */
    final List<Integer> loops;

    /** By partition: the position of its share, or -1 if it has another log. */
    private final int[] shares;

    LogLayout(LogName name, List<Integer> partitions, int allPartitions, int allLoops) {
        this.name = name;
        this.partitions = partitions;
        this.loops = partitions.stream()
                .map(partition -> partition % allLoops)
                .distinct()
                .sorted(Comparator.comparing(loop -> loop == name.head() % allLoops))
                .toList();
        this.shares = new int[allPartitions];
        Arrays.fill(shares, -1);
        partitions.forEach(partition -> shares[partition] = loops.indexOf(partition % allLoops));
    }

    /** Returns the log that the ring names for this number of {@link RaftLog}, or null. */
    static @Nullable LogName named(Ring ring, int number) {
        int head = RaftLog.head(number);
        LogName log =
                ring.isHandedOver(head) && number(ring.log(head)) != number ? ring.previousLog(head) : ring.log(head);
        return number(log) == number ? log : null;
    }

    static int number(LogName log) {
        return RaftLog.number(log.head(), log.shared());
    }

    int number() {
        return number(name);
    }

    /** Returns the position of the partition's share, or -1 if the partition has another log. */
    int shareOf(int partition) {
        return shares[partition];
    }

    List<Integer> partitionsOfShare(int share) {
        return partitions.stream()
                .filter(partition -> shares[partition] == share)
                .toList();
    }

    /** For the key of a record in this log. */
    int partitionOf(Key key) {
        if (!name.shared()) {
            return name.head();
        }
        return InternalKeys.includes(key)
                ? InternalKeys.partitionOf(key)
                : Partitioner.partition(key.bytes(), shares.length);
    }
}
