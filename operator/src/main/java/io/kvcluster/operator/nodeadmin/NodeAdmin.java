package io.kvcluster.operator.nodeadmin;

import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.ring.RingCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The operator's client for storage nodes. Thread-safe. */
public interface NodeAdmin extends AutoCloseable {
    /**
     * Notified of changes that can affect a plan: liveness, phase, store, ring and peers. Called on the watcher thread.
     */
    interface Listener {
        void changed(ClusterKey cluster);
    }

    void listen(Listener listener);

    /** Sets how to connect to the cluster's pods, by pod UID. No call reaches a pod without a route. */
    void route(ClusterKey cluster, Map<String, Route> routes);

    /**
     * Sets the nodes of a cluster to watch and returns immediately. A node is down after {@code downAfter} without a
     * report.
     */
    void watch(ClusterKey cluster, Set<NodeTarget> nodes, Duration downAfter);

    /** Closes all streams of a cluster. */
    void forget(ClusterKey cluster);

    /** Returns the states of the watched nodes, by pod UID. */
    Map<String, WatchState> states(ClusterKey cluster);

    /** Returns when this process started watching the cluster's nodes, or empty if it is not watching them. */
    Optional<Instant> watchedSince(ClusterKey cluster);

    /** Fetches a node's ring. Returns empty if the node has none or the call fails. Blocks. */
    Optional<RingCheck> fetchRing(NodeTarget node);

    /** Sends a ring to a node. Blocks until the node has stored it durably or the call fails. */
    PushOutcome push(ClusterKey cluster, NodeTarget node, Publication publication);

    /** Returns the BackupService of a node. The node need not be watched. */
    BackupCalls backupService(NodeTarget node);

    @Override
    void close();
}
