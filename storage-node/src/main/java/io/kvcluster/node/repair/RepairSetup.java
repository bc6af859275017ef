package io.kvcluster.node.repair;

import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.replica.RepairSide;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.Scrub;
import io.kvcluster.node.storage.hints.HintLog;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of the repair package.
 *
 * @param rings supplies the current ring, or null before the first; thread-safe
 * @param sides the local replicas, indexed by partition
 * @param loops partition p belongs to loop p mod size; each must be a request loop of the peer network
 * @param gaveUpTo receives the newest ring epoch at which this store had no data left to drain (see {@link
 *     Peers#gaveUpTo}), or 0 if unknown; called on any core loop whenever the value may have changed
 * @param random not shared with other packages; used only during construction
 */
public record RepairSetup(
        String storeId,
        Clock clock,
        Supplier<@Nullable Ring> rings,
        List<RepairSide> sides,
        List<Loop> loops,
        Peers peers,
        HintLog hints,
        Scrub scrub,
        RandomGenerator random,
        RepairConfig config,
        LongConsumer gaveUpTo,
        GroupProgress groups) {
    public RepairSetup {
        sides = List.copyOf(sides);
        loops = List.copyOf(loops);
    }
}
