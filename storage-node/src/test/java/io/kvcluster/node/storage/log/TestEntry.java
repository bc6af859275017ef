package io.kvcluster.node.storage.log;

import java.nio.ByteBuffer;

/** Entry types for log tests. The payload is a u16 key length, the key and the value. */
enum TestEntry implements EntryType {
    KEYED(2),
    CHAINED(8);

    private final byte code;

    TestEntry(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    @Override
    public boolean dependsOnEarlierEntries() {
        return this == CHAINED;
    }

    @Override
    public boolean isRejectable() {
        return true;
    }

    @Override
    public IndexedEntry index(StoredEntry entry) {
        byte[] key = new byte[entry.buffer().getShort(entry.payloadAt())];
        entry.buffer().get(entry.payloadAt() + Short.BYTES, key);
        return new IndexedEntry(this, entry.partition(), entry.lsn(), entry.at(), key, new byte[0]);
    }

    static byte[] payload(String key, int valueBytes) {
        byte[] name = key.getBytes();
        return ByteBuffer.allocate(Short.BYTES + name.length + valueBytes)
                .putShort((short) name.length)
                .put(name)
                .array();
    }

    /** Returns a keyed entry without a completion callback. */
    static LogEntry entry(int partition, long hlc, byte[] payload) {
        return KEYED.with(partition, hlc, payload);
    }

    LogEntry with(int partition, long hlc, byte[] payload) {
        return LogEntry.of(this, 0, partition, hlc, payload, LogEntry.NO_CALLBACK);
    }
}
