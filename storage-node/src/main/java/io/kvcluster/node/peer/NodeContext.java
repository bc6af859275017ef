package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's place in the cluster, which coordination, Raft and repair share.
 *
 * @param rings supplies the current ring, or null if there is none; called on any thread
 * @param loops the core loops; partition p belongs to loop p mod size
 */
public record NodeContext(
        String storeId,
        Clock clock,
        Supplier<@Nullable Ring> rings,
        List<Loop> loops,
        Peers peers,
        MemoryBudget memory) {
    public NodeContext {
        loops = List.copyOf(loops);
    }

    public NodeContext withRings(Supplier<@Nullable Ring> other) {
        return new NodeContext(storeId, clock, other, loops, peers, memory);
    }
}
