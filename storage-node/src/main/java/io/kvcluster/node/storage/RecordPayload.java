package io.kvcluster.node.storage;

import io.kvcluster.node.command.InternalKeys;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.Invariant;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.storage.log.SpacePriority;
import io.kvcluster.node.storage.log.StoredEntry;
import io.kvcluster.node.version.MalformedRecordException;
import io.kvcluster.node.version.RecordCodec;
import java.nio.ByteBuffer;

/** Payload of a {@link RecordType#RECORD}: u16 key length, u32 metadata length, key, metadata, the record's bytes. */
final class RecordPayload {
    static final int PREFIX_BYTES = 6;
    private static final int META_LENGTH_AT = 2;

    private RecordPayload() {}

    private static int keyLength(StoredEntry entry) {
        return entry.buffer().getShort(entry.payloadAt()) & 0xffff;
    }

    private static int metaLength(StoredEntry entry) {
        return entry.buffer().getInt(entry.payloadAt() + META_LENGTH_AT);
    }

    /**
     * Returns false if the lengths in the payload are inconsistent, which indicates a newer or faulty writer. The other
     * methods require a well-formed payload.
     */
    static boolean isWellFormed(StoredEntry entry) {
        return entry.payloadBytes() >= PREFIX_BYTES && metaLength(entry) >= 0 && valueLength(entry) >= 0;
    }

    private static long valueLength(StoredEntry entry) {
        return (long) entry.payloadBytes() - PREFIX_BYTES - keyLength(entry) - metaLength(entry);
    }

    static byte[] keyBytes(StoredEntry entry) {
        Invariant.check(isWellFormed(entry), "a record's key and metadata must fit in its payload");
        return bytes(entry, PREFIX_BYTES, keyLength(entry));
    }

    static boolean hasKey(StoredEntry entry, Key key) {
        byte[] bytes = key.bytes();
        int from = entry.payloadAt() + PREFIX_BYTES;
        return keyLength(entry) == bytes.length
                && entry.buffer().slice(from, bytes.length).equals(ByteBuffer.wrap(bytes));
    }

    static Key key(StoredEntry entry) {
        return Key.of(keyBytes(entry));
    }

    static byte[] meta(StoredEntry entry) {
        return bytes(entry, PREFIX_BYTES + keyLength(entry), metaLength(entry));
    }

    static byte[] record(StoredEntry entry) {
        int before = PREFIX_BYTES + keyLength(entry) + metaLength(entry);
        return bytes(entry, before, entry.payloadBytes() - before);
    }

    private static byte[] bytes(StoredEntry entry, int from, int length) {
        byte[] bytes = new byte[length];
        entry.buffer().get(entry.payloadAt() + from, bytes);
        return bytes;
    }

    static ByteBuffer encode(byte[] key, byte[] meta, byte[] record) {
        return put(ByteBuffer.allocate(PREFIX_BYTES + key.length + meta.length + record.length), key, meta, record);
    }

    private static ByteBuffer put(ByteBuffer into, byte[] key, byte[] meta, byte[] record) {
        return into.putShort((short) key.length)
                .putInt(meta.length)
                .put(key)
                .put(meta)
                .put(record);
    }

    /** The log entry that appends a record. */
    static final class Entry extends LogEntry {
        private final byte[] key;
        private final byte[] meta;
        private final byte[] record;
        private final SpacePriority priority;

        Entry(
                int owner,
                int partition,
                byte[] key,
                byte[] meta,
                byte[] record,
                long hlc,
                SpacePriority priority,
                Callback end) {
            super(RecordType.RECORD, owner, partition, hlc, end);
            this.key = key;
            this.meta = meta;
            this.record = record;
            this.priority = priority;
        }

        @Override
        protected int payloadBytes() {
            return PREFIX_BYTES + key.length + meta.length + record.length;
        }

        @Override
        protected void putPayload(ByteBuffer into) {
            put(into, key, meta, record);
        }

        @Override
        protected int minFormatVersion() {
            if (RecordCodec.isTyped(meta)) {
                return TYPED_RECORDS_FORMAT;
            }
            return InternalKeys.includes(key) ? INTERNAL_RECORDS_FORMAT : super.minFormatVersion();
        }

        /** The record of a fenced or Raft-owned key must be synced before it is acknowledged. */
        @Override
        protected boolean requiresFsync() {
            return RecordCodec.hasOwner(meta);
        }

        /** Lets a delete use the reserve, because it always frees more space than it uses. */
        @Override
        protected SpacePriority priority() {
            try {
                int maxBytes = priority == SpacePriority.REPLACEMENT ? SpacePriority.SMALL_VALUE_BYTES : 0;
                return RecordCodec.decodeMeta(meta).valueBytes() <= maxBytes ? SpacePriority.DELETE : priority;
            } catch (MalformedRecordException unreadable) {
                return priority;
            }
        }
    }
}
