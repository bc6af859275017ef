package io.kvcluster.node.peer;

import io.kvcluster.node.peer.clock.ClockReport;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Entry point of the package; implements {@link Peers} on a transport. A core loop queues a request in the link's
 * outbox, and the transport sends it in its next iteration. The responses in a frame return to the requesting loop as
 * one task. Everything else runs on the peer loop; see {@link PeerLinks} and {@link FailureDetector}.
 */
public final class PeerNetwork implements Peers {
    private static final Logger log = LoggerFactory.getLogger(PeerNetwork.class);

    private final PeerConfig config;
    private final PeerContext wiring;
    private final PeerTable peers;
    private final PendingRequests[] pendingByLoop;
    private final PeerCounters counters = new PeerCounters();
    private final PeerLinks links;
    private final FailureDetector failureDetector;

    public PeerNetwork(PeerConfig config, PeerContext wiring) {
        this.config = config;
        this.wiring = wiring;
        this.peers = new PeerTable(config, wiring);
        this.pendingByLoop = new PendingRequests[wiring.requestLoops().size()];
        for (int i = 0; i < pendingByLoop.length; i++) {
            pendingByLoop[i] = new PendingRequests(
                    i,
                    wiring.requestLoops().get(i),
                    wiring.clock(),
                    config.maxPendingRequestsPerLoop(),
                    counters,
                    wiring.rings());
        }
        this.links = new PeerLinks(config, wiring, peers, pendingByLoop, counters);
        this.failureDetector = new FailureDetector(config, wiring, peers, links);
    }

    /** Starts serving peers. Call once, before the transport starts. */
    public void start(PeerRequestHandler handler) {
        links.dispatcher().setHandler(handler);
        wiring.transport().accept(links.pending()::accepted);
        wiring.loop().post(failureDetector::start);
    }

    /**
     * Sets the stores to keep links with; the local store is skipped. Other stores are served for as long as they keep
     * their own links open. Thread-safe.
     */
    public void setTargets(List<PeerTarget> targets) {
        List<PeerTarget> copy = List.copyOf(targets);
        wiring.loop().post(() -> {
            links.setTargets(copy);
            links.enforceLevel();
            failureDetector.sendHeartbeats();
        });
    }

    /** Call when the content of this store's Hello has changed. Thread-safe. */
    public void resendHellos() {
        wiring.loop().post(links::resendHellos);
    }

    /**
     * Starts graceful shutdown: peers stop sending requests, and pending requests still get responses. Call before
     * {@link #stop}. Thread-safe.
     *
     * @param done runs when the links have closed, or after a timeout
     */
    public void beginGracefulShutdown(Runnable done) {
        wiring.loop().post(() -> links.beginGracefulShutdown(done));
    }

    /** Closes all links and stops dialling. Thread-safe. */
    public void stop() {
        wiring.loop().post(() -> {
            failureDetector.stop();
            links.stop();
        });
    }

    /**
     * Returns null if the peer is unknown or a forced recovery separates it from this store. Such a peer gets no
     * requests and counts as down.
     */
    private @Nullable Peer findUsablePeer(String storeId) {
        return wiring.rings().isSeparatedFrom(storeId) ? null : peers.find(storeId);
    }

    @Override
    public void sendRequest(
            String storeId, PeerMessage.Builder request, Loop loop, long deadlineNanos, PeerResponseListener listener) {
        PendingRequests table = pendingRequestsOf(loop);
        Peer peer = findUsablePeer(storeId);
        RelayRoutes.Route route = openRoute(peer);
        LinkSession session = peer == null ? null : peer.foreground.established;
        if (route != null
                && Relay.mayCarry(request.getBodyCase())
                && request.getRelayedFrom().isEmpty()) {
            counters.requestsRelayed.increment();
            table.send(route.session(), request.setRelayTo(storeId), Peer.MAX_MESSAGE_BYTES, deadlineNanos, listener);
            request.clearRelayTo(); // the caller may send the builder to another store
        } else if (peer == null || session == null) {
            table.failNotSent(listener);
        } else {
            table.send(session, request, Peer.MAX_MESSAGE_BYTES, deadlineNanos, listener);
        }
    }

    private RelayRoutes.@Nullable Route openRoute(@Nullable Peer peer) {
        RelayRoutes.Route route = peer == null ? null : peer.route;
        return route != null && route.isOpen() && !wiring.rings().isSeparatedFrom(route.relay().storeId) ? route : null;
    }

    @Override
    public boolean isRelayed(String storeId) {
        return openRoute(findUsablePeer(storeId)) != null;
    }

    @Override
    public void sendBulkRequest(
            String storeId, PeerMessage.Builder request, Loop loop, long deadlineNanos, PeerResponseListener listener) {
        PendingRequests table = pendingRequestsOf(loop);
        Peer peer = findUsablePeer(storeId);
        if (peer == null) {
            table.failNotSent(listener);
            return;
        }
        LinkSession session = peer.bulk.established;
        if (session == null) {
            wiring.loop().post(() -> links.openBulkLane(peer));
            table.failNotSent(listener);
        } else {
            table.send(session, request, config.bulkFrameBytes() - Peer.FRAME_HEADER_BYTES, deadlineNanos, listener);
        }
    }

    @Override
    public boolean sendOneWay(String storeId, PeerMessage.Builder message) {
        Peer peer = findUsablePeer(storeId);
        LinkSession session = peer == null ? null : peer.foreground.established;
        PeerMessage built = message.clearId().build();
        return peer != null
                && session != null
                && built.getSerializedSize() <= Peer.MAX_MESSAGE_BYTES
                && session.offerOneWay(built);
    }

    @Override
    public boolean isUp(String storeId) {
        Peer peer = findUsablePeer(storeId);
        return peer == null ? storeId.equals(wiring.self().storeId()) : peer.up;
    }

    @Override
    public boolean isReady(String storeId) {
        Peer peer = findUsablePeer(storeId);
        return peer == null ? storeId.equals(wiring.self().storeId()) : peer.up && peer.ready;
    }

    @Override
    public boolean isWarmingUp(String storeId) {
        Peer peer = peers.find(storeId);
        return peer == null
                ? storeId.equals(wiring.self().storeId()) && wiring.self().warmingUp()
                : peer.warmingUp;
    }

    /**
     * Returns true while a peer that may serve clients has not sent its first heartbeat. A peer without a link counts
     * until the first attempt to connect has failed, which takes at most the handshake timeout. Thread-safe.
     */
    public boolean awaitsFirstHeartbeat() {
        return peers.all().stream()
                .filter(peer -> !peer.hasReported)
                .anyMatch(peer -> peer.foreground.established != null ? !peer.warmingUp : !peer.linkAttempted);
    }

    /**
     * Returns true if the node has no link and a handshake has timed out. Unlike a refused connection, that does not show
     * that a peer is down: a cold node with little CPU can be too slow for its handshakes. Thread-safe.
     */
    public boolean isUnlinkedAfterTimeout() {
        return links.pending().hasAnyTimedOut()
                && peers.all().stream().allMatch(peer -> peer.foreground.established == null);
    }

    /** Returns true if any peer has reported that it has data for clients. Thread-safe. */
    public boolean anyPeerHasData() {
        return peers.all().stream().anyMatch(peer -> peer.hasData);
    }

    @Override
    public boolean isLinked(String storeId) {
        Peer peer = findUsablePeer(storeId);
        return peer == null ? storeId.equals(wiring.self().storeId()) : peer.foreground.established != null;
    }

    @Override
    public long roundTripNanos(String storeId) {
        Peer peer = peers.find(storeId);
        return peer == null ? 0 : peer.roundTrip.nanos();
    }

    @Override
    public long queueingDelayNanos(String storeId) {
        Peer peer = peers.find(storeId);
        return peer == null || !peer.up || peer.foreground.established == null ? 0 : peer.roundTrip.queueingNanos();
    }

    @Override
    public String address(String storeId) {
        Peer peer = peers.find(storeId);
        LinkSession session = peer == null ? null : peer.foreground.established;
        return session == null ? "" : session.resolvedAddress();
    }

    /** Returns the result of the latest clock comparison, which runs at least every 100 ms. Thread-safe. */
    public ClockReport clockReport() {
        return links.clockMonitor().report();
    }

    /** Returns true once the first clock comparison with other members has completed. Thread-safe. */
    public boolean hasComparedClocks() {
        return links.clockMonitor().isComparedWithPeers();
    }

    @Override
    public @Nullable String clockSkewReason() {
        if (!links.clockMonitor().isCompared()) {
            return "the node has not yet compared its clock with those of the other members";
        }
        ClockReport clock = clockReport();
        return clock.skewed() ? clock.message() : null;
    }

    @Override
    public long majorityHlc() {
        return links.clockMonitor().majorityHlc();
    }

    @Override
    public void reportMalformed(String storeId, MalformedMessageException cause) {
        counters.messagesMalformed.increment();
        Peer peer = peers.find(storeId);
        if (peer != null && peer.sentMalformedMessage.compareAndSet(false, true)) {
            log.error(
                    "{} (store {}) sent a malformed message, which is treated as a rejection: {}. Further malformed messages on this link are counted but not logged",
                    peer.name,
                    storeId,
                    cause.getMessage());
        }
    }

    @Override
    public long drainedEpoch(String storeId) {
        Peer peer = peers.find(storeId);
        return peer == null ? 0 : peer.drainedEpoch;
    }

    @Override
    public boolean isDiskFull(String storeId) {
        Peer peer = peers.find(storeId);
        return peer == null
                ? storeId.equals(wiring.self().storeId()) && wiring.self().diskFull()
                : peer.diskFull;
    }

    @Override
    public boolean uses(String storeId, DataInUse data) {
        Peer peer = peers.find(storeId);
        return peer != null && peer.dataInUse >= data.code;
    }

    /** Returns a report for every peer, linked or not, ordered by store ID. Thread-safe. */
    public List<PeerReport> reports() {
        long nowNanos = wiring.clock().nanos();
        long nowMillis = wiring.clock().wallMillis();
        return peers.all().stream()
                .map(peer -> report(peer, nowNanos, nowMillis))
                .toList();
    }

    private static PeerReport report(Peer peer, long nowNanos, long nowMillis) {
        LinkSession session = peer.foreground.established;
        return new PeerReport(
                peer.storeId,
                peer.name,
                peer.up,
                peer.sinceMillis,
                peer.everReceived ? nowMillis - (nowNanos - peer.lastReceivedNanos) / 1_000_000 : 0,
                session == null ? "" : session.resolvedAddress(),
                peer.ringEpoch,
                peer.ready,
                peer.warmingUp,
                session == null ? peer.linkError : "");
    }

    public PeerCounters counters() {
        return counters;
    }

    /** Returns the number of messages queued on all links, for metrics. Thread-safe. */
    public int queuedMessages() {
        int sum = 0;
        for (Peer peer : peers.all()) {
            sum += peer.foreground.depth() + peer.bulk.depth();
        }
        return sum;
    }

    private PendingRequests pendingRequestsOf(Loop loop) {
        for (PendingRequests table : pendingByLoop) {
            if (table.loop().equals(loop)) {
                if (!loop.isCurrent()) {
                    throw new IllegalStateException(
                            "a request for loop " + loop + " must be sent from that loop's thread");
                }
                return table;
            }
        }
        throw new IllegalArgumentException("loop " + loop + " is not registered as a request loop of the peer network");
    }
}
