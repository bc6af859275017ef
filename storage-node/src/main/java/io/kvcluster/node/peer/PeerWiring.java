package io.kvcluster.node.peer;

import io.kvcluster.node.peer.clock.HlcObserver;
import io.kvcluster.node.peer.clock.MembersClock;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.PeerFrame;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The dependencies of a {@link PeerNetwork}.
 *
 * @param time the clock that the peer network keeps close to the median of the members' clocks
 * @param loop the peer loop, which owns links and failure detection; must not be a request loop
 * @param askers the loops that may send requests, at most 127; each response is delivered on the requesting loop
 * @param random used only on the peer loop
 */
public record PeerWiring(
        LocalStore self,
        RingExchange rings,
        HlcObserver hlc,
        Transport<PeerFrame> transport,
        Clock clock,
        MembersClock time,
        RandomGenerator random,
        Loop loop,
        List<Loop> askers) {
    public PeerWiring {
        askers = List.copyOf(askers);
        if (askers.isEmpty() || askers.size() > 127) {
            throw new IllegalArgumentException("the number of request loops must be 1..127: " + askers.size());
        }
    }
}
