package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Peer.LaneState;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.Renewal;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the connections that the transport reports as outdated. Only the side that dialled a link renews it, so two
 * renewals of one link never compete. The new connection starts as a {@link LinkSession} of its own, with the usual
 * Hello validation and timeout, and then passes to the established session's {@link RenewableLink}. Peer loop only.
 */
final class LinkRenewals {
    private static final Logger log = LoggerFactory.getLogger(LinkRenewals.class);
    /** TLS handshakes run on the core loops, so a node with many peers spreads them over several checks. */
    private static final int DIALS_PER_CHECK = 2;

    private final PeerConfig config;
    private final PeerContext wiring;
    private final PeerTable peers;
    private final PeerLinks links;
    private final PeerCounters counters;

    LinkRenewals(PeerConfig config, PeerContext wiring, PeerTable peers, PeerLinks links, PeerCounters counters) {
        this.config = config;
        this.wiring = wiring;
        this.peers = peers;
        this.links = links;
        this.counters = counters;
    }

    /** The renewals of one link. */
    static final class State {
        /** The link's ID, chosen by the dialling side. */
        long linkId;

        private int attempt;
        private @Nullable LinkSession candidate;
        /** Why the latest attempt failed; empty if it did not. */
        private String error = "";

        private long failedNanos;
    }

    void renewOutdated(long nowNanos) {
        int dials = 0;
        for (Peer peer : peers.all()) {
            for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
                LinkSession session = lane.established;
                if (session == null || session.isClosing() || !session.link.isOutdated()) {
                    continue;
                }
                State state = session.renewals;
                if (!session.dialled) {
                    session.link.requestRenewal();
                } else if (dials < DIALS_PER_CHECK && state.candidate == null && !isBackingOff(state, nowNanos)) {
                    dials++;
                    Renewal renewal = Renewal.newBuilder()
                            .setLinkId(state.linkId)
                            .setAttempt(++state.attempt)
                            .build();
                    state.candidate = links.pending().dialRenewal(session, renewal);
                }
            }
        }
    }

    private boolean isBackingOff(State state, long nowNanos) {
        return !state.error.isEmpty()
                && nowNanos - state.failedNanos < config.backoffMax().toNanos();
    }

    /** Handles the valid Hello of a connection that either side opened as a renewal. */
    void onHello(LinkSession candidate, Hello hello, @Nullable Peer peer) {
        LinkSession session = peer == null ? null : peer.lane(hello.getLane()).established;
        if (candidate.isClosing()) {
            return;
        }
        if (session == null || !isLatestRenewalOf(session, candidate, hello)) {
            candidate.close("the link to renew is not established");
            return;
        }
        session.renewals.attempt = hello.getRenews().getAttempt();
        session.renewals.candidate = null;
        session.renewals.error = "";
        counters.linksRenewed.increment();
        session.link.adopt(candidate.link, session.dialled ? null : reply(session, hello.getRenews()));
    }

    private static boolean isLatestRenewalOf(LinkSession session, LinkSession candidate, Hello hello) {
        State state = session.renewals;
        if (candidate.dialled) {
            return state.candidate == candidate && hello.getRenews().equals(candidate.renews);
        }
        return !session.dialled
                && hello.getRenews().getLinkId() == state.linkId
                && hello.getRenews().getAttempt() > state.attempt;
    }

    private PeerFrame reply(LinkSession session, Renewal renewal) {
        return links.dispatcher()
                .newFrame()
                .setHello(links.hello(session).toBuilder().setRenews(renewal))
                .build();
    }

    /** Logs a failed renewal only when the reason changes, not on every retry. */
    void onLinkClosed(LinkSession candidate, String reason) {
        Peer peer = peers.find(candidate.expectedStoreId);
        if (peer == null) {
            return;
        }
        LaneState lane = peer.lane(candidate.lane());
        for (LinkSession session : Arrays.asList(lane.established, lane.retiring)) {
            if (session != null && session.renewals.candidate == candidate) {
                State state = session.renewals;
                if (!state.error.equals(reason)) {
                    log.warn(
                            "Cannot replace the connection to {} (store {}), so the old one stays in use: {}",
                            peer.name,
                            peer.storeId,
                            reason);
                }
                state.candidate = null;
                state.error = reason;
                state.failedNanos = wiring.clock().nanos();
            }
        }
    }
}
