package io.kvcluster.node.coordinator;

import io.kvcluster.ring.Ring;

/**
 * Serves the gets, puts and deletes of a partition. {@link Coordinator} selects a protocol for each command. The
 * operations of a batch are independent commands.
 */
interface Protocol {
    /**
     * Serves the command and {@link Execution#complete completes} it exactly once. A protocol may pass the execution to
     * another one as long as nothing that it sent can still take effect. Call on the partition's loop.
     */
    void serve(Execution execution, Ring ring);
}
