package io.kvcluster.node.storage.raft;

import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.EntryType;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.storage.log.LogEntry.Header;
import io.kvcluster.node.storage.log.LogUser;
import io.kvcluster.node.storage.log.SegmentRewrite;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link RaftLog} on the store's log. A write queues one log entry for the state and one per Raft entry.
 * Their callbacks record the locations in the partition's {@link RaftLogIndex}, which the partition's core loop owns.
 */
public final class RaftLogs implements RaftLog, LogUser {
    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final Log log;
    private final RaftLogShard[] shards;

    /** @param shards the core loops; loop {@code p % loops.length} owns partition {@code p} */
    public RaftLogs(Log log, Loop[] shards, Worker readers) {
        this.log = log;
        this.shards = new RaftLogShard[shards.length];
        for (int i = 0; i < shards.length; i++) {
            this.shards[i] = new RaftLogShard(i, shards.length, shards[i], log, readers);
        }
    }

    public static Collection<? extends EntryType> entryTypes() {
        return List.of(RaftEntryType.values());
    }

    /**
     * Starts the scan for existing Raft data. Call on the log loop.
     *
     * @param found a snapshot of the log; Raft groups write nothing until the scan completes
     */
    public void recover(Log.View found) {
        RecoveredRaftEntries entries = new RecoveredRaftEntries();
        log.recover(found, entries, () -> {
            for (RaftLogShard shard : shards) {
                shard.loop().post(() -> shard.finishRecovery(entries));
            }
        });
    }

    private RaftLogShard shardOf(int number) {
        return shards[RaftLog.head(number) % shards.length];
    }

    @Override
    public <T> void load(int number, Function<byte[], @Nullable T> summarize, Consumer<Recovered<T>> done) {
        shardOf(number).load(number, summarize, done);
    }

    @Override
    public void read(int number, long first, int count, Consumer<List<byte[]>> done) {
        shardOf(number).read(number, first, count, done);
    }

    @Override
    public void write(int number, Write write, Runnable durable) {
        RaftLogShard shard = shardOf(number);
        RaftLogIndex logIndex = shard.indexOf(number);
        int left = write.entries().size();
        if (write.state().length > 0) {
            appendState(
                    number,
                    write.compactedIndex(),
                    write.previousIndex(),
                    ByteBuffer.wrap(write.state()),
                    left == 0 ? durable : () -> {});
        }
        for (int i = 0; i < write.entries().size(); i++) {
            long index = write.previousIndex() + 1 + i;
            append(
                    shard,
                    number,
                    RaftEntryType.ENTRY,
                    index,
                    write.compactedIndex(),
                    write.entries().get(i),
                    write.hlc(),
                    write.format(),
                    new IndexingCallback() {
                        @Override
                        void addToIndex(RaftLogIndex.StoredAt kept) {
                            logIndex.recordEntry(kept, index, write.compactedIndex());
                        }
                    }.then(--left == 0 ? durable : () -> {}));
        }
    }

    private void append(
            RaftLogShard shard,
            int number,
            RaftEntryType type,
            long first,
            long second,
            ByteBuffer bytes,
            long hlc,
            int format,
            IndexingCallback callback) {
        // Rejected only while the store is closing. The callback then never runs, so no dependent message is sent.
        log.enqueue(new Entry(
                type.in(number), shard.number(), RaftLog.head(number), first, second, bytes, hlc, format, callback));
        shard.scheduleLogWakeup();
    }

    @Override
    public void discard(int number) {
        appendState(number, 0, 0, NONE, () -> {});
    }

    private void appendState(int number, long start, long last, ByteBuffer state, Runnable durable) {
        RaftLogShard shard = shardOf(number);
        RaftLogIndex logIndex = shard.indexOf(number);
        append(
                shard,
                number,
                RaftEntryType.STATE,
                start,
                last,
                state,
                0,
                0,
                new IndexingCallback() {
                    @Override
                    void addToIndex(RaftLogIndex.StoredAt kept) {
                        logIndex.recordState(kept, start, last);
                    }
                }.then(durable));
    }

    // --- compaction ---

    @Override
    public Collection<? extends EntryType> types() {
        return entryTypes();
    }

    @Override
    public void liveBytes(Consumer<Optional<Map<Integer, Long>>> callback) {
        List<Map<Integer, Long>> parts = new ArrayList<>();
        boolean[] known = {true};
        int[] waiting = {shards.length};
        for (RaftLogShard shard : shards) {
            shard.loop().post(() -> {
                Optional<Map<Integer, Long>> bytes = shard.liveBytes();
                log.loop().post(() -> {
                    known[0] &= bytes.isPresent();
                    bytes.ifPresent(parts::add);
                    if (--waiting[0] == 0) {
                        callback.accept(known[0] ? Optional.of(sum(parts)) : Optional.empty());
                    }
                });
            });
        }
    }

    private static Map<Integer, Long> sum(List<Map<Integer, Long>> parts) {
        Map<Integer, Long> sum = new TreeMap<>();
        parts.forEach(part -> part.forEach((segment, bytes) -> sum.merge(segment, bytes, Long::sum)));
        return sum;
    }

    @Override
    public SegmentRewrite beginRewrite() {
        return new RaftRewrite(log, shards);
    }

    private static final class Entry extends LogEntry {
        private final long first;
        private final long second;
        private final ByteBuffer bytes;
        private final int format;

        private Entry(
                RaftEntryType type,
                int owner,
                int partition,
                long first,
                long second,
                ByteBuffer bytes,
                long hlc,
                int format,
                Callback end) {
            super(type, owner, partition, hlc, end);
            this.format = format;
            this.first = first;
            this.second = second;
            this.bytes = bytes;
        }

        @Override
        protected int minFormatVersion() {
            return Math.max(format, super.minFormatVersion());
        }

        @Override
        protected int payloadBytes() {
            return RaftEntryType.PREFIX_BYTES + bytes.remaining();
        }

        @Override
        protected void putPayload(ByteBuffer into) {
            into.putLong(first).putLong(second).put(bytes.duplicate());
        }
    }

    private abstract static class IndexingCallback implements LogEntry.Callback {
        private Runnable then = () -> {};

        final IndexingCallback then(Runnable next) {
            then = next;
            return this;
        }

        abstract void addToIndex(RaftLogIndex.StoredAt kept);

        @Override
        public final void onDurable(Header head) {
            addToIndex(new RaftLogIndex.StoredAt(head.lsn(), head.at()));
            then.run();
        }

        @Override
        public final void onRefused(LogEntry.Refusal why) {}
    }
}
