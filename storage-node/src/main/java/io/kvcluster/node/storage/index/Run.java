package io.kvcluster.node.storage.index;

import com.google.common.collect.AbstractIterator;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.log.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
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
        Disk.Mapping.throwPendingError();
    }

    RunFile file() {
        return file;
    }

    MergePolicy.Size size() {
        return new MergePolicy.Size(file.length(), rows, removals);
    }

    byte @Nullable [] get(byte[] key, long hash) {
        int block = blockOf(key);
        try {
            byte[] value = block < 0 ? null : blocks.get(block).get(key, hash);
            Disk.Mapping.throwPendingError();
            return value;
        } catch (RuntimeException | AssertionError | InternalError fault) {
            throw damaged(fault);
        }
    }

    /** @param prefix one of the {@link RowPrefixes} of the scan, or empty; rows without it may be omitted */
    Iterator<Row> from(byte[] key, byte[] prefix) {
        int first = blockOf(key);
        if (prefix.length > 0 && !mayHavePrefix(first, prefix)) {
            return Collections.emptyIterator();
        }
        return rowsFrom(
                Math.max(0, first),
                block -> block == first
                        ? blocks.get(block).from(key)
                        : blocks.get(block).all());
    }

    /** The rows with the prefix are consecutive, so they reach a later block only if the next one starts with it. */
    private boolean mayHavePrefix(int block, byte[] prefix) {
        if (block + 1 < firstKeys.length && RowPrefixes.share(firstKeys[block + 1], prefix, prefix.length)) {
            return true;
        }
        try {
            boolean may = block >= 0 && blocks.get(block).mayHavePrefix(prefix);
            Disk.Mapping.throwPendingError();
            return may;
        } catch (RuntimeException | InternalError fault) {
            throw damaged(fault);
        }
    }

    /** <b>Must</b>: a merge verifies its inputs, because the checksums of its output would hide corruption. */
    Iterator<Row> verifiedRows() {
        return rowsFrom(0, block -> {
            blocks.get(block).verify();
            return blocks.get(block).all();
        });
    }

    private Iterator<Row> rowsFrom(int firstBlock, IntFunction<Iterator<Row>> open) {
        return new AbstractIterator<>() {
            private int nextBlock = firstBlock;
            private Iterator<Row> rest = Collections.emptyIterator();

            @Override
            protected @Nullable Row computeNext() {
                try {
                    while (!rest.hasNext() && nextBlock < blocks.size()) {
                        rest = open.apply(nextBlock++);
                    }
                    Row row = rest.hasNext() ? rest.next() : endOfData();
                    Disk.Mapping.throwPendingError();
                    return row;
                } catch (RuntimeException | AssertionError | InternalError fault) {
                    throw damaged(fault);
                }
            }
        };
    }

    private IllegalStateException damaged(Throwable fault) {
        return new IllegalStateException(file.name() + " is damaged or unreadable", fault);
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
