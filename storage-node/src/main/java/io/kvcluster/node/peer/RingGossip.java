package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.RingUpdate;
import io.kvcluster.proto.ring.RingTable;

/**
 * Propagates the newest ring. Hellos and heartbeats carry the sender's ring epoch. A peer with an older ring is sent
 * ours, once per ring and link. A peer with a newer ring is sent an immediate heartbeat, which makes it send its ring.
 * Peer loop only.
 */
final class RingGossip {
    private final PeerWiring wiring;

    RingGossip(PeerWiring wiring) {
        this.wiring = wiring;
    }

    /** Called after the peer has reported its ring epoch. */
    void exchange(Session session, Peer peer) {
        if (peer.ringEpoch > 0) {
            wiring.rings().observed(peer.storeId, peer.ringEpoch, peer.ringHash);
        }
        RingTable ours = wiring.rings().table();
        long ourEpoch = ours == null ? 0 : ours.getEpoch();
        if (peer.ringEpoch > ourEpoch && peer.ringAsked < peer.ringEpoch) {
            peer.ringAsked = peer.ringEpoch;
            session.offerSystem(FailureDetector.heartbeat(wiring));
        }
        if (ours != null && peer.ringEpoch < ourEpoch && peer.ringSent < ourEpoch) {
            peer.ringSent = ourEpoch;
            session.offerSystem(PeerMessage.newBuilder()
                    .setEpoch(ourEpoch)
                    .setRingUpdate(RingUpdate.newBuilder().setRing(ours))
                    .build());
        }
    }

    void received(Peer from, RingUpdate update) {
        wiring.rings().offered(from.storeId, update.getRing());
    }
}
