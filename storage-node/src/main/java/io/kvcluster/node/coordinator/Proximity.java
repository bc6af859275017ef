package io.kvcluster.node.coordinator;

import io.kvcluster.node.peer.Peers;
import io.kvcluster.proto.ring.Member;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Selects replicas and hedge delays by warm-up state and round-trip time (ADR 37). A set of replicas is a bit mask of indexes into a list of
 * members. This node, and a peer that has not been measured yet, have a round-trip time of 0.
 */
final class Proximity {
    /** Differences up to this, plus a quarter of the shorter time, are noise. It covers the zones of one region. */
    private static final long NOISE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private Proximity() {}

    /**
     * Returns the nearest candidate that is not warming up, otherwise the nearest one, or -1 if there are no candidates.
     *
     * @param first the index at which the search starts; it wraps around
     */
    static int preferred(Peers peers, List<Member> members, int candidates, int first) {
        if (Integer.bitCount(candidates) == 1) {
            return Integer.numberOfTrailingZeros(candidates);
        }
        for (int remaining = candidates; remaining != 0; ) {
            int replica = nearest(peers, members, remaining, first);
            if (!peers.isWarmingUp(members.get(replica).getStoreId())) {
                return replica;
            }
            remaining &= ~(1 << replica);
        }
        return nearest(peers, members, candidates, first);
    }

    /** Returns the first candidate that is within noise of the nearest one, or -1 if there are no candidates. */
    private static int nearest(Peers peers, List<Member> members, int candidates, int first) {
        long shortest = Long.MAX_VALUE;
        for (int i = 0; i < members.size(); i++) {
            int replica = (first + i) % members.size();
            if ((candidates & 1 << replica) != 0) {
                long nanos = roundTripNanos(peers, members, replica);
                if (shortest == Long.MAX_VALUE && nanos <= NOISE_NANOS) {
                    return replica; // the usual case within a region
                }
                shortest = Math.min(shortest, nanos);
            }
        }
        int nearest = -1;
        for (int i = 0; i < members.size(); i++) {
            int replica = (first + i) % members.size();
            if ((candidates & 1 << replica) != 0) {
                if (roundTripNanos(peers, members, replica) - shortest <= NOISE_NANOS + shortest / 4) {
                    return replica;
                }
                nearest = replica; // matters only if the estimates have risen since the first pass
            }
        }
        return nearest;
    }

    /** Returns the time after which requests to these replicas count as slow: two round trips to the farthest one. */
    static long slowAfterNanos(Peers peers, List<Member> members, int contacted, long minimumNanos) {
        long delay = minimumNanos;
        for (int replica = 0; replica < members.size(); replica++) {
            if ((contacted & 1 << replica) != 0) {
                delay = Math.max(delay, 2 * roundTripNanos(peers, members, replica));
            }
        }
        return delay;
    }

    private static long roundTripNanos(Peers peers, List<Member> members, int replica) {
        return peers.roundTripNanos(members.get(replica).getStoreId());
    }
}
