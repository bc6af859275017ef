package io.kvcluster.client.cli.undo;

import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.Reading;
import io.kvcluster.client.ValueType;
import io.kvcluster.proto.kv.Sibling;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** How a key differs from its earlier state. */
enum Difference {
    /** It had a value, and has none now. */
    DELETED,
    /** It has another value, type or expiry time now. */
    CHANGED,
    /** It had no value, or one that has expired since, and has a value now. */
    CREATED,
    /** The earlier value has expired since, and it has no value now. */
    EXPIRED,
    /** It differs, and its earlier or current value is a lock. */
    LOCK,
    /** It differs, and its earlier or current value has a TTL, so it may be a lock. */
    TTL,
    UNCHANGED,
    /** It had no value, and has none now. */
    ABSENT;

    /** A version is a time in milliseconds, followed by a counter. */
    private static final int COUNTER_BITS = 16;

    /** @param earlier the archived siblings, newest first */
    static Difference of(List<Sibling> earlier, Instant time, Reading current, Instant now) {
        List<Sibling> then = liveAt(time, earlier);
        List<Sibling> restorable = liveAt(now, earlier);
        if (!(current.outcome() instanceof GetOutcome.Found found)) {
            return then.isEmpty() ? ABSENT : restorable.isEmpty() ? EXPIRED : DELETED;
        }
        // Must: the recovery point can lack the last writes before the time. Such a write is the state to keep.
        if (!timeOf(found.version()).isAfter(time)
                && (earlier.isEmpty() || found.version() > earlier.getFirst().getVersion())) {
            return UNCHANGED;
        }
        if (restorable.isEmpty()) {
            // The cluster still returns the earlier value if its clock is behind this one.
            return !then.isEmpty() && isSame(then, current) ? UNCHANGED : CREATED;
        }
        return isSame(restorable, current) ? UNCHANGED : CHANGED;
    }

    static Instant timeOf(long version) {
        return Instant.ofEpochMilli(version >>> COUNTER_BITS);
    }

    static List<Sibling> liveAt(Instant time, List<Sibling> siblings) {
        return siblings.stream()
                .filter(each -> !each.getDeleted()
                        && (each.getExpiresAtMillis() == 0 || each.getExpiresAtMillis() > time.toEpochMilli()))
                .toList();
    }

    private static boolean isSame(List<Sibling> earlier, Reading current) {
        List<?> values = KeyValue.allOf(current).stream().map(KeyValue::bytes).toList();
        return values.equals(earlier.stream().map(Sibling::getValue).toList())
                && current.valueType() == ValueType.of(earlier.getFirst().getValueType())
                && current.expiresAt().map(Instant::toEpochMilli).orElse(0L)
                        == earlier.getFirst().getExpiresAtMillis();
    }

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
