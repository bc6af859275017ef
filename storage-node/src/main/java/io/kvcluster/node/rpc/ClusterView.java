package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Key;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.RingTable;
import java.util.List;
import java.util.Optional;

/** Client-facing view of the cluster. Thread-safe and non-blocking: methods return published snapshots. */
public interface ClusterView {
    /** Returns the current ring; empty until the node has received one. */
    Optional<RingTable> ring();

    /** Returns the members in ring order; empty until the node has a ring. */
    List<NodeView> nodes();

    /** Returns the leader's name in single-leader mode; empty in leaderless mode or while there is no leader. */
    Optional<String> leader();

    /** Returns the key's partition and replicas, primary first; empty until the node has a ring. */
    Optional<GetMappingResponse> mapping(Key key);
}
