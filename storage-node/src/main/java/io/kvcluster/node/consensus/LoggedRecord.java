package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import org.jspecify.annotations.Nullable;

/** One record of an {@link EntryPart}. */
final class LoggedRecord {
    final EntryPart entry;
    final int partition;
    final Key key;

    /** Whether it releases a deleted key to leaderless quorums. Such a record is alone in its entry. */
    final boolean isRelease;

    /** Null while the entry is evicted, and once stored. */
    @Nullable KeyRecord record;

    /** The key's previous record in the log, if that is not stored yet either. */
    @Nullable LoggedRecord older;

    /** Stands in for the record while it is evicted. */
    private @Nullable RecordMeta evictedMeta;

    /** A slice of the entry's bytes, to save memory. */
    private ByteString encoded;

    private boolean stored;

    LoggedRecord(EntryPart entry, int partition, RaftEntry.Content content) {
        this.entry = entry;
        this.partition = partition;
        this.key = content.key();
        this.record = content.record();
        this.evictedMeta = content.evictedMeta();
        this.encoded = content.encoded();
        this.isRelease = content.isRelease();
    }

    /** Whether this record, or a later one of the key, is durable in the replica. */
    boolean isStored() {
        return stored;
    }

    /** Null once stored. */
    @Nullable RecordMeta meta() {
        return record != null ? record.meta() : evictedMeta;
    }

    byte[] encoded() {
        return encoded.toByteArray();
    }

    void evict() {
        evictedMeta = meta();
        record = null;
        encoded = ByteString.EMPTY;
    }

    /** @param loaded the same record, read back from the log */
    void restore(LoggedRecord loaded) {
        encoded = loaded.encoded;
        record = stored ? null : loaded.record;
        evictedMeta = null;
    }

    void markStored() {
        stored = true;
        older = null;
        record = null;
        evictedMeta = null;
        encoded = ByteString.EMPTY;
    }
}
