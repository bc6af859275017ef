package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Handshake.Progress;
import io.kvcluster.node.peer.Handshake.Verdict;
import io.kvcluster.proto.peer.Heartbeat;
import io.kvcluster.proto.peer.RelayOffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a {@link Relay} for each member to which this node has no working link (ADR 59). Heartbeats name those members,
 * and a peer that reaches one responds with an offer. Peer loop only.
 */
final class RelayRoutes {
    private static final Logger log = LoggerFactory.getLogger(RelayRoutes.class);

    /**
     * The way to a member through a relay.
     *
     * @param session the link on which the offer arrived
     */
    record Route(Peer relay, LinkSession session) {
        /** Thread-safe. */
        boolean isOpen() {
            return relay.foreground.established == session;
        }
    }

    /** What one peer has reported on its current link. */
    static final class State {
        /** False while the peer receives nothing from this node, although its own frames arrive. */
        private boolean receives;

        private List<String> unreachable = List.of();
        private Map<String, RelayOffer> offers = Map.of();

        /** The stores that this node has last offered to the peer. */
        private List<String> offered = List.of();
    }

    private final PeerConfig config;
    private final PeerContext wiring;
    private final PeerTable peers;
    private List<String> unreachable = List.of();

    RelayRoutes(PeerConfig config, PeerContext wiring, PeerTable peers) {
        this.config = config;
        this.wiring = wiring;
        this.peers = peers;
    }

    /** An accepted link may work in one direction only, so it replaces a route only after its first heartbeat. */
    void onNewLink(Peer peer, LinkSession session) {
        peer.relaying = new State();
        peer.relaying.receives = session.dialled || peer.route == null;
    }

    void onHeartbeat(Peer from, Heartbeat heartbeat) {
        if (heartbeat.getSentNanos() == 0) {
            return; // It only announces a ring, a warm-up or a shutdown.
        }
        State state = from.relaying;
        state.receives = heartbeat.getEchoDelayNanos() < config.suspectAfter().toNanos();
        state.unreachable = heartbeat.getUnreachableList().stream()
                .filter(store -> peers.find(store) != null)
                .distinct()
                .toList();
        state.offers = new HashMap<>();
        for (RelayOffer offer : heartbeat.getRelayOffersList()) {
            if (unreachable.contains(offer.getStoreId())) {
                state.offers.put(offer.getStoreId(), offer);
            }
        }
        if (!state.offers.isEmpty()) {
            updateRoutes();
        }
    }

    /** Adds this node's unreachable members, and its offers for those of the peer. */
    void addTo(Heartbeat.Builder heartbeat, Peer to) {
        if (!wiring.level().hasRelays()) {
            return;
        }
        heartbeat.addAllUnreachable(unreachable);
        to.relaying.offered = offersFor(to);
        for (String store : to.relaying.offered) {
            if (peers.find(store) instanceof Peer destination) {
                Progress progress = destination.progress.highest();
                heartbeat.addRelayOffers(RelayOffer.newBuilder()
                        .setStoreId(store)
                        .setIncarnation(progress.incarnation())
                        .setDurableLsn(progress.durableLsn()));
            }
        }
    }

    /** Follows the state of the links. Returns true if peers must receive a heartbeat now. */
    boolean refresh() {
        List<String> now = new ArrayList<>();
        boolean offersChanged = false;
        for (Peer peer : peers.all()) {
            if (!peer.isNonMember() && !hasWorkingLink(peer)) {
                now.add(peer.storeId);
            }
            offersChanged |=
                    peer.foreground.established != null && !offersFor(peer).equals(peer.relaying.offered);
        }
        boolean lostAny = !Set.copyOf(unreachable).containsAll(now);
        unreachable = now;
        updateRoutes();
        return lostAny || offersChanged;
    }

    private List<String> offersFor(Peer peer) {
        return peer.relaying.unreachable.stream()
                .filter(store -> peers.find(store) instanceof Peer destination && canRelayTo(destination))
                .toList();
    }

    /**
     * A store that has lost power still counts as up here when another member marks it down. It has then been silent for
     * too long to be offered, so that no write gets an unknown outcome on its way there.
     */
    private boolean canRelayTo(Peer destination) {
        long silentNanos = wiring.clock().nanos() - destination.lastReceivedNanos;
        return isUsable(destination)
                && silentNanos < config.suspectAfter().minus(config.heartbeat()).toNanos();
    }

    private boolean isUsable(Peer peer) {
        return hasWorkingLink(peer)
                && !peer.isNonMember()
                && wiring.level().hasRelays()
                && !wiring.rings().isSeparatedFrom(peer.storeId);
    }

    private static boolean hasWorkingLink(Peer peer) {
        return peer.up && peer.foreground.established != null && peer.relaying.receives;
    }

    private void updateRoutes() {
        for (Peer peer : peers.all()) {
            Route before = peer.route;
            Route route = hasWorkingLink(peer) ? null : findRoute(peer, before);
            peer.route = route;
            if (route != null && (before == null || before.relay() != route.relay())) {
                log.info("Requests for {} (store {}) pass through {}", peer.name, peer.storeId, route.relay().name);
            }
        }
    }

    /** Keeps the current relay if it can. Otherwise prefers a warm one, and then the nearest. */
    private @Nullable Route findRoute(Peer destination, @Nullable Route current) {
        List<Route> routes = new ArrayList<>();
        for (Peer relay : peers.all()) {
            RelayOffer offer = relay.relaying.offers.get(destination.storeId);
            LinkSession session = relay.foreground.established;
            if (offer != null && session != null && isUsable(relay) && isAcceptable(destination, offer)) {
                routes.add(new Route(relay, session));
            }
        }
        return routes.stream()
                .min(Comparator.comparing((Route route) -> !route.equals(current))
                        .thenComparing(route -> route.relay().warmingUp)
                        .thenComparingLong(route -> route.relay().roundTrip.nanos()))
                .orElse(null);
    }

    /** <b>Must</b>: a store whose Hello this node would reject gets no requests through a relay either. */
    private boolean isAcceptable(Peer destination, RelayOffer offer) {
        Progress minimum = destination.minimumProgress(wiring.clock().nanos());
        return Handshake.validateProgress(destination.storeId, offer.getIncarnation(), offer.getDurableLsn(), minimum)
                instanceof Verdict.Accepted;
    }
}
