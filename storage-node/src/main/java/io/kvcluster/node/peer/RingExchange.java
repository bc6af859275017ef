package io.kvcluster.node.peer;

import io.kvcluster.proto.ring.RingTable;
import org.jspecify.annotations.Nullable;

/** The ring in use, for peers with an older one, and the rings that peers send. */
public interface RingExchange {
    /** The ring in use, to send; null before the first. Any thread. */
    @Nullable RingTable table();

    /** Whether a forced recovery excluded the peer or this store. The two then exchange only heartbeats and rings. Any thread. */
    default boolean isSeparatedFrom(String storeId) {
        return false;
    }

    /** A peer sent its ring. Any thread; must not block. */
    void offered(String fromStoreId, RingTable ring);

    /** A peer named its ring, by heartbeat or Hello. On the peer loop; must not block. */
    void observed(String storeId, long epoch, String hash);
}
