package io.kvcluster.node.storage.index;

import io.kvcluster.node.seams.Disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes one run in short steps, so that one thread can alternate between flushes and merges. Methods block. */
final class RunWriter {
    /** A single large fsync at the end would delay the fsyncs of the log. */
    private static final int SYNC_INTERVAL_BYTES = 4 << 20;

    /** Bounds a step in which most rows are discarded. */
    private static final int MAX_ROWS_PER_STEP = 10_000;

    private final RunDirectory directory;
    private final Supplier<Iterator<Row>> source;
    private final boolean discardRemovals;
    private final String name;
    private final BlockBuilder block = new BlockBuilder();
    private @Nullable Iterator<Row> rows;
    private @Nullable DiskFile file;
    private long length;
    private long syncedLength;
    private Optional<Run> result = Optional.empty();

    /** @param discardRemovals <b>must</b> be false if an older run exists, because its entries would reappear */
    RunWriter(RunDirectory directory, Supplier<Iterator<Row>> source, boolean discardRemovals) {
        this.directory = directory;
        this.source = source;
        this.discardRemovals = discardRemovals;
        this.name = directory.newName();
    }

    /** Returns false when the run is complete and synced. */
    boolean step() throws IOException {
        Iterator<Row> rest = rows == null ? source.get() : rows;
        rows = rest;
        for (int i = 0; i < MAX_ROWS_PER_STEP && !block.isFull() && rest.hasNext(); i++) {
            Row row = rest.next();
            if (!(discardRemovals && row.isRemoval())) {
                block.add(row);
            }
        }
        boolean more = rest.hasNext();
        if (block.isFull() || (!more && !block.isEmpty())) {
            write(block.finish());
        }
        DiskFile written = file;
        if (!more && written != null) {
            written.force();
            written.close();
            result = Optional.of(directory.open(name));
        }
        return more;
    }

    private void write(ByteBuffer bytes) throws IOException {
        DiskFile target = file == null ? directory.create(name) : file;
        file = target;
        long at = length;
        length += bytes.remaining();
        target.write(bytes, at);
        if (length - syncedLength >= SYNC_INTERVAL_BYTES) {
            target.force();
            syncedLength = length;
        }
    }

    /** Returns the complete run, which the caller must release, or empty if it has no rows. */
    Optional<Run> result() {
        return result;
    }

    /** Deletes the output. May be called repeatedly, but not after the result was taken. */
    void abort() {
        DiskFile open = file;
        file = null;
        if (result.isPresent()) {
            result.get().release();
            result = Optional.empty();
        } else if (open != null) {
            try {
                open.close();
            } catch (IOException ignored) {
                // The file is deleted anyway.
            }
            directory.delete(name);
        }
    }
}
