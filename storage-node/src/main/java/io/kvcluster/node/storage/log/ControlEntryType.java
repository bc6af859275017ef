package io.kvcluster.node.storage.log;

import java.nio.ByteBuffer;

/**
 * The log's own control entries.
 *
 * <p>Payload of a batch header: u64 durable LSN, u64 HLC floor, u32 entry count, u32 entry bytes. Payload of a
 * relocated entry: u64 original LSN, u8 original type, original payload.
 */
enum ControlEntryType implements EntryType {
    /** Starts a commit batch and records the highest LSN that was durable before it. Does not consume an LSN. */
    BATCH_HEADER(1),
    /** Reserves HLC timestamps: none up to the entry's own may be issued again. The payload is the single byte 1. */
    HLC_RESERVATION(6),
    /** Has no content. Written only so that a batch header records the current durable LSN. */
    IDLE_MARK(7),
    /** Wraps an entry that compaction relocated, with its original LSN and type. */
    RELOCATED(10);

    static final int BATCH_HEADER_PAYLOAD_BYTES = 24;
    static final int RELOCATED_TYPE_AT = 8;
    static final int RELOCATED_PREFIX_BYTES = 9;

    private final byte code;

    ControlEntryType(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    static void putBatchHeader(ByteBuffer into, BatchHeader head) {
        into.putLong(head.durableLsn)
                .putLong(head.hlcFloor)
                .putInt(head.entries)
                .putInt(head.bytes);
    }

    static BatchHeader readBatchHeader(ByteBuffer from, int at) {
        return new BatchHeader(from.getLong(at), from.getLong(at + 8), from.getInt(at + 16), from.getInt(at + 20));
    }

    static byte[] relocatedPayload(StoredEntry entry) {
        byte[] payload = new byte[RELOCATED_PREFIX_BYTES + entry.payloadBytes()];
        ByteBuffer.wrap(payload).putLong(entry.lsn()).put(entry.type().code());
        entry.buffer().get(entry.payloadAt(), payload, RELOCATED_PREFIX_BYTES, entry.payloadBytes());
        return payload;
    }

    record BatchHeader(long durableLsn, long hlcFloor, int entries, int bytes) {}
}
