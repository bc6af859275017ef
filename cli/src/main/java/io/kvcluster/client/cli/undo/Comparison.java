package io.kvcluster.client.cli.undo;

import io.kvcluster.client.Reading;
import io.kvcluster.proto.kv.Sibling;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a key differs from its earlier state, and the values of both states, newest first.
 *
 * @param earlier the values that an undo would write, or else those that have expired since
 */
record Comparison(Difference difference, List<KeyValue> earlier, List<KeyValue> current) {
    /**
     * <b>Must</b>: a key is never restorable if that would write or replace a lock. Any value with a TTL may be the lock
     * of a Redis client, so such a key is restorable only with {@code includeTtl}.
     *
     * @param archived the archived siblings, newest first
     */
    static Comparison of(List<Sibling> archived, Instant time, Reading reading, Instant now, boolean includeTtl) {
        Difference difference = Difference.of(archived, time, reading, now);
        List<KeyValue> restorable = valuesAt(now, archived);
        List<KeyValue> current = KeyValue.allOf(reading);
        if (difference == Difference.DELETED || difference == Difference.CHANGED || difference == Difference.CREATED) {
            List<KeyValue> affected =
                    Stream.concat(restorable.stream(), current.stream()).toList();
            if (affected.stream().anyMatch(Locks::isLock)) {
                difference = Difference.LOCK;
            } else if (!includeTtl
                    && affected.stream().anyMatch(value -> value.expiresAt().isPresent())) {
                difference = Difference.TTL;
            }
        }
        return new Comparison(difference, restorable.isEmpty() ? valuesAt(time, archived) : restorable, current);
    }

    private static List<KeyValue> valuesAt(Instant time, List<Sibling> archived) {
        return Difference.liveAt(time, archived).stream().map(KeyValue::of).toList();
    }
}
