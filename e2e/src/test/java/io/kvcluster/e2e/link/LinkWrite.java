package io.kvcluster.e2e.link;

import org.jspecify.annotations.Nullable;

/**
 * One put or delete that was acknowledged or has an unknown outcome. Times are values of {@link System#nanoTime}.
 *
 * @param value unique among all writes; null for a delete
 * @param version 0 if the outcome is unknown
 */
record LinkWrite(
        String key, @Nullable String value, boolean synchronous, long version, long startNanos, long endNanos) {
    boolean isAcknowledged() {
        return version != 0;
    }

    boolean isDelete() {
        return value == null;
    }
}
