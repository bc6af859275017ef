package io.kvcluster.node.rpc;

import io.kvcluster.proto.admin.NodeStatus;

/** The node's health, for probes and status endpoints. Thread-safe and non-blocking. */
public interface HealthView {
    Health current();

    /** @param message the reason why the node is not serving; may be empty */
    record Health(NodeStatus.Phase phase, String message) {
        /** Returns true if the node serves client requests. */
        public boolean ready() {
            return phase == NodeStatus.Phase.SERVING;
        }
    }
}
