package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Peer.LaneState;
import io.kvcluster.node.seams.Transport;
import io.kvcluster.proto.peer.Lane;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.Renewal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Dials links (with backoff) and accepts them, and tracks each link until its Hello is validated. Limits the number and
 * duration of handshakes.
 */
final class PendingLinks {
    /** Maximum number of concurrent handshakes. */
    static final int MAX_HANDSHAKES = 256;

    private final PeerConfig config;
    private final PeerContext wiring;
    private final PeerLinks links;
    private final Set<LinkSession> opening = new LinkedHashSet<>();
    private boolean stopped;
    private volatile boolean timedOut;

    PendingLinks(PeerConfig config, PeerContext wiring, PeerLinks links) {
        this.config = config;
        this.wiring = wiring;
        this.links = links;
    }

    void dialIfNeeded(Peer peer, LaneState lane) {
        if (!stopped && lane.wanted && lane.established == null && lane.dialling == null && lane.redialTimer == null) {
            dial(peer, lane);
        }
    }

    private void dial(Peer peer, LaneState lane) {
        List<String> addresses = peer.dialAddresses();
        if (addresses.isEmpty() || opening.size() >= MAX_HANDSHAKES) {
            redialLater(peer, lane);
            return;
        }
        String address = addresses.get(lane.backoff.attempts() % addresses.size());
        lane.dialling = open(address, newSession(lane.lane, peer.storeId, null));
    }

    /** Dials a new connection for an established link. Returns null if no handshake may start now. */
    @Nullable LinkSession dialRenewal(LinkSession established, Renewal renewal) {
        return stopped || opening.size() >= MAX_HANDSHAKES
                ? null
                : open(established.resolvedAddress(), newSession(established.lane(), established.storeId(), renewal));
    }

    private LinkSession open(String address, LinkSession session) {
        opening.add(session);
        session.link.dial(wiring.transport(), address, session.lane() == Lane.BULK);
        return session;
    }

    void redialLater(Peer peer, LaneState lane) {
        if (stopped || !lane.wanted || lane.redialTimer != null || lane.established != null) {
            return;
        }
        lane.redialTimer = wiring.loop().schedule(lane.backoff.nextNanos(), () -> {
            lane.redialTimer = null;
            dialIfNeeded(peer, lane);
        });
    }

    /** Called on a transport thread. */
    Transport.Listener<PeerFrame> accepted(Transport.Link<PeerFrame> link) {
        LinkSession session = newSession(null, "", null);
        wiring.loop().post(() -> {
            if (stopped || opening.size() >= MAX_HANDSHAKES) {
                link.close(stopped ? "shutting down" : "too many handshakes in progress");
            } else if (!session.isClosed() && !session.isEstablished()) {
                opening.add(session);
            }
        });
        return session.link.firstConnection();
    }

    private LinkSession newSession(@Nullable Lane lane, String expectedStoreId, @Nullable Renewal renews) {
        Outbox outbox = new Outbox(config.queueMessages(), config.queueBytes());
        return new LinkSession(
                links,
                links.dispatcher(),
                outbox,
                new LinkMemory(wiring.memory()),
                lane,
                expectedStoreId,
                renews,
                wiring.clock().nanos());
    }

    /** Stops tracking a link whose Hello was validated or that has closed. */
    void remove(LinkSession session) {
        opening.remove(session);
    }

    void closeTimedOut(long nowNanos) {
        for (LinkSession session : new ArrayList<>(opening)) {
            if (nowNanos - session.startedNanos > config.helloTimeout().toNanos()) {
                opening.remove(session);
                timedOut = true;
                session.close(
                        "no Hello received within " + config.helloTimeout().toMillis() + " ms");
            }
        }
    }

    /** Returns whether any handshake has timed out since the node started. Thread-safe. */
    boolean hasAnyTimedOut() {
        return timedOut;
    }

    void stop() {
        stopped = true;
        for (LinkSession session : new ArrayList<>(opening)) {
            session.close("shutting down");
        }
    }
}
