package io.kvcluster.node.membership;

import java.io.IOException;

/** The identity of the data directory. */
public interface ClusterIdentity {
    /** Returns the store ID, as 16 lower-case hex digits. Thread-safe. */
    String storeId();

    int incarnation();

    /** Returns the cluster ID of the first accepted ring, or an empty string before that. Thread-safe. */
    String clusterId();

    /**
     * Permanently records the cluster ID of the first accepted ring. The ID is durable on return. Called on the {@link
     * RingKeeper}'s loop; may block.
     */
    void adopt(String clusterId) throws IOException;
}
