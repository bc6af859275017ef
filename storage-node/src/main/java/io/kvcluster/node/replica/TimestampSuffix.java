package io.kvcluster.node.replica;

import io.kvcluster.node.version.Hlc;
import io.kvcluster.ring.Ring;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The suffix of this store's timestamps: its member index modulo {@link Hlc#SUFFIXES} (ADR 24). The ring gives every
 * member a different suffix. Thread-safe.
 */
public final class TimestampSuffix {
    private final Supplier<@Nullable Ring> rings;
    private final String storeId;
    private volatile @Nullable Known known;

    private record Known(Ring ring, OptionalInt ending) {}

    /** @param rings supplies the current ring, or null before the first; called on any thread */
    public TimestampSuffix(Supplier<@Nullable Ring> rings, String storeId) {
        this.rings = rings;
        this.storeId = storeId;
    }

    /** Empty while the store is not a member. It coordinates no writes then. */
    public OptionalInt current() {
        Ring ring = rings.get();
        if (ring == null) {
            return OptionalInt.empty();
        }
        Known last = known;
        if (last == null || !last.ring.equals(ring)) {
            last = new Known(ring, ring.stampEnding(storeId));
            known = last;
        }
        return last.ending;
    }
}
