package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Disk.DiskFile;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.storage.index.RunDirectory;
import io.kvcluster.node.storage.log.EntryVisitor;
import io.kvcluster.node.storage.log.IndexedEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sorts log entries by partition and key in bounded memory, for an index rebuild. Entries are distributed to one run
 * per partition. A run that exceeds its share of the memory budget is sorted and appended to a file as one chunk. The
 * chunks are merged from the mapped file when the partition is needed, so the heap use does not grow with the number of keys.
 */
final class PartitionRuns implements EntryVisitor {
    private static final Logger log = LoggerFactory.getLogger(PartitionRuns.class);

    static final String SUFFIX = ".run";
    private static final long BUDGET_BYTES = 32L << 20;
    private static final int FIRST_BYTES = 4 << 10;

    private final Disk disk;
    private final MemoryLease memory;
    private final IntPredicate wanted;
    private final int runBudgetBytes;
    private final Map<Integer, Run> runs = new HashMap<>();
    private final Map<Integer, Long> droppedBefore = new HashMap<>();
    private long items;

    /**
     * @param wanted selects the partitions to collect
     * @param partitions total number of partitions
     */
    PartitionRuns(Disk disk, IntPredicate wanted, int partitions, MemoryAccount account) {
        this.memory = account.newLease();
        this.disk = disk;
        this.wanted = wanted;
        this.runBudgetBytes = (int) Math.max(FIRST_BYTES, Math.min(BUDGET_BYTES, account.max() / 3) / partitions);
    }

    private static final class Run {
        private ByteBuffer buffer = ByteBuffer.allocate(FIRST_BYTES);
        private @Nullable DiskFile file;
        private long fileBytes;
        private final List<Integer> chunkBytes = new ArrayList<>();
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
        SortedRun.encode(record, bufferWithSpace(record.partition(), SortedRun.encodedBytes(record)));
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
                memory.charge(needed - run.buffer.capacity());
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
        int bytes = run.buffer.position();
        file.write(SortedRun.sort(run.buffer), run.fileBytes);
        run.fileBytes += bytes;
        run.chunkBytes.add(bytes);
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
        memory.close();
    }

    /** Removes the partition's run and returns it sorted. */
    SortedRun take(int partition) throws IOException {
        Run run = runs.remove(partition);
        long dropped = droppedBefore.getOrDefault(partition, 0L);
        List<ByteBuffer> chunks = new ArrayList<>();
        if (run != null) {
            chunks.add(SortedRun.sort(run.buffer));
            memory.charge(FIRST_BYTES - run.buffer.capacity());
        }
        if (run == null || run.file == null) {
            return new SortedRun(name(partition), chunks, dropped, () -> {});
        }
        try (DiskFile file = run.file) {
            if (file.length() < run.fileBytes) {
                throw new IOException(name(partition) + " is truncated");
            }
            disk.delete(name(partition));
            Disk.Mapping mapping = file.map();
            long at = 0;
            for (int bytes : run.chunkBytes) {
                chunks.add(mapping.slice(at, bytes));
                at += bytes;
            }
            return new SortedRun(name(partition), chunks, dropped, mapping::close);
        }
    }
}
