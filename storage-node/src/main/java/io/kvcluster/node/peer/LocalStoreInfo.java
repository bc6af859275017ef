package io.kvcluster.node.peer;

/** The local state that this store reports in Hellos and heartbeats. Thread-safe. */
public interface LocalStoreInfo {
    /** Returns the pod name. */
    String name();

    /** Returns the store ID, as 16 lower-case hex digits. */
    String storeId();

    int incarnation();

    default DataInUse dataInUse() {
        return DataInUse.LEADERLESS;
    }

    /** Returns the cluster ID, or an empty string before the first ring. */
    String clusterId();

    /** Returns this node's stable host name, as listed in the ring. */
    String address();

    /**
     * Returns the durable LSN. It must never decrease, even across restarts: peers treat a decrease as a restored
     * volume and reject the store.
     */
    long durableLsn();

    /** Returns true if the node serves clients. */
    boolean ready();

    /** See {@link Peers#isWarmingUp}. */
    default boolean warmingUp() {
        return false;
    }

    /** Returns true if the store has data that clients may be waiting for. */
    default boolean hasData() {
        return false;
    }

    /** Returns true if the store rejects new values because its disk is full. */
    default boolean diskFull() {
        return false;
    }

    /** Returns the newest ring epoch at which this store had no data left to drain; see {@link Peers#drainedEpoch}. */
    long drainedEpoch();
}
