package io.kvcluster.e2e.backup;

import io.kvcluster.client.Level;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One recorded put or delete. Times are epoch milliseconds.
 *
 * @param value unique among all writes; null for a delete
 * @param expiryMillis 0 if the value does not expire
 * @param version 0 unless the write was acknowledged
 */
record Write(
        String key,
        @Nullable String value,
        Level level,
        long expiryMillis,
        long startMillis,
        long endMillis,
        Result result,
        long version) {
    enum Result {
        ACKNOWLEDGED,
        UNKNOWN,
        REJECTED
    }

    boolean isDelete() {
        return value == null;
    }

    /** Returns true if a backup must contain this write, or a later state of its key. */
    boolean isGuaranteedAt(long completeUntilMillis) {
        return result == Result.ACKNOWLEDGED
                && endMillis < completeUntilMillis
                && (level == Level.QUORUM || level == Level.ALL || level == Level.STRONG);
    }

    @Override
    public String toString() {
        return "%s at %s from %s to %s (%s, version %d, expiry %d)"
                .formatted(
                        isDelete() ? "delete" : "put",
                        level.label(),
                        Instant.ofEpochMilli(startMillis),
                        Instant.ofEpochMilli(endMillis),
                        result,
                        version,
                        expiryMillis);
    }
}
