package io.kvcluster.node.peer;

import java.util.List;

/**
 * A store to keep a link with.
 *
 * @param name the pod name
 * @param addresses addresses to dial, best first (the operator's hint, then the ring's address); never empty
 * @param incarnation the lowest acceptable incarnation of this store
 */
public record PeerTarget(String storeId, String name, List<String> addresses, int incarnation) {
    public PeerTarget {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("store " + storeId + " has no address");
        }
    }
}
