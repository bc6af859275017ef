package io.kvcluster.node.coordinator;

import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.ring.Ring;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The conflict policy of the current ring, cached per ring. Thread-safe. */
public final class RingPolicies implements Supplier<ConflictPolicy> {
    private record Resolved(Ring ring, ConflictPolicy policy) {}

    private final Supplier<@Nullable Ring> rings;
    private volatile @Nullable Resolved resolved;

    public RingPolicies(Supplier<@Nullable Ring> rings) {
        this.rings = rings;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a false mismatch only repeats the lookup
    public ConflictPolicy get() {
        Ring ring = rings.get();
        if (ring == null) {
            throw new IllegalStateException("cannot merge records without a ring");
        }
        Resolved known = resolved;
        if (known == null || known.ring() != ring) {
            known = new Resolved(ring, ConflictPolicy.named(ring.defaults().getConflictResolution()));
            resolved = known;
        }
        return known.policy();
    }

    /** The active resolver's name; null unless the policy is Custom. */
    public @Nullable String resolver() {
        Ring ring = rings.get();
        String name = ring == null ? "" : ring.defaults().getResolver();
        return name.isEmpty() ? null : name;
    }
}
