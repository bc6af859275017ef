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
    private final PeerContext wiring;

    RingGossip(PeerContext wiring) {
        this.wiring = wiring;
    }

    /** Called after the peer has reported its ring epoch. */
    void syncRing(LinkSession session, Peer peer) {
        if (peer.ringEpoch > 0) {
            wiring.rings().onRingReported(peer.storeId, peer.ringEpoch, peer.ringHash);
        }
        RingTable ours = wiring.rings().table();
        long ourEpoch = ours == null ? 0 : ours.getEpoch();
        if (peer.ringEpoch > ourEpoch && peer.ringEpochRequested < peer.ringEpoch) {
            peer.ringEpochRequested = peer.ringEpoch;
            session.offerSystem(FailureDetector.buildHeartbeat(wiring));
        }
        if (ours != null && peer.ringEpoch < ourEpoch && peer.ringEpochSent < ourEpoch) {
            peer.ringEpochSent = ourEpoch;
            session.offerSystem(PeerMessage.newBuilder()
                    .setEpoch(ourEpoch)
                    .setRingUpdate(RingUpdate.newBuilder().setRing(ours))
                    .build());
        }
    }

    void onRingUpdate(Peer from, RingUpdate update) {
        wiring.rings().onRingReceived(from.storeId, update.getRing());
    }
}
