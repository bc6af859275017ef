package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.storage.index.IndexEntry;
import io.kvcluster.node.storage.index.RunDirectory;
import io.kvcluster.node.storage.log.EntryVisitor;
import io.kvcluster.node.storage.log.IndexedEntry;
import io.kvcluster.node.storage.log.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sorts log entries by partition and key in bounded memory, for an index rebuild. Entries are distributed to one run
 * per partition. A run spills to a file when it exceeds its share of the memory budget, and is loaded and sorted when
 * its partition is needed.
 */
final class PartitionRuns implements EntryVisitor {
    private static final Logger log = LoggerFactory.getLogger(PartitionRuns.class);

    static final String SUFFIX = ".run";
    private static final long BUDGET_BYTES = 32L << 20;
    private static final int FIRST_BYTES = 4 << 10;
    /** u64 LSN, u32 segment, offset, length, u16 key length, u32 metadata length. */
    private static final int ITEM_FIXED = 26;

    private static final int SEGMENT_AT = 8;
    private static final int KEY_LENGTH_AT = 20;
    private static final int META_LENGTH_AT = 22;

    private final Disk disk;
    private final IntPredicate wanted;
    private final int runBudgetBytes;
    private final Map<Integer, Run> runs = new HashMap<>();
    private final Map<Integer, Long> droppedBefore = new HashMap<>();
    private long items;

    /**
     * @param wanted selects the partitions to collect
     * @param partitions total number of partitions
     */
    PartitionRuns(Disk disk, IntPredicate wanted, int partitions) {
        this.disk = disk;
        this.wanted = wanted;
        this.runBudgetBytes = (int) Math.max(FIRST_BYTES, BUDGET_BYTES / partitions);
    }

    private static final class Run {
        private ByteBuffer buffer = ByteBuffer.allocate(FIRST_BYTES);
        private @Nullable DiskFile file;
        private long fileBytes;
    }

    long items() {
        return items;
    }

    @Override
    public void visit(IndexedEntry entry) throws IOException {
        if (entry.type() == RecordType.PARTITION_DROPPED) {
            droppedBefore.merge(entry.partition(), entry.lsn(), Math::max);
        } else if (entry.type() == RecordType.RECORD && wanted.test(entry.partition())) {
            add(entry);
        }
    }

    private void add(IndexedEntry record) throws IOException {
        byte[] key = record.key();
        byte[] meta = record.meta();
        Location at = record.at();
        ByteBuffer into = bufferWithSpace(record.partition(), ITEM_FIXED + key.length + meta.length);
        into.putLong(record.lsn()).putInt(at.segment()).putInt(at.offset()).putInt(at.length());
        into.putShort((short) key.length).putInt(meta.length).put(key).put(meta);
        items++;
    }

    private ByteBuffer bufferWithSpace(int partition, int bytes) throws IOException {
        Run run = runs.computeIfAbsent(partition, absent -> new Run());
        if (run.buffer.remaining() < bytes) {
            if (run.buffer.position() + bytes > runBudgetBytes) {
                spill(partition, run);
            }
            int needed = Math.max(run.buffer.position() + bytes, Math.min(runBudgetBytes, run.buffer.capacity() * 2));
            if (needed > run.buffer.capacity()) {
                run.buffer = ByteBuffer.allocate(needed).put(run.buffer.flip());
            }
        }
        return run.buffer;
    }

    private void spill(int partition, Run run) throws IOException {
        DiskFile file = run.file;
        if (file == null) {
            disk.delete(name(partition));
            file = disk.create(name(partition), 0);
            run.file = file;
        }
        run.buffer.flip();
        int bytes = run.buffer.remaining();
        file.write(run.buffer, run.fileBytes);
        run.fileBytes += bytes;
        run.buffer.clear();
    }

    private static String name(int partition) {
        return String.format(Locale.ROOT, "%s/%04x%s", RunDirectory.NAME, partition, SUFFIX);
    }

    /** Discards the remaining runs and deletes their files. */
    void abandon() {
        for (Map.Entry<Integer, Run> each : runs.entrySet()) {
            DiskFile file = each.getValue().file;
            if (file != null) {
                try {
                    file.close();
                    disk.delete(name(each.getKey()));
                } catch (IOException failed) {
                    log.warn(
                            "Failed to delete file {}; it will be deleted at the next start",
                            name(each.getKey()),
                            failed);
                }
            }
        }
        runs.clear();
    }

    /** Removes the partition's run and returns it sorted. */
    SortedRun take(int partition) throws IOException {
        Run run = runs.remove(partition);
        long dropped = droppedBefore.getOrDefault(partition, 0L);
        if (run == null) {
            return new SortedRun(new byte[0], new Integer[0], dropped);
        }
        byte[] bytes = new byte[Math.toIntExact(run.fileBytes + run.buffer.position())];
        DiskFile file = run.file;
        if (file != null) {
            ByteBuffer into = ByteBuffer.wrap(bytes, 0, (int) run.fileBytes);
            if (file.read(into, 0) < run.fileBytes) {
                throw new IOException(name(partition) + " is truncated");
            }
            file.close();
            disk.delete(name(partition));
        }
        run.buffer.flip().get(bytes, (int) run.fileBytes, run.buffer.limit());
        return SortedRun.of(bytes, dropped);
    }

    /**
     * The entries of one partition in key order. Yields the entry with the highest LSN of each key, unless a partition
     * drop shadows it. Of two copies of a record, the one in the later segment wins: compaction relocated it, and the
     * earlier segment may be removed.
     */
    static final class SortedRun {
        private final byte[] bytes;
        private final ByteBuffer view;
        private final Integer[] starts;
        private final long droppedBefore;
        private int next;

        private SortedRun(byte[] bytes, Integer[] starts, long droppedBefore) {
            this.bytes = bytes;
            this.view = ByteBuffer.wrap(bytes);
            this.starts = starts;
            this.droppedBefore = droppedBefore;
        }

        static SortedRun of(byte[] bytes, long droppedBefore) {
            ByteBuffer view = ByteBuffer.wrap(bytes);
            int count = 0;
            for (int at = 0; at < bytes.length; at += itemBytes(view, at)) {
                count++;
            }
            Integer[] starts = new Integer[count];
            for (int i = 0, at = 0; i < count; at += itemBytes(view, at), i++) {
                starts[i] = at;
            }
            SortedRun run = new SortedRun(bytes, starts, droppedBefore);
            Arrays.sort(starts, (a, b) -> {
                int byKey = run.compareKeys(a, b);
                int byLsn = byKey != 0 ? byKey : Long.compare(view.getLong(b), view.getLong(a));
                return byLsn != 0 ? byLsn : Integer.compare(view.getInt(b + SEGMENT_AT), view.getInt(a + SEGMENT_AT));
            });
            return run;
        }

        private static int itemBytes(ByteBuffer view, int at) {
            return ITEM_FIXED + keyBytes(view, at) + view.getInt(at + META_LENGTH_AT);
        }

        private static int keyBytes(ByteBuffer view, int at) {
            return view.getShort(at + KEY_LENGTH_AT) & 0xffff;
        }

        private int compareKeys(int a, int b) {
            int keyA = a + ITEM_FIXED;
            int keyB = b + ITEM_FIXED;
            return Arrays.compareUnsigned(bytes, keyA, keyA + keyBytes(view, a), bytes, keyB, keyB + keyBytes(view, b));
        }

        /** Passes up to {@code limit} keys to the sink. Returns false when the run is exhausted. */
        boolean feed(int limit, Sink sink) {
            for (int fed = 0; next < starts.length && fed < limit; next++) {
                int at = starts[next];
                boolean newest = next == 0 || compareKeys(starts[next - 1], at) != 0;
                if (newest && view.getLong(at) >= droppedBefore) {
                    emit(at, sink);
                    fed++;
                }
            }
            return next < starts.length;
        }

        private void emit(int at, Sink sink) {
            int key = at + ITEM_FIXED;
            int meta = key + keyBytes(view, at);
            Location location = new Location(view.getInt(at + 8), view.getInt(at + 12), view.getInt(at + 16));
            sink.accept(
                    Key.of(Arrays.copyOfRange(bytes, key, meta)),
                    new IndexEntry(
                            view.getLong(at),
                            location,
                            Arrays.copyOfRange(bytes, meta, meta + view.getInt(at + META_LENGTH_AT))));
        }
    }

    interface Sink {
        void accept(Key key, IndexEntry entry);
    }
}
