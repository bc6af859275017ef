package io.kvcluster.node.storage.raft;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The logs of the partitions' Raft groups, in the log of this store. Each method is called on the partition's loop, where callbacks come
 * back. Writes of one partition become durable in the order in which they were given, and nothing refuses them: on a full disk they wait.
 */
public interface RaftLog {
    /**
     * Reports once what the disk holds of the group, as soon as the store has recovered its log. Nothing may be written before.
     *
     * @param summarize runs on a reader thread for one entry at a time, so that a long log is never in memory at once; returns null for
     *     an entry that it cannot decode
     */
    <T> void kept(int partition, Function<byte[], @Nullable T> summarize, Consumer<Kept<T>> done);

    /** Reads durable entries. The result ends before the first one that is damaged or no longer in the log. */
    void read(int partition, long first, int count, Consumer<List<byte[]>> done);

    /** @param durable runs when all of it is; after a crash the disk has all, nothing, or a beginning of it: the state, then entries */
    void write(int partition, Write write, Runnable durable);

    /** The store left the partition: its group had neither state nor entries. */
    void forget(int partition);

    /**
     * What one step of a group adds.
     *
     * @param state replaces the one before; empty: that still holds
     * @param start entries up to this index are not needed any more
     * @param last index of the entry that the new ones follow; whatever the log has after it is void
     * @param entries never changed, nor their positions
     */
    record Write(byte[] state, long start, long last, List<ByteBuffer> entries) {
        public Write {
            entries = List.copyOf(entries);
        }
    }

    /**
     * What is left after a restart.
     *
     * @param state null when the group never wrote any
     * @param stateLost the state is damaged
     * @param first index of the first entry
     * @param entries up to the first one that is damaged
     * @param last index of the last entry that was written
     * @param lastEntry that entry; null if it is damaged or there is none
     */
    record Kept<T>(
            byte @Nullable [] state,
            boolean stateLost,
            long first,
            List<T> entries,
            long last,
            @Nullable T lastEntry) {
        public Kept {
            entries = List.copyOf(entries);
        }

        /** Nothing is damaged. */
        public boolean whole() {
            return !stateLost && first + entries.size() == last + 1;
        }
    }
}
