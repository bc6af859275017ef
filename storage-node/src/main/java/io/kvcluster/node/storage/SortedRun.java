package io.kvcluster.node.storage;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.storage.index.IndexEntry;
import io.kvcluster.node.storage.log.IndexedEntry;
import io.kvcluster.node.storage.log.Location;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The log entries of one partition in key order, merged from sorted chunks. Yields the entry with the highest LSN of each
 * key, unless a partition drop shadows it. Of two copies of a record, the one in the later segment wins: compaction
 * relocated it, and the earlier segment may be removed.
 */
final class SortedRun {
    /** u64 LSN, u32 segment, offset, length, u16 key length, u32 metadata length. */
    private static final int ITEM_FIXED = 26;

    private static final int SEGMENT_AT = 8;
    private static final int KEY_LENGTH_AT = 20;
    private static final int META_LENGTH_AT = 22;

    private static final Comparator<Item> ORDER = (a, b) -> {
        int byKey = Arrays.compareUnsigned(a.key, b.key);
        int byLsn = byKey != 0 ? byKey : Long.compare(b.lsn(), a.lsn());
        return byLsn != 0 ? byLsn : Integer.compare(b.segment(), a.segment());
    };

    interface Sink {
        void accept(Key key, IndexEntry entry);
    }

    /** The encoded entry that starts at offset {@code at} of a chunk. */
    private static final class Item {
        private final ByteBuffer chunk;
        private final int at;
        private final byte[] key;

        Item(ByteBuffer chunk, int at) {
            this.chunk = chunk;
            this.at = at;
            this.key = new byte[chunk.getShort(at + KEY_LENGTH_AT) & 0xffff];
            chunk.get(at + ITEM_FIXED, key);
        }

        long lsn() {
            return chunk.getLong(at);
        }

        int segment() {
            return chunk.getInt(at + SEGMENT_AT);
        }

        int bytes() {
            return ITEM_FIXED + key.length + chunk.getInt(at + META_LENGTH_AT);
        }

        IndexEntry entry() {
            byte[] meta = new byte[chunk.getInt(at + META_LENGTH_AT)];
            chunk.get(at + ITEM_FIXED + key.length, meta);
            Location location =
                    new Location(segment(), chunk.getInt(at + SEGMENT_AT + 4), chunk.getInt(at + SEGMENT_AT + 8));
            return new IndexEntry(lsn(), location, meta);
        }
    }

    private final PriorityQueue<Item> heads = new PriorityQueue<>(ORDER);
    /** The chunks that {@link #feed} has not read yet. Only that method handles I/O errors in mapped memory. */
    private final Queue<ByteBuffer> unopened;

    private final String file;
    private final long droppedBefore;
    private final Runnable release;
    private byte @Nullable [] previousKey;

    /**
     * @param file the file of the mapped chunks, for error messages
     * @param chunks results of {@link #sort}
     * @param release frees the memory of the chunks
     */
    SortedRun(String file, List<ByteBuffer> chunks, long droppedBefore, Runnable release) {
        this.file = file;
        this.droppedBefore = droppedBefore;
        this.release = release;
        this.unopened = new ArrayDeque<>(chunks);
    }

    static int encodedBytes(IndexedEntry record) {
        return ITEM_FIXED + record.key().length + record.meta().length;
    }

    static void encode(IndexedEntry record, ByteBuffer into) {
        Location at = record.at();
        into.putLong(record.lsn()).putInt(at.segment()).putInt(at.offset()).putInt(at.length());
        into.putShort((short) record.key().length).putInt(record.meta().length);
        into.put(record.key()).put(record.meta());
    }

    /** Returns a sorted copy of the encoded entries before the buffer's position. */
    static ByteBuffer sort(ByteBuffer entries) {
        List<Item> items = new ArrayList<>();
        for (int at = 0; at < entries.position(); at += items.getLast().bytes()) {
            items.add(new Item(entries, at));
        }
        items.sort(ORDER);
        ByteBuffer sorted = ByteBuffer.allocate(entries.position());
        items.forEach(item -> sorted.put(entries.slice(item.at, item.bytes())));
        return sorted.flip();
    }

    /** Examines up to {@code limit} entries and passes the current ones to the sink. Returns false at the end. */
    boolean feed(int limit, Sink sink) {
        try {
            while (!unopened.isEmpty()) {
                advance(unopened.remove(), 0);
            }
            for (int examined = 0; examined < limit && !heads.isEmpty(); examined++) {
                Item item = heads.remove();
                if (!Arrays.equals(item.key, previousKey) && item.lsn() >= droppedBefore) {
                    sink.accept(Key.of(item.key), item.entry());
                }
                previousKey = item.key;
                advance(item.chunk, item.at + item.bytes());
            }
            Disk.Mapping.throwPendingError();
        } catch (InternalError fault) {
            throw new IllegalStateException("failed to read the temporary sort file " + file, fault);
        }
        return !heads.isEmpty();
    }

    private void advance(ByteBuffer chunk, int at) {
        if (at < chunk.limit()) {
            heads.add(new Item(chunk, at));
        }
    }

    /** Call once, after the last {@link #feed}. */
    void close() {
        release.run();
    }
}
