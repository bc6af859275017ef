package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage;
import org.jspecify.annotations.Nullable;

/** Lets other packages send messages to other stores and query their state. */
public interface Peers {
    /**
     * Sends a request on the foreground lane. The listener is called exactly once, on {@code loop}, after this method
     * has returned and at most 20 ms after {@code deadlineNanos} (on the node's monotonic clock). Some requests pass
     * through another store if this one {@link #isRelayed}.
     *
     * @param request must have its epoch, partition and body set; this method sets the ID and the deadline
     * @param loop the calling loop, which must be a registered request loop
     */
    void sendRequest(
            String storeId, PeerMessage.Builder request, Loop loop, long deadlineNanos, PeerResponseListener listener);

    /**
     * Like {@link #sendRequest}, but on the bulk lane, where messages are limited to 64 KiB. The first call opens the lane;
     * until it is open, requests fail with {@link PeerFailure#NOT_SENT}.
     */
    void sendBulkRequest(
            String storeId, PeerMessage.Builder request, Loop loop, long deadlineNanos, PeerResponseListener listener);

    /** Sends a one-way message, best effort. Returns false if the message will definitely not be sent. Thread-safe. */
    boolean sendOneWay(String storeId, PeerMessage.Builder message);

    /**
     * Returns the reason why this node must not coordinate requests (its clock is skewed or not yet compared), or null
     * if it may. Thread-safe.
     */
    default @Nullable String clockSkewReason() {
        return null;
    }

    /** Returns an HLC timestamp that a majority of the members has reached, or 0 if none is known or the node never had a peer. Thread-safe. */
    default long majorityHlc() {
        return 0;
    }

    /**
     * Reports a malformed message from a store, which the caller treats as a rejection. Logged once per link.
     * Thread-safe.
     */
    default void reportMalformed(String storeId, MalformedMessageException cause) {}

    /**
     * Returns true for the local store, and for a store from which a frame arrived within {@link
     * PeerConfig#suspectAfter}. Thread-safe.
     */
    boolean isUp(String storeId);

    /**
     * Returns true if the link to the store does not work, but another store passes requests on to it: forwarded
     * operations, steps of transactions, lookups and key searches. Thread-safe.
     */
    default boolean isRelayed(String storeId) {
        return false;
    }

    /** Returns true if the requests that {@link #isRelayed} lists can reach the store. Thread-safe. */
    default boolean isUpOrRelayed(String storeId) {
        return isUp(storeId) || isRelayed(storeId);
    }

    /**
     * Returns true if the store serves clients, according to its last heartbeat. A stopping node reports false.
     * Thread-safe.
     */
    default boolean isReady(String storeId) {
        return isUp(storeId);
    }

    /**
     * Returns true if the store has just started and does not take clients yet, according to its last heartbeat. It
     * serves every request, but slowly, so other stores should be preferred. Also works for the local store. Thread-safe.
     */
    default boolean isWarmingUp(String storeId) {
        return false;
    }

    /**
     * Returns true if a link to the store is open. This detects an exited process long before it is marked down.
     * Thread-safe.
     */
    default boolean isLinked(String storeId) {
        return true;
    }

    /**
     * Returns true if the store is up and linked. A store that has exited is still up for some time, and a request to
     * it would wait for its deadline. Thread-safe.
     */
    default boolean isReachable(String storeId) {
        return isUp(storeId) && isLinked(storeId);
    }

    /**
     * Returns true if the store's disk is full, according to its last heartbeat. Also works for the local store.
     * Thread-safe.
     */
    default boolean isDiskFull(String storeId) {
        return false;
    }

    /** Returns the round-trip time to the store, or 0 for the local store and before the first measurement. Thread-safe. */
    default long roundTripNanos(String storeId) {
        return 0;
    }

    /** Returns how much longer than {@link #roundTripNanos} the slower recent round trips took, or 0 for an unreachable store. Thread-safe. */
    default long queueingDelayNanos(String storeId) {
        return 0;
    }

    /** Returns the store's current address, or an empty string if it is not linked. Thread-safe. */
    default String address(String storeId) {
        return "";
    }

    /**
     * Returns the newest ring epoch at which the store reported that it had no data left to drain, or 0 before its
     * first report. Data to drain belongs to partitions that the store has left, or is joining but has not started to
     * copy. The value never decreases, because a drained store receives no data for a partition until that partition
     * changes again. Thread-safe.
     */
    long drainedEpoch(String storeId);

    /** Whether the store has announced this kind of data. Thread-safe. */
    default boolean uses(String storeId, DataInUse data) {
        return false;
    }
}
