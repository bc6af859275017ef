package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Peer.LaneState;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Drains links during graceful shutdown. The stopping node announces its shutdown in a heartbeat. Its peers stop
 * sending requests, and close their links when all responses have arrived, so that no request is lost. Peer loop only.
 */
final class Departures {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PeerWiring wiring;
    private final PeerTable peers;
    private final PendingRequests[] tables;
    private @Nullable Runnable whenAlone;

    Departures(PeerWiring wiring, PeerTable peers, PendingRequests[] tables) {
        this.wiring = wiring;
        this.peers = peers;
        this.tables = tables;
    }

    /**
     * Announces this node's shutdown to all linked peers.
     *
     * @param alone runs when all links are closed, or after one second, because older releases ignore the announcement
     */
    void leave(Runnable alone) {
        whenAlone = alone;
        PeerMessage.Builder message = FailureDetector.heartbeat(wiring).toBuilder();
        message.getHeartbeatBuilder().setLeaving(true);
        PeerMessage farewell = message.build();
        for (Peer peer : peers.all()) {
            Session session = peer.foreground.established;
            if (session != null) {
                session.offerSystem(farewell);
            }
        }
        wiring.loop().after(LIMIT_NANOS, this::end);
        linkEnded();
    }

    /** Called whenever a link has closed. */
    void linkEnded() {
        if (peers.all().stream().noneMatch(Peer::hasLink)) {
            end();
        }
    }

    private void end() {
        Runnable then = whenAlone;
        if (then != null) {
            whenAlone = null;
            then.run();
        }
    }

    /** Closes the retiring links of a peer that is shutting down, as soon as no request is pending on them. */
    void retired(Peer peer) {
        for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
            Session session = lane.retiring;
            if (session != null) {
                AtomicInteger asking = new AtomicInteger(tables.length);
                for (PendingRequests table : tables) {
                    table.loop()
                            .post(() -> table.whenAnswered(session, () -> {
                                if (asking.decrementAndGet() == 0) {
                                    session.close("peer is shutting down");
                                }
                            }));
                }
            }
        }
    }
}
