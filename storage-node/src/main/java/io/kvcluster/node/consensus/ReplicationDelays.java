package io.kvcluster.node.consensus;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MemberDelay;
import io.kvcluster.proto.ring.ReplicationDelay;
import io.kvcluster.ring.Ring;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/** The replication delays that the ring configures for fault injection. Confined to its loop. */
final class ReplicationDelays {
    private static final long MILLIS = 1_000_000;

    private final RandomGenerator random;
    private final Map<String, Bounds> byStore = new HashMap<>();

    private record Bounds(long min, long max) {}

    ReplicationDelays(RandomGenerator random) {
        this.random = random;
    }

    void follow(Ring ring) {
        byStore.clear();
        if (!ring.defaults().hasReplicationDelay()) {
            return;
        }
        ReplicationDelay delay = ring.defaults().getReplicationDelay();
        Map<String, Bounds> named = new HashMap<>();
        for (MemberDelay member : delay.getMembersList()) {
            named.put(member.getName(), new Bounds(member.getMinMillis() * MILLIS, member.getMaxMillis() * MILLIS));
        }
        Bounds others = new Bounds(delay.getMinMillis() * MILLIS, delay.getMaxMillis() * MILLIS);
        for (Member member : ring.members()) {
            byStore.put(member.getStoreId(), named.getOrDefault(member.getName(), others));
        }
    }

    /** Returns a random delay in nanoseconds; 0 for none. */
    long next(String storeId) {
        Bounds bounds = byStore.get(storeId);
        return bounds == null || bounds.max() == 0 ? 0 : random.nextLong(bounds.min(), bounds.max() + 1);
    }
}
