package io.kvcluster.node.peer;

import io.kvcluster.node.peer.clock.CorrectedClock;
import io.kvcluster.node.peer.clock.HlcObserver;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.ProtocolLevel;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The dependencies of a {@link PeerNetwork}.
 *
 * @param correctedClock the clock that the peer network keeps close to the median of the members' clocks
 * @param loop the peer loop, which owns links and failure detection; must not be a request loop
 * @param requestLoops the loops that may send requests, at most 127; each response is delivered on the requesting loop
 * @param random used only on the peer loop
 */
public record PeerContext(
        LocalStoreInfo self,
        RingSource rings,
        HlcObserver hlc,
        Transport<PeerFrame> transport,
        Clock clock,
        CorrectedClock correctedClock,
        RandomGenerator random,
        Loop loop,
        List<Loop> requestLoops,
        MemoryBudget memory) {
    static final int MAX_REQUEST_LOOPS = 127;

    public PeerContext {
        requestLoops = List.copyOf(requestLoops);
        if (requestLoops.isEmpty() || requestLoops.size() > MAX_REQUEST_LOOPS) {
            throw new IllegalArgumentException(
                    "the number of request loops must be 1.." + MAX_REQUEST_LOOPS + ": " + requestLoops.size());
        }
    }

    ProtocolLevel level() {
        return rings.table() instanceof RingTable ring ? ProtocolLevel.of(ring) : ProtocolLevel.OLDEST;
    }
}
