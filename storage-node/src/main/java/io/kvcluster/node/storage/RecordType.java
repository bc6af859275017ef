package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.EntryType;
import io.kvcluster.node.storage.log.IndexedEntry;
import io.kvcluster.node.storage.log.Location;
import io.kvcluster.node.storage.log.StoredEntry;

/** The log entry types for records. */
enum RecordType implements EntryType {
    /** A key with all its siblings; see {@link RecordPayload}. */
    RECORD(2) {
        @Override
        public IndexedEntry index(StoredEntry entry) {
            return new IndexedEntry(
                    this,
                    entry.partition(),
                    entry.lsn(),
                    entry.at(),
                    RecordPayload.keyBytes(entry),
                    RecordPayload.meta(entry));
        }

        @Override
        public boolean needsShadow(IndexedEntry entry) {
            return DeadRecords.needsShadow(entry.meta());
        }

        @Override
        public StoredEntry asRetained(StoredEntry entry) {
            return DeadRecords.emptied(entry);
        }
    },
    /** Shadows all records of the partition with lower LSNs. Has no payload. */
    PARTITION_DROPPED(5) {
        @Override
        public IndexedEntry index(StoredEntry entry) {
            Location nowhere = new Location(entry.at().segment(), 0, 0);
            return new IndexedEntry(this, entry.partition(), entry.lsn(), nowhere, NOTHING, NOTHING);
        }
    };

    static final byte[] NOTHING = {};

    private final byte code;

    RecordType(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    @Override
    public boolean isRejectable() {
        return true;
    }
}
