package io.kvcluster.node.storage.index;

import com.google.common.collect.Iterators;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.log.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, memory-mapped file of rows in key order. It is deleted when its last user has released it. Thread-safe.
 */
final class Run {
    private final RunDirectory directory;
    private final Disk.Mapping mapping;
    private final List<Block> blocks = new ArrayList<>();
    private final byte[][] firstKeys;
    private final RunFile file;
    private final long rows;
    private final long removals;
    private final AtomicInteger users = new AtomicInteger(1);
    private volatile boolean keepFile;

    /** Verifies every block. The caller is the first user. */
    Run(RunDirectory directory, String name, long length, Disk.Mapping mapping) {
        this.directory = directory;
        this.mapping = mapping;
        long checksum = 0;
        for (long at = 0; at < length; ) {
            int bytes = mapping.slice(at, Block.HEADER_BYTES).getInt(Block.LENGTH_AT);
            Block block = new Block(mapping.slice(at, bytes));
            blocks.add(block);
            checksum = Row.mix(checksum + block.crc());
            at += bytes;
        }
        this.firstKeys = blocks.stream().map(Block::firstKey).toArray(byte[][]::new);
        this.file = new RunFile(name, length, checksum);
        this.rows = blocks.stream().mapToLong(Block::rows).sum();
        this.removals = blocks.stream().mapToLong(Block::removals).sum();
    }

    RunFile file() {
        return file;
    }

    MergePolicy.Size size() {
        return new MergePolicy.Size(file.length(), rows, removals);
    }

    byte @Nullable [] get(byte[] key, long hash) {
        int block = blockOf(key);
        return block < 0 ? null : blocks.get(block).get(key, hash);
    }

    Iterator<Row> after(byte[] key) {
        int block = blockOf(key);
        Iterator<Row> later = Iterators.concat(Iterators.transform(blocks.listIterator(block + 1), Block::all));
        return block < 0 ? later : Iterators.concat(blocks.get(block).after(key), later);
    }

    /** <b>Must</b>: a merge verifies its inputs, because the checksums of its output would hide corruption. */
    Iterator<Row> verifiedRows() {
        return Iterators.concat(Iterators.transform(blocks.iterator(), block -> {
            block.verify();
            return block.all();
        }));
    }

    /** Returns the last block that does not start after the key, or -1. */
    private int blockOf(byte[] key) {
        int found = Arrays.binarySearch(firstKeys, key, NodeSerializer.INSTANCE);
        return found >= 0 ? found : -found - 2;
    }

    void retain() {
        Invariant.check(users.getAndIncrement() > 0, "a run must not be used after its release");
    }

    /** Leaves the file on disk after the last release, for the next process. */
    void keepFile() {
        keepFile = true;
    }

    void release() {
        int left = users.decrementAndGet();
        Invariant.check(left >= 0, "each user must release a run only once");
        if (left == 0) {
            directory.execute(() -> {
                mapping.close();
                if (!keepFile) {
                    directory.delete(file.name());
                }
            });
        }
    }
}
