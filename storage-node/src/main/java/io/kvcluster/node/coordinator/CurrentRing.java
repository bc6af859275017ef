package io.kvcluster.node.coordinator;

import io.kvcluster.ring.Ring;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The node's current ring. Operations start only after the first ring is adopted. Thread-safe. */
record CurrentRing(Supplier<@Nullable Ring> rings) {
    Ring current() {
        Ring ring = rings.get();
        if (ring == null) {
            throw new IllegalStateException("an operation is running without a ring");
        }
        return ring;
    }
}
