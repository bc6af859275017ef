package io.kvcluster.node.peer;

import io.kvcluster.proto.ring.RingTable;
import org.jspecify.annotations.Nullable;

/** Supplies the current ring to the peer network, and receives the rings that peers send or report. */
public interface RingSource {
    /** Returns the current ring, or null before the first. Thread-safe. */
    @Nullable RingTable table();

    /** Whether a forced recovery excluded the peer or this store. The two then exchange only heartbeats and rings. Any thread. */
    default boolean isSeparatedFrom(String storeId) {
        return false;
    }

    /** Called with a ring that a peer sent. Runs on any thread and must not block. */
    void onRingReceived(String fromStoreId, RingTable ring);

    /**
     * Called with the ring epoch and hash from a peer's Hello or heartbeat. Runs on the peer loop and must not block.
     */
    void onRingReported(String storeId, long epoch, String hash);
}
