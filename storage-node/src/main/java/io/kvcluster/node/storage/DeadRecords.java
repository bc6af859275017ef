package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.StoredEntry;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.MalformedRecordException;
import io.kvcluster.node.version.RecordCodec;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.node.version.Sibling;
import io.kvcluster.node.version.SiblingMeta;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What compaction can tell from the metadata of a record whose key was collected (ADR 10). Unreadable metadata gets the cautious answers.
 *
 * <p><b>Must</b>: a record that is retained needs no shadow itself. A Bloom filter cannot tell which of two records is older, so they
 * would retain each other forever.
 */
final class DeadRecords {

    private DeadRecords() {}

    /** Whether the record can be the one that was collected. Any other is shadowed by a later one, and need not be retained. */
    static boolean mayBeLast(byte[] encodedMeta, long watermark) {
        RecordMeta meta = decode(encodedMeta);
        return meta == null || (!meta.ownership().requiresLeader() && meta.isDeletedAt(Hlc.millis(watermark)));
    }

    /** False for tombstones. If an index rebuild restores one, it is collected again. */
    static boolean needsShadow(byte[] encodedMeta) {
        RecordMeta meta = decode(encodedMeta);
        return meta == null
                || meta.ownership().requiresLeader()
                || !meta.siblings().stream().allMatch(SiblingMeta::tombstone);
    }

    /** Returns the entry with tombstones in place of its values. */
    static StoredEntry emptied(StoredEntry entry) {
        RecordMeta meta = decode(RecordPayload.meta(entry));
        if (meta == null) {
            return entry;
        }
        KeyRecord record = new KeyRecord(
                meta.ownership(), meta.siblings().stream().map(Sibling::emptied).toList(), meta.context());
        ByteBuffer payload = RecordPayload.encode(
                RecordPayload.keyBytes(entry), RecordCodec.encode(record.meta()), RecordCodec.encode(record));
        return new StoredEntry(
                entry.type(), entry.partition(), entry.lsn(), entry.hlc(), entry.at(), payload, 0, payload.capacity());
    }

    private static @Nullable RecordMeta decode(byte[] meta) {
        try {
            return RecordCodec.decodeMeta(meta);
        } catch (MalformedRecordException unreadable) {
            return null;
        }
    }
}
