package io.kvcluster.node.feed.journal;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.proto.feed.ChangedKey;
import io.kvcluster.proto.feed.LogLocation;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The most recent changes of one loop's partitions, within a memory limit. Entries are packed into arrays, so that the
 * garbage collector does not trace them. Confined to its loop.
 */
final class ChangeJournal {
    /**
     * An entry consists of its position (8 bytes), digest (8), value size (4), partition (2), key size (2) and key. If the
     * value size has the bit {@link #VERSIONED}, the timestamp (8) and the location (12) follow.
     */
    private static final int HEADER_BYTES = 24;

    private static final int VERSION_BYTES = 20;
    private static final int VERSIONED = 1 << 31;
    private static final int DIGEST_OFFSET = 8;
    private static final int VALUE_BYTES_OFFSET = 16;
    private static final int PARTITION_OFFSET = 20;
    private static final int KEY_BYTES_OFFSET = 22;
    private static final FeedReplica.Place NOWHERE = new FeedReplica.Place(0, 0, 0);
    private static final int CHUNK_BYTES = 8 << 10;
    private static final int MIN_CHUNKS = 4;

    /** Limits the time for which one read occupies the loop. */
    private static final int MAX_ENTRIES_PER_READ = 20_000;

    interface Visitor {
        /** Returns false to stop before this entry. The entry is valid only during the call. */
        boolean visit(Entry entry);
    }

    /** A view of one entry. */
    static final class Entry {
        private ByteBuffer bytes = ByteBuffer.allocate(0);
        private int offset;

        long position() {
            return bytes.getLong(offset);
        }

        int partition() {
            return bytes.getChar(offset + PARTITION_OFFSET);
        }

        private boolean isVersioned() {
            return (bytes.getInt(offset + VALUE_BYTES_OFFSET) & VERSIONED) != 0;
        }

        private int size() {
            return HEADER_BYTES + keyBytes() + (isVersioned() ? VERSION_BYTES : 0);
        }

        int keyBytes() {
            return bytes.getChar(offset + KEY_BYTES_OFFSET);
        }

        ChangedKey toReport() {
            ChangedKey.Builder report = ChangedKey.newBuilder()
                    .setKey(ByteString.copyFrom(bytes.array(), offset + HEADER_BYTES, keyBytes()))
                    .setDigest(bytes.getLong(offset + DIGEST_OFFSET))
                    .setValueBytes(bytes.getInt(offset + VALUE_BYTES_OFFSET) & ~VERSIONED);
            if (isVersioned()) {
                int at = offset + HEADER_BYTES + keyBytes();
                report.setHlc(bytes.getLong(at));
                if (bytes.getInt(at + 16) != 0) {
                    report.setLocation(LogLocation.newBuilder()
                            .setSegment(bytes.getInt(at + 8))
                            .setOffset(bytes.getInt(at + 12))
                            .setLength(bytes.getInt(at + 16)));
                }
            }
            return report.build();
        }
    }

    private static final class Chunk {
        final ByteBuffer bytes;
        long lastPosition;

        @Nullable Chunk older;

        @Nullable Chunk newer;

        Chunk(ByteBuffer bytes) {
            this.bytes = bytes;
        }
    }

    private final AtomicLong positions;
    private final long maxBytes;
    private final MemoryAccount memory;
    private @Nullable Chunk oldest;
    private @Nullable Chunk newest;
    private long allocatedBytes;
    private long evictedUpTo;

    /** @param positions shared by all journals of the node, so that one position can stand for several partitions */
    ChangeJournal(AtomicLong positions, long maxBytes, MemoryAccount memory) {
        this.memory = memory;
        this.positions = positions;
        this.maxBytes = maxBytes;
    }

    /** No entry has a higher position, and every future entry will. */
    long position() {
        return positions.get();
    }

    /** Returns a position above all that were returned before. */
    long advance() {
        return positions.incrementAndGet();
    }

    /** Whether the journal has every entry after this position. */
    boolean reachesBackTo(long position) {
        return position >= evictedUpTo;
    }

    long allocatedBytes() {
        return allocatedBytes;
    }

    /** Returns the entry's position. */
    long append(int partition, Key key, long digest, int valueBytes) {
        return start(partition, key, digest, valueBytes, 0).lastPosition;
    }

    /**
     * Appends an entry from which an archive can find the record after it was replaced.
     *
     * @param at null if the record cannot be read from the log
     */
    long append(int partition, Key key, long digest, int valueBytes, long hlc, FeedReplica.@Nullable Place at) {
        Chunk chunk = start(partition, key, digest, valueBytes | VERSIONED, VERSION_BYTES);
        FeedReplica.Place place = at == null ? NOWHERE : at;
        chunk.bytes.putLong(hlc).putInt(place.segment()).putInt(place.offset()).putInt(place.length());
        return chunk.lastPosition;
    }

    private Chunk start(int partition, Key key, long digest, int valueBytes, int furtherBytes) {
        Chunk chunk = chunkWithRoomFor(HEADER_BYTES + key.bytes().length + furtherBytes);
        chunk.lastPosition = advance();
        chunk.bytes
                .putLong(chunk.lastPosition)
                .putLong(digest)
                .putInt(valueBytes)
                .putChar((char) partition)
                .putChar((char) key.bytes().length)
                .put(key.bytes());
        return chunk;
    }

    private Chunk chunkWithRoomFor(int entryBytes) {
        if (newest != null && newest.bytes.remaining() >= entryBytes) {
            return newest;
        }
        int size = (int) Math.max(entryBytes, Math.min(CHUNK_BYTES, maxBytes / MIN_CHUNKS));
        ByteBuffer reusable = null;
        while (oldest != null && (allocatedBytes + size > maxBytes || mustShrink())) {
            reusable = evict(oldest);
        }
        Chunk chunk = new Chunk(
                reusable != null && reusable.capacity() == size ? reusable.clear() : ByteBuffer.allocate(size));
        allocatedBytes += size;
        memory.charge(size);
        chunk.older = newest;
        if (newest == null) {
            oldest = chunk;
        } else {
            newest.newer = chunk;
        }
        newest = chunk;
        return chunk;
    }

    /** The journal is a cache: a feed that it no longer reaches back to scans instead. */
    private boolean mustShrink() {
        return allocatedBytes > maxBytes / 16 && !memory.hasRoom();
    }

    private ByteBuffer evict(Chunk chunk) {
        evictedUpTo = chunk.lastPosition;
        allocatedBytes -= chunk.bytes.capacity();
        memory.release(chunk.bytes.capacity());
        oldest = chunk.newer;
        if (oldest == null) {
            newest = null;
        } else {
            oldest.older = null;
        }
        return chunk.bytes;
    }

    /** Discards all entries. */
    void clear() {
        oldest = null;
        newest = null;
        memory.release(allocatedBytes);
        allocatedBytes = 0;
        evictedUpTo = advance();
    }

    /**
     * Visits the entries after a position whose keys are in the range, oldest first.
     *
     * @param end the current {@link #position}
     * @return the position up to which all entries were visited; {@code end} if none remains
     */
    long read(long after, long end, KeyRange range, Visitor visitor) {
        Entry entry = new Entry();
        int examined = 0;
        for (Chunk chunk = firstChunkAfter(after); chunk != null; chunk = chunk.newer) {
            entry.bytes = chunk.bytes;
            for (entry.offset = 0; entry.offset < chunk.bytes.position(); entry.offset += entry.size()) {
                if (entry.position() <= after) {
                    continue;
                }
                boolean inRange = range.contains(chunk.bytes.array(), entry.offset + HEADER_BYTES, entry.keyBytes());
                if (++examined > MAX_ENTRIES_PER_READ || (inRange && !visitor.visit(entry))) {
                    return entry.position() - 1;
                }
            }
        }
        return end;
    }

    /** Searches from the newest chunk, because most readers are nearly up to date. */
    private @Nullable Chunk firstChunkAfter(long position) {
        Chunk first = null;
        for (Chunk chunk = newest; chunk != null && chunk.lastPosition > position; chunk = chunk.older) {
            first = chunk;
        }
        return first;
    }
}
