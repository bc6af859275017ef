package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.Peers;
import io.kvcluster.proto.ring.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Detects peers that have reconnected. Earlier messages to them are lost, so the leader should resend without waiting
 * for a timeout.
 */
final class ReconnectedPeers {
    private final Peers peers;
    private final Set<String> linked = new HashSet<>();

    ReconnectedPeers(Peers peers) {
        this.peers = peers;
    }

    /** Returns the peers that reconnected since the last call. */
    List<String> among(List<Member> members) {
        List<String> returned = new ArrayList<>();
        for (Member member : members) {
            String peer = member.getStoreId();
            if (!peers.isLinked(peer)) {
                linked.remove(peer);
            } else if (linked.add(peer)) {
                returned.add(peer);
            }
        }
        return returned;
    }
}
