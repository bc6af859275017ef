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
final class LinkDrainer {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PeerContext wiring;
    private final PeerTable peers;
    private final PendingRequests[] pendingByLoop;
    private @Nullable Runnable onDrained;

    LinkDrainer(PeerContext wiring, PeerTable peers, PendingRequests[] pendingByLoop) {
        this.wiring = wiring;
        this.peers = peers;
        this.pendingByLoop = pendingByLoop;
    }

    /**
     * Announces this node's shutdown to all linked peers.
     *
     * @param done runs when all links are closed, or after one second, because a peer may not receive the announcement
     */
    void announceShutdown(Runnable done) {
        onDrained = done;
        PeerMessage.Builder message = FailureDetector.buildHeartbeat(wiring).toBuilder();
        message.getHeartbeatBuilder().setLeaving(true);
        PeerMessage announcement = message.build();
        for (Peer peer : peers.all()) {
            LinkSession session = peer.foreground.established;
            if (session != null) {
                session.offerSystem(announcement);
            }
        }
        wiring.loop().schedule(TIMEOUT_NANOS, this::finish);
        onLinkClosed();
    }

    /** Called whenever a link has closed. */
    void onLinkClosed() {
        if (peers.all().stream().noneMatch(Peer::hasLink)) {
            finish();
        }
    }

    private void finish() {
        Runnable callback = onDrained;
        if (callback != null) {
            onDrained = null;
            callback.run();
        }
    }

    /** Closes the retiring links of a peer that is shutting down, as soon as no request is pending on them. */
    void closeWhenIdle(Peer peer) {
        for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
            LinkSession session = lane.retiring;
            if (session != null) {
                AtomicInteger remainingLoops = new AtomicInteger(pendingByLoop.length);
                for (PendingRequests table : pendingByLoop) {
                    table.loop()
                            .post(() -> table.whenIdle(session, () -> {
                                if (remainingLoops.decrementAndGet() == 0) {
                                    session.close("peer is shutting down");
                                }
                            }));
                }
            }
        }
    }
}
