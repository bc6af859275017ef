package io.kvcluster.node.storage.hints;

import io.kvcluster.node.storage.log.EntryType;
import io.kvcluster.node.storage.log.IndexedEntry;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.StoredEntry;
import java.nio.ByteBuffer;

/**
 * The log entry types for hints. The segment index file stores two numbers per entry; the first is the target store ID.
 */
enum HintType implements EntryType {
    /** A write held for another store; see {@link HintPayload}. Indexed with the target and the HLC timestamp. */
    HINT(3) {
        @Override
        public boolean isRejectable() {
            return true;
        }

        @Override
        public IndexedEntry index(StoredEntry entry) {
            return index(entry, entry.at(), entry.hlc());
        }
    },
    /** Acknowledges a target's hints up to an LSN. Indexed with the target and that LSN. */
    HINT_DONE(4) {
        @Override
        public IndexedEntry index(StoredEntry entry) {
            Location nowhere = new Location(entry.at().segment(), 0, 0);
            return index(entry, nowhere, HintPayload.acknowledgedUpTo(entry));
        }
    };

    private static final byte[] NOTHING = {};

    private final byte code;

    HintType(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    @Override
    public boolean isCountedInIndex() {
        return true;
    }

    @Override
    public long summaryKey(IndexedEntry entry) {
        return target(entry);
    }

    IndexedEntry index(StoredEntry entry, Location at, long number) {
        byte[] meta = HintPayload.encodeTargetAndNumber(HintPayload.target(entry), number);
        return new IndexedEntry(this, entry.partition(), entry.lsn(), at, NOTHING, meta);
    }

    static long target(IndexedEntry entry) {
        return ByteBuffer.wrap(entry.meta()).getLong(0);
    }

    /** Returns the HLC timestamp of a hint, or the acknowledged LSN of an acknowledgement. */
    static long number(IndexedEntry entry) {
        return ByteBuffer.wrap(entry.meta()).getLong(Long.BYTES);
    }
}
