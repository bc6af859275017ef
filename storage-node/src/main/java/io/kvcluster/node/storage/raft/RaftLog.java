package io.kvcluster.node.storage.raft;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The persistent logs of the partitions' Raft groups, stored in the store's log.
 *
 * <p>A log is identified by its {@link #number}. Call each method on its head's loop, where the callback also runs. The writes of one log become durable
 * in submission order. On a full disk they wait instead of being rejected.
 */
public interface RaftLog {
    /** A partition can be the head of its own log and of a shared one. The number of the former is that of the partition. */
    static int number(int head, boolean shared) {
        return shared ? head | 1 << Short.SIZE : head;
    }

    static int head(int number) {
        return (char) number;
    }

    /**
     * Loads the Raft group's persistent state and entries once the store has recovered its log. The log must not
     * be written before {@code done} runs.
     *
     * @param summarize runs on a reader thread for one entry at a time, so that a long log is never entirely in memory;
     *     returns null for an entry that it cannot decode
     */
    <T> void load(int number, Function<byte[], @Nullable T> summarize, Consumer<Recovered<T>> done);

    /** Reads durable entries. The result ends before the first one that is damaged or no longer in the log. */
    void read(int number, long first, int count, Consumer<List<byte[]>> done);

    /**
     * Appends the state, if any, and then the entries. They are synced in a commit batch, even with Periodic
     * durability. After a crash, the disk holds a prefix of the write.
     *
     * @param durable runs when the entire write is durable
     */
    void write(int number, Write write, Runnable durable);

    /** Discards the Raft group's state and entries after the store has left the partition. */
    void discard(int number);

    /**
     * The output of one Raft step that must be persisted.
     *
     * @param state the new persistent state, or empty if it is unchanged
     * @param compactedIndex entries up to this index are no longer needed
     * @param previousIndex index of the entry that the new entries follow; existing entries after it are truncated
     * @param entries the new entries; neither their contents nor their buffer positions may change
     * @param hlc timestamps up to this one are not issued after a restart; 0 for none
     * @param format the segment format that the entries need; 0 if they need no later one than any Raft entry
     */
    record Write(
            byte[] state, long compactedIndex, long previousIndex, List<ByteBuffer> entries, long hlc, int format) {
        public Write(byte[] state, long compactedIndex, long previousIndex, List<ByteBuffer> entries) {
            this(state, compactedIndex, previousIndex, entries, 0, 0);
        }

        public Write {
            entries = List.copyOf(entries);
        }
    }

    /**
     * A Raft group's data as recovered after a restart.
     *
     * @param state the persistent state, or null if there is none or it is damaged
     * @param stateLost whether the state is damaged
     * @param firstIndex index of the first entry
     * @param entries the entries before the first damaged one
     * @param lastIndex index of the last entry that was written
     * @param lastEntry that entry, or null if it is damaged or the log is empty
     */
    record Recovered<T>(
            byte @Nullable [] state,
            boolean stateLost,
            long firstIndex,
            List<T> entries,
            long lastIndex,
            @Nullable T lastEntry) {
        public Recovered {
            entries = List.copyOf(entries);
        }

        /** Returns true if neither the state nor any entry is damaged. */
        public boolean isIntact() {
            return !stateLost && firstIndex + entries.size() == lastIndex + 1;
        }
    }
}
