package io.kvcluster.node.storage.index;

import io.kvcluster.node.storage.log.Location;
import java.nio.ByteBuffer;

/** The LSN, location and metadata of a key's newest record. */
public record IndexEntry(long lsn, Location at, byte[] meta) {
    private static final int FIXED = 20;

    static Location decodeLocation(byte[] bytes) {
        ByteBuffer from = ByteBuffer.wrap(bytes).position(Long.BYTES);
        return new Location(from.getInt(), from.getInt(), from.getInt());
    }

    byte[] encode() {
        return ByteBuffer.allocate(FIXED + meta.length)
                .putLong(lsn)
                .putInt(at.segment())
                .putInt(at.offset())
                .putInt(at.length())
                .put(meta)
                .array();
    }

    static IndexEntry decode(byte[] bytes) {
        ByteBuffer from = ByteBuffer.wrap(bytes);
        long lsn = from.getLong();
        Location at = new Location(from.getInt(), from.getInt(), from.getInt());
        byte[] meta = new byte[from.remaining()];
        from.get(meta);
        return new IndexEntry(lsn, at, meta);
    }
}
