package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of the ring in the ConfigMap. */
public sealed interface RingRecord {
    /** The ConfigMap is missing or holds no ring. */
    record None() implements RingRecord {}

    record Written(Ring ring) implements RingRecord {}

    /** The stored ring is corrupt, was edited manually or belongs to another cluster. */
    record Unreadable(String why) implements RingRecord {}

    static RingRecord of(@Nullable ConfigMap map, String cluster) {
        String json =
                map == null || map.getData() == null ? null : map.getData().get(Names.RING_KEY);
        if (json == null || json.isEmpty()) {
            return new None();
        }
        return switch (RingJson.read(json)) {
            case RingCheck.Valid(Ring ring) ->
                ring.cluster().equals(cluster)
                        ? new Written(ring)
                        : new Unreadable("the ring belongs to cluster " + ring.cluster());
            case RingCheck.Invalid invalid -> new Unreadable(invalid.problems().getFirst());
        };
    }

    default Optional<Ring> written() {
        return this instanceof Written(Ring ring) ? Optional.of(ring) : Optional.empty();
    }
}
