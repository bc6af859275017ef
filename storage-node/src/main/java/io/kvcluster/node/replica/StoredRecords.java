package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.RecordStore;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.MalformedRecordException;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import org.jspecify.annotations.Nullable;

/** Decodes one partition's stored records. Malformed data is reported and repaired; it does not stop the node. */
final class StoredRecords {
    private final int partition;
    private final RecordStore store;
    private final CorruptKeys corrupt;
    private final ReplicaEvents events;

    StoredRecords(int partition, RecordStore store, CorruptKeys corrupt, ReplicaEvents events) {
        this.partition = partition;
        this.store = store;
        this.corrupt = corrupt;
        this.events = events;
    }

    /** Decodes metadata from the index. If it is malformed, starts an index rebuild and returns null. */
    @Nullable RecordMeta meta(byte[] shown) {
        try {
            return RecordCodec.decodeMeta(shown);
        } catch (MalformedRecordException damaged) {
            store.reportIndexDamage(partition, damaged);
            return null;
        }
    }

    /** Decodes a record. If it is malformed, schedules its repair and returns null. */
    @Nullable KeyRecord record(Key key, byte[] held) {
        try {
            return RecordCodec.decode(held);
        } catch (MalformedRecordException damaged) {
            corrupt(key);
            return null;
        }
    }

    void corrupt(Key key) {
        events.checksumFailed();
        corrupt.add(key);
    }
}
