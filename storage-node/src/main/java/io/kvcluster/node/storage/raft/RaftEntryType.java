package io.kvcluster.node.storage.raft;

import io.kvcluster.node.storage.log.EntryType;
import io.kvcluster.node.storage.log.IndexedEntry;
import io.kvcluster.node.storage.log.LogEntry;
import io.kvcluster.node.storage.log.StoredEntry;

/**
 * The log entry types for Raft groups. Each payload starts with two u64 numbers, which the segment index file also
 * stores, followed by opaque bytes. These entries wait on a full disk instead of being rejected, because a Raft replica
 * cannot withdraw a write.
 */
enum RaftEntryType implements EntryType {
    /** A Raft entry. Numbers: its Raft index, and the index up to which the Raft log is compacted. */
    ENTRY(8),
    /**
     * A Raft group's persistent state. Numbers: the index up to which the Raft log is compacted, and the last index.
     */
    STATE(9),
    /** As {@link #ENTRY}, for the shared log whose head is the entry's partition. */
    SHARED_ENTRY(11),
    SHARED_STATE(12);

    static final int PREFIX_BYTES = 2 * Long.BYTES;
    private static final byte[] NO_KEY = {};

    private final byte code;

    RaftEntryType(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    @Override
    public int minFormatVersion() {
        return isShared() ? LogEntry.SHARED_LOGS_FORMAT : 2;
    }

    private boolean isShared() {
        return this == SHARED_ENTRY || this == SHARED_STATE;
    }

    static boolean isEntry(EntryType type) {
        return type == ENTRY || type == SHARED_ENTRY;
    }

    /** The number in {@link RaftLog} of the log to which an entry with this type and partition belongs. */
    static int logOf(EntryType type, int partition) {
        return RaftLog.number(partition, ((RaftEntryType) type).isShared());
    }

    /** The variant of {@link #ENTRY} or {@link #STATE} for the log with this number. */
    RaftEntryType in(int log) {
        if (log == RaftLog.head(log)) {
            return this;
        }
        return this == ENTRY ? SHARED_ENTRY : SHARED_STATE;
    }

    @Override
    public boolean requiresFsync() {
        return true;
    }

    @Override
    public boolean dependsOnEarlierEntries() {
        return true;
    }

    @Override
    public boolean isCountedInIndex() {
        return true;
    }

    @Override
    public IndexedEntry index(StoredEntry entry) {
        byte[] numbers = new byte[PREFIX_BYTES];
        entry.buffer().get(entry.payloadAt(), numbers);
        return new IndexedEntry(this, entry.partition(), entry.lsn(), entry.at(), NO_KEY, numbers);
    }

    /** Returns the opaque bytes after the two numbers. */
    static byte[] bytes(StoredEntry entry) {
        byte[] bytes = new byte[entry.payloadBytes() - PREFIX_BYTES];
        entry.buffer().get(entry.payloadAt() + PREFIX_BYTES, bytes);
        return bytes;
    }
}
