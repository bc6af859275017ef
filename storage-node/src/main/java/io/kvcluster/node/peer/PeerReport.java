package io.kvcluster.node.peer;

/**
 * A snapshot of a peer's state as seen from this node.
 *
 * @param up whether a frame was received within {@link PeerConfig#suspectAfter}
 * @param sinceMillis wall-clock time of the last change between up and down
 * @param lastReceivedMillis wall-clock time of the last received frame; 0 if none
 * @param address the peer's current address; empty if it is not linked
 * @param ringEpoch the last reported ring epoch; 0 if none
 * @param ready whether the peer last reported that it serves clients
 * @param warmingUp see {@link Peers#isWarmingUp}
 * @param linkError human-readable reason why there is no link; empty if there is one
 */
public record PeerReport(
        String storeId,
        String name,
        boolean up,
        long sinceMillis,
        long lastReceivedMillis,
        String address,
        long ringEpoch,
        boolean ready,
        boolean warmingUp,
        String linkError) {}
