package io.kvcluster.node.peer;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The peers, ordered by store ID. Copy-on-write: modified on the peer loop, readable from any thread. */
final class PeerTable {
    private final PeerConfig config;
    private final PeerContext wiring;
    private volatile Map<String, Peer> peers = Map.of();

    PeerTable(PeerConfig config, PeerContext wiring) {
        this.config = config;
        this.wiring = wiring;
    }

    @Nullable Peer find(String storeId) {
        return peers.get(storeId);
    }

    Collection<Peer> all() {
        return peers.values();
    }

    Peer findOrAdd(String storeId) {
        Peer known = find(storeId);
        if (known != null) {
            return known;
        }
        Peer peer = new Peer(
                storeId,
                new StoreProgress(
                        config.helloTimeout().toNanos(), wiring.clock().nanos()),
                newBackoff(),
                newBackoff(),
                wiring.clock().wallMillis());
        Map<String, Peer> next = new TreeMap<>(peers);
        next.put(storeId, peer);
        peers = new LinkedHashMap<>(next);
        return peer;
    }

    private Backoff newBackoff() {
        return new Backoff(config.backoffMin().toNanos(), config.backoffMax().toNanos(), wiring.random());
    }

    void remove(Peer peer) {
        Map<String, Peer> next = new LinkedHashMap<>(peers);
        next.remove(peer.storeId);
        peers = next;
    }
}
