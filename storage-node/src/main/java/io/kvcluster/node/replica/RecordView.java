package io.kvcluster.node.replica;

import io.kvcluster.node.version.RecordMeta;
import org.jspecify.annotations.Nullable;

/**
 * The result of a replica read.
 *
 * @param meta dots, flags and context; null if the key is absent
 * @param encoded the stored record; null if the key is absent or only the digest was requested
 */
public record RecordView(@Nullable RecordMeta meta, byte @Nullable [] encoded) {
    static final RecordView ABSENT = new RecordView(null, null);

    /** Equal digests mean equal versions. 0 means that the key is absent. */
    public long digest() {
        return meta == null ? 0 : meta.digest();
    }
}
