package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Handshake.Verdict;
import io.kvcluster.node.peer.Peer.LaneState;
import io.kvcluster.node.peer.clock.ClockSkewMonitor;
import io.kvcluster.proto.peer.Heartbeat;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.Lane;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages this node's links: validates Hellos and heartbeats, and handles closed links. {@link PendingLinks} opens
 * them. Runs on the peer loop.
 */
final class PeerLinks {
    private static final Logger log = LoggerFactory.getLogger(PeerLinks.class);
    /** Maximum number of linked stores that are not in the ring. */
    static final int MAX_NON_MEMBERS = 64;

    private final PeerConfig config;
    private final PeerContext wiring;
    private final PeerTable peers;
    private final PendingRequests[] pendingByLoop;
    private final PeerCounters counters;
    private final FrameDispatcher dispatcher;
    private final PendingLinks pending;
    private final ClockSkewMonitor clockMonitor;
    private final DuplicateLinkResolver duplicates;
    private final LinkDrainer drainer;
    private final RingGossip ringGossip;
    private final LinkRenewals renewals;
    private final RelayRoutes routes;
    private boolean stopped;

    PeerLinks(
            PeerConfig config,
            PeerContext wiring,
            PeerTable peers,
            PendingRequests[] pendingByLoop,
            PeerCounters counters) {
        this.config = config;
        this.wiring = wiring;
        this.peers = peers;
        this.pendingByLoop = pendingByLoop;
        this.counters = counters;
        this.dispatcher = new FrameDispatcher(wiring, pendingByLoop, counters, this);
        this.pending = new PendingLinks(config, wiring, this);
        this.clockMonitor = new ClockSkewMonitor(wiring.clock(), wiring.correctedClock(), wiring.hlc());
        this.duplicates = new DuplicateLinkResolver(config, wiring);
        this.drainer = new LinkDrainer(wiring, peers, pendingByLoop);
        this.ringGossip = new RingGossip(wiring);
        this.renewals = new LinkRenewals(config, wiring, peers, this, counters);
        this.routes = new RelayRoutes(config, wiring, peers);
    }

    FrameDispatcher dispatcher() {
        return dispatcher;
    }

    RingGossip ringGossip() {
        return ringGossip;
    }

    LinkRenewals renewals() {
        return renewals;
    }

    RelayRoutes routes() {
        return routes;
    }

    PendingLinks pending() {
        return pending;
    }

    ClockSkewMonitor clockMonitor() {
        return clockMonitor;
    }

    /**
     * Detects a store that dialled itself, at the address of the store it replaced. It must not compare its clock with
     * itself.
     */
    boolean isSelf(Hello hello) {
        return hello.getStoreId().equals(wiring.self().storeId());
    }

    /**
     * Records a frame's HLC for skew detection. Called for the first frame of a link, for frames with a heartbeat, and
     * for frames rejected because of their HLC.
     */
    void recordPeerHlc(String storeId, long hlc) {
        Peer peer = peers.find(storeId);
        if (peer != null && hlc > 0) {
            clockMonitor.recordHlc(peer, hlc);
            if (!clockMonitor.isCompared()) {
                clockMonitor.compareClocks(peers.all());
            }
        }
    }

    void runOnPeerLoop(Runnable task) {
        wiring.loop().post(task);
    }

    Hello hello(LinkSession session) {
        return Handshake.hello(wiring, session.lane(), session.expectedStoreId);
    }

    // --- target stores

    void setTargets(List<PeerTarget> targets) {
        for (Peer peer : peers.all()) {
            if (targets.stream().noneMatch(target -> target.storeId().equals(peer.storeId))) {
                removeTarget(peer);
            }
        }
        for (PeerTarget target : targets) {
            if (target.storeId().equals(wiring.self().storeId())) {
                continue;
            }
            Peer peer = peers.findOrAdd(target.storeId());
            peer.target = target;
            peer.name = target.name();
            peer.progress.update(target.incarnation(), 0, wiring.clock().nanos());
            peer.foreground.wanted = true;
            pending.dialIfNeeded(peer, peer.foreground);
        }
        for (Peer peer : peers.all()) {
            checkClusterId(peer);
        }
        clockMonitor.compareClocks(peers.all());
    }

    private void removeTarget(Peer peer) {
        peer.target = null;
        peer.foreground.wanted = false;
        peer.bulk.wanted = false;
        if (!peer.isLinked()) {
            peers.remove(peer);
        }
    }

    /** Compares the cluster IDs on links that were established before the first ring, when the ID was still unknown. */
    private void checkClusterId(Peer peer) {
        String ours = wiring.self().clusterId();
        for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
            LinkSession session = lane.established;
            if (session == null || ours.isEmpty() || ours.equals(peer.clusterId)) {
                continue;
            }
            if (peer.clusterId.isEmpty()) {
                session.resendHello();
            } else {
                reject(session, peer.name + " belongs to cluster id " + peer.clusterId + ", not " + ours);
            }
        }
    }

    void openBulkLane(Peer peer) {
        peer.bulk.wanted = true;
        pending.dialIfNeeded(peer, peer.bulk);
    }

    // --- Hello

    void onHello(LinkSession session, Hello hello) {
        pending.remove(session);
        Peer peer = peers.find(hello.getStoreId());
        Verdict verdict = Handshake.validate(
                hello, wiring.self(), wiring.level(), session.expectedStoreId, minimumProgress(peer));
        switch (verdict) {
            case Verdict.Rejected(String reason) -> {
                reject(session, reason);
                if (peer != null) {
                    recordLinkError(peer, reason);
                } else if (!isSelf(hello)) { // the dialling side reports that, once
                    log.warn("Rejected {}: {}", session, reason);
                }
            }
            case Verdict.Accepted()
            when session.renews != null || hello.hasRenews() -> renewals.onHello(session, hello, peer);
            case Verdict.Accepted() -> acceptHello(session, hello, peer);
        }
    }

    private Handshake.Progress minimumProgress(@Nullable Peer peer) {
        return peer == null
                ? Handshake.Progress.UNKNOWN
                : peer.minimumProgress(wiring.clock().nanos());
    }

    private void acceptHello(LinkSession session, Hello hello, @Nullable Peer knownPeer) {
        if (knownPeer == null && peers.all().stream().filter(Peer::isNonMember).count() >= MAX_NON_MEMBERS) {
            session.close("too many links from stores that are not in the ring");
            return;
        }
        Peer peer = knownPeer == null ? peers.findOrAdd(hello.getStoreId()) : knownPeer;
        LaneState lane = peer.lane(hello.getLane());
        LinkSession existing = lane.established;
        if (stopped || session.isClosed()) {
            session.close("shutting down");
            return;
        }
        if (!session.dialled) {
            session.renewals.linkId = hello.getLinkId();
        }
        if (existing == null) {
            establish(peer, lane, session, hello);
            return;
        }
        switch (duplicates.resolve(existing, session, peer, hello)) {
            case DROP_NEW -> {
                if (session.dialled) {
                    // The peer has accepted this link and may already have sent requests on it.
                    activate(peer, lane, session);
                    duplicates.retire(lane, session);
                } else {
                    session.close("duplicate link");
                }
            }
            case CLOSE_OLD -> {
                establish(peer, lane, session, hello);
                existing.close(DuplicateLinkResolver.REPLACED);
            }
            case RETIRE_OLD -> {
                establish(peer, lane, session, hello);
                duplicates.retire(lane, existing);
            }
        }
    }

    private void establish(Peer peer, LaneState lane, LinkSession session, Hello hello) {
        peer.name = hello.getName();
        peer.learnedAddress = session.remoteAddress();
        recordHello(peer, hello);
        if (lane.lane == Lane.FOREGROUND) {
            peer.warmingUp = hello.getWarmingUp();
        }
        peer.recordReceived(wiring.clock().nanos());
        activate(peer, lane, session);
        lane.established = session;
        lane.backoff.reset();
        if (lane.lane == Lane.FOREGROUND) {
            peer.ringEpochSent = 0;
            peer.ringEpochRequested = 0;
            peer.roundTrip.onNewLink();
            routes.onNewLink(peer, session);
            peer.linkError = "";
            peer.linkAttempted = true;
            peer.loggedLinkErrors.clear();
            peer.sentMalformedMessage.set(false);
            if (wiring.self().warmingUp()) {
                // The peer would otherwise treat this node as warm until the next heartbeat.
                session.offerSystem(FailureDetector.buildHeartbeat(wiring));
            }
            markUp(peer);
            log.info("Linked with {} (store {}) at {}", peer.name, peer.storeId, peer.learnedAddress);
        }
        ringGossip.syncRing(session, peer);
    }

    private void activate(Peer peer, LaneState lane, LinkSession session) {
        if (lane.dialling == session) {
            lane.dialling = null;
        }
        counters.linksOpened.increment();
        int bytes = lane.lane == Lane.BULK ? config.bulkFrameBytes() : config.frameBytes();
        session.establish(peer, lane.lane, bytes, wiring.clock().nanos());
    }

    private void recordHello(Peer peer, Hello hello) {
        peer.clusterId = hello.getClusterId();
        peer.protocol = hello.getProtocolMax();
        peer.dataInUse = hello.getProtocolMin();
        peer.progress.update(
                hello.getIncarnation(), hello.getDurableLsn(), wiring.clock().nanos());
        peer.ringEpoch = hello.getRingEpoch();
        peer.ringHash = hello.getRingHash();
    }

    /** Validates a repeated Hello on an established link, for example after the peer received its first ring. */
    void onRepeatedHello(LinkSession session, Peer peer, Hello hello) {
        if (session.isClosed()) {
            return;
        }
        switch (Handshake.validate(hello, wiring.self(), wiring.level(), peer.storeId, minimumProgress(peer))) {
            case Verdict.Rejected(String reason) -> reject(session, reason);
            case Verdict.Accepted() -> {
                recordHello(peer, hello);
                ringGossip.syncRing(session, peer);
            }
        }
    }

    void resendHellos() {
        forEachLink((_, session) -> session.resendHello());
    }

    /** A member can return to the previous release just before a ring raises the level. */
    void enforceLevel() {
        forEachLink((peer, session) -> Handshake.protocolProblem(peer.name, peer.protocol, wiring.level())
                .ifPresent(reason -> reject(session, reason)));
    }

    private void forEachLink(BiConsumer<Peer, LinkSession> action) {
        for (Peer peer : peers.all()) {
            for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
                if (lane.established instanceof LinkSession session) {
                    action.accept(peer, session);
                }
            }
        }
    }

    private void reject(LinkSession session, String reason) {
        counters.hellosRejected.increment();
        log.debug("Rejected {}: {}", session, reason);
        session.close(reason);
    }

    // --- heartbeats

    /** Handles a heartbeat. Ignores heartbeats on a retiring link, which may be older than those on its replacement. */
    void onHeartbeat(LinkSession session, Peer peer, Heartbeat heartbeat) {
        if (session.isClosed() || peer.foreground.retiring == session) {
            return;
        }
        switch (Handshake.validateProgress(
                peer.storeId, heartbeat.getIncarnation(), heartbeat.getDurableLsn(), minimumProgress(peer))) {
            case Verdict.Rejected(String reason) -> reject(session, reason);
            case Verdict.Accepted() -> {
                peer.progress.update(
                        heartbeat.getIncarnation(),
                        heartbeat.getDurableLsn(),
                        wiring.clock().nanos());
                peer.warmingUp = heartbeat.getWarmingUp();
                peer.hasData = heartbeat.getHasData();
                peer.ready = heartbeat.getReady();
                peer.hasReported = true;
                peer.drainedEpoch = Math.max(peer.drainedEpoch, heartbeat.getGaveUpTo());
                peer.diskFull = heartbeat.getDiskFull();
                peer.roundTrip.onHeartbeat(heartbeat, wiring.clock().nanos());
                clockMonitor.recordWallClock(peer, heartbeat.getClockEpochMillis());
                peer.ringEpoch = heartbeat.getRingEpoch();
                peer.ringHash = heartbeat.getRingHash();
                markUp(peer);
                routes.onHeartbeat(peer, heartbeat);
                ringGossip.syncRing(session, peer);
                if (heartbeat.getLeaving()) {
                    onPeerShutdown(peer);
                }
            }
        }
    }

    private void onPeerShutdown(Peer peer) {
        for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
            LinkSession session = lane.established;
            if (session != null) {
                lane.established = null;
                duplicates.retire(lane, session);
                pending.redialLater(peer, lane);
            }
        }
        drainer.closeWhenIdle(peer);
    }

    void markUp(Peer peer) {
        if (!peer.up) {
            peer.up = true;
            peer.sinceMillis = wiring.clock().wallMillis();
            log.info("{} (store {}) is UP", peer.name, peer.storeId);
        }
    }

    // --- closed links

    /** Called on a transport thread. */
    void sessionClosed(LinkSession session, String reason) {
        for (PendingRequests table : pendingByLoop) {
            table.loop().post(() -> table.onLinkClosed(session));
        }
        runOnPeerLoop(() -> onLinkClosed(session, reason));
    }

    private void onLinkClosed(LinkSession session, String reason) {
        pending.remove(session);
        if (session.renews != null) {
            renewals.onLinkClosed(session, reason);
        }
        if (session.isEstablished()) {
            counters.linksClosed.increment();
        }
        for (Peer peer : peers.all()) {
            for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
                if (lane.established == session && duplicates.restoreRetiring(lane)) {
                    continue;
                }
                duplicates.clearRetiring(lane, session);
                if (lane.established == session) {
                    lane.established = null;
                    recordLinkError(peer, "link closed: " + reason);
                    pending.redialLater(peer, lane);
                } else if (lane.dialling == session) {
                    lane.dialling = null;
                    recordLinkError(peer, reason);
                    pending.redialLater(peer, lane);
                }
            }
            if (peer.isNonMember() && !peer.isLinked()) {
                peers.remove(peer);
            }
        }
        drainer.onLinkClosed();
    }

    /** Records why a peer has no link. Logs only a new reason, not every retry. */
    private static void recordLinkError(Peer peer, String reason) {
        if (peer.foreground.established != null) {
            return;
        }
        peer.linkError = reason;
        peer.linkAttempted = true;
        if (!peer.loggedLinkErrors.contains(reason)) {
            peer.loggedLinkErrors.add(reason);
            log.warn("No link with {} (store {}): {}", peer.name, peer.storeId, reason);
        }
    }

    /** Closes links whose handshake has timed out or whose peer has been silent for too long. */
    void closeSilent(long nowNanos) {
        pending.closeTimedOut(nowNanos);
        for (Peer peer : peers.all()) {
            long silentNanos = nowNanos - peer.lastReceivedNanos;
            LinkSession foreground = peer.foreground.established;
            LinkSession bulk = peer.bulk.established;
            if (foreground != null && silentNanos > config.silentAfter().toNanos()) {
                foreground.close("silent for " + silentNanos / 1_000_000 + " ms");
                if (bulk != null) {
                    bulk.close("silent for " + silentNanos / 1_000_000 + " ms");
                }
            }
        }
    }

    /**
     * Starts graceful shutdown. No new link is opened, and peers close the existing links once they have all responses.
     *
     * @param done runs when the links have closed, or after a timeout
     */
    void beginGracefulShutdown(Runnable done) {
        stopped = true;
        pending.stop();
        drainer.announceShutdown(done);
    }

    void stop() {
        stopped = true;
        pending.stop();
        for (Peer peer : peers.all()) {
            for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
                LinkSession session = lane.established;
                if (session != null) {
                    session.close("shutting down");
                }
                duplicates.stop(lane);
            }
        }
    }
}
