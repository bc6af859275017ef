package io.kvcluster.node.storage.raft;

import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.EntryType;
import io.kvcluster.node.storage.log.Log;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.storage.log.LogEntry.Head;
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
 * Their callbacks record the locations in the partition's {@link PartitionBook}, which the partition's core loop owns.
 */
public final class RaftLogs implements RaftLog, LogUser {
    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final Log log;
    private final LoopBooks[] loops;

    /** @param loops the core loops; loop {@code p % loops.length} owns partition {@code p} */
    public RaftLogs(Log log, Loop[] loops, Worker readers) {
        this.log = log;
        this.loops = new LoopBooks[loops.length];
        for (int i = 0; i < loops.length; i++) {
            this.loops[i] = new LoopBooks(i, loops.length, loops[i], log, readers);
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
        FoundInLog entries = new FoundInLog();
        log.recover(found, entries, () -> {
            for (LoopBooks books : loops) {
                books.loop().post(() -> books.recovered(entries));
            }
        });
    }

    private LoopBooks of(int partition) {
        return loops[partition % loops.length];
    }

    @Override
    public <T> void kept(int partition, Function<byte[], @Nullable T> summarize, Consumer<Kept<T>> done) {
        of(partition).kept(partition, summarize, done);
    }

    @Override
    public void read(int partition, long first, int count, Consumer<List<byte[]>> done) {
        of(partition).read(partition, first, count, done);
    }

    @Override
    public void write(int partition, Write write, Runnable durable) {
        LoopBooks books = of(partition);
        PartitionBook book = books.book(partition);
        int left = write.entries().size();
        if (write.state().length > 0) {
            state(
                    partition,
                    write.start(),
                    write.last(),
                    ByteBuffer.wrap(write.state()),
                    left == 0 ? durable : () -> {});
        }
        for (int i = 0; i < write.entries().size(); i++) {
            long index = write.last() + 1 + i;
            append(
                    books,
                    partition,
                    RaftEntryType.ENTRY,
                    index,
                    write.start(),
                    write.entries().get(i),
                    new End() {
                        @Override
                        void written(PartitionBook.Kept kept) {
                            book.entry(kept, index, write.start());
                        }
                    }.then(--left == 0 ? durable : () -> {}));
        }
    }

    private void append(
            LoopBooks books, int partition, RaftEntryType type, long first, long second, ByteBuffer bytes, End end) {
        // Rejected only while the store is closing. The callback then never runs, so no dependent message is sent.
        log.offer(new Entry(type, books.number(), partition, first, second, bytes, end));
        books.callLog();
    }

    @Override
    public void forget(int partition) {
        state(partition, 0, 0, NONE, () -> {});
    }

    private void state(int partition, long start, long last, ByteBuffer state, Runnable durable) {
        LoopBooks books = of(partition);
        PartitionBook book = books.book(partition);
        append(
                books,
                partition,
                RaftEntryType.STATE,
                start,
                last,
                state,
                new End() {
                    @Override
                    void written(PartitionBook.Kept kept) {
                        book.state(kept, start, last);
                    }
                }.then(durable));
    }

    // --- compaction ---

    @Override
    public Collection<? extends EntryType> types() {
        return entryTypes();
    }

    @Override
    public void liveBytes(Consumer<Optional<Map<Integer, Long>>> answer) {
        List<Map<Integer, Long>> parts = new ArrayList<>();
        boolean[] known = {true};
        int[] waiting = {loops.length};
        for (LoopBooks books : loops) {
            books.loop().post(() -> {
                Optional<Map<Integer, Long>> bytes = books.liveBytes();
                log.loop().post(() -> {
                    known[0] &= bytes.isPresent();
                    bytes.ifPresent(parts::add);
                    if (--waiting[0] == 0) {
                        answer.accept(known[0] ? Optional.of(sum(parts)) : Optional.empty());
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
        return new RaftRewrite(log, loops);
    }

    private static final class Entry extends LogEntry {
        private final long first;
        private final long second;
        private final ByteBuffer bytes;

        private Entry(
                RaftEntryType type, int owner, int partition, long first, long second, ByteBuffer bytes, End end) {
            super(type, owner, partition, 0, end);
            this.first = first;
            this.second = second;
            this.bytes = bytes;
        }

        @Override
        protected int payloadBytes() {
            return RaftEntryType.HEAD + bytes.remaining();
        }

        @Override
        protected void putPayload(ByteBuffer into) {
            into.putLong(first).putLong(second).put(bytes.duplicate());
        }
    }

    private abstract static class End implements LogEntry.End {
        private Runnable then = () -> {};

        final End then(Runnable next) {
            then = next;
            return this;
        }

        abstract void written(PartitionBook.Kept kept);

        @Override
        public final void durable(Head head) {
            written(new PartitionBook.Kept(head.lsn(), head.at()));
            then.run();
        }

        @Override
        public final void refused(LogEntry.Refusal why) {}
    }
}
