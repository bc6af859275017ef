package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Handshake.Verdict;
import io.kvcluster.node.peer.Peer.LaneState;
import io.kvcluster.node.peer.clock.ClockWatch;
import io.kvcluster.proto.peer.Heartbeat;
import io.kvcluster.proto.peer.Hello;
import io.kvcluster.proto.peer.Lane;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages this node's links: validates Hellos and heartbeats, and handles closed links. {@link PendingLinks} opens
 * them. Runs on the peer loop.
 */
final class Links {
    private static final Logger log = LoggerFactory.getLogger(Links.class);
    /** Maximum number of linked stores that are not in the ring. */
    static final int STRANGERS = 64;

    private final PeerConfig config;
    private final PeerWiring wiring;
    private final PeerTable peers;
    private final PendingRequests[] tables;
    private final PeerCounters counters;
    private final Inbound inbound;
    private final PendingLinks pending;
    private final ClockWatch clocks;
    private final DuplicateLinks duplicates;
    private final Departures departures;
    private final RingGossip rings;
    private boolean stopped;

    Links(PeerConfig config, PeerWiring wiring, PeerTable peers, PendingRequests[] tables, PeerCounters counters) {
        this.config = config;
        this.wiring = wiring;
        this.peers = peers;
        this.tables = tables;
        this.counters = counters;
        this.inbound = new Inbound(wiring, tables, counters, this);
        this.pending = new PendingLinks(config, wiring, this);
        this.clocks = new ClockWatch(wiring.clock(), wiring.time(), wiring.hlc());
        this.duplicates = new DuplicateLinks(config, wiring);
        this.departures = new Departures(wiring, peers, tables);
        this.rings = new RingGossip(wiring);
    }

    Inbound inbound() {
        return inbound;
    }

    RingGossip rings() {
        return rings;
    }

    PendingLinks pending() {
        return pending;
    }

    ClockWatch clocks() {
        return clocks;
    }

    /**
     * Detects a store that dialled itself, at the address of the store it replaced. It must not compare its clock with
     * itself.
     */
    boolean isOwn(Hello hello) {
        return hello.getStoreId().equals(wiring.self().storeId());
    }

    /**
     * Records a frame's HLC for skew detection. Called for the first frame of a link, for frames with a heartbeat, and
     * for frames rejected because of their HLC.
     */
    void showed(String storeId, long hlc) {
        Peer peer = peers.find(storeId);
        if (peer != null && hlc > 0) {
            clocks.showed(peer, hlc);
            if (!clocks.isCompared()) {
                clocks.look(peers.all());
            }
        }
    }

    void onLoop(Runnable task) {
        wiring.loop().post(task);
    }

    Hello hello(Session session) {
        return Handshake.hello(wiring, session.lane(), session.expectedStoreId);
    }

    // --- target stores

    void targets(List<PeerTarget> targets) {
        for (Peer peer : peers.all()) {
            if (targets.stream().noneMatch(target -> target.storeId().equals(peer.storeId))) {
                forget(peer);
            }
        }
        for (PeerTarget target : targets) {
            if (target.storeId().equals(wiring.self().storeId())) {
                continue;
            }
            Peer peer = peers.findOrAdd(target.storeId());
            peer.target = target;
            peer.name = target.name();
            peer.progress.told(target.incarnation(), 0, wiring.clock().nanos());
            peer.foreground.wanted = true;
            pending.dialSoon(peer, peer.foreground);
        }
        for (Peer peer : peers.all()) {
            checkClusterId(peer);
        }
        clocks.look(peers.all());
    }

    private void forget(Peer peer) {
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
            Session session = lane.established;
            if (session == null || ours.isEmpty() || ours.equals(peer.clusterId)) {
                continue;
            }
            if (peer.clusterId.isEmpty()) {
                session.helloAgain();
            } else {
                refuse(session, peer.name + " belongs to cluster id " + peer.clusterId + ", not " + ours);
            }
        }
    }

    void wantBulk(Peer peer) {
        peer.bulk.wanted = true;
        pending.dialSoon(peer, peer.bulk);
    }

    // --- Hello

    void judge(Session session, Hello hello) {
        pending.over(session);
        Peer peer = peers.find(hello.getStoreId());
        Verdict verdict = Handshake.judge(hello, wiring.self(), session.expectedStoreId, least(peer));
        switch (verdict) {
            case Verdict.Refused(String why) -> {
                refuse(session, why);
                if (peer == null) {
                    log.warn("Rejected {}: {}", session, why);
                } else {
                    trouble(peer, why);
                }
            }
            case Verdict.Welcome() -> welcome(session, hello, peer);
        }
    }

    private Handshake.Known least(@Nullable Peer peer) {
        return peer == null
                ? Handshake.Known.NOTHING
                : peer.progress.least(peer.hasLink(), wiring.clock().nanos());
    }

    private void welcome(Session session, Hello hello, @Nullable Peer before) {
        if (before == null && peers.all().stream().filter(Peer::isStranger).count() >= STRANGERS) {
            session.close("too many links from stores that are not in the ring");
            return;
        }
        Peer peer = before == null ? peers.findOrAdd(hello.getStoreId()) : before;
        LaneState lane = peer.lane(hello.getLane());
        Session incumbent = lane.established;
        if (stopped || session.isClosed()) {
            session.close("shutting down");
            return;
        }
        if (incumbent == null) {
            establish(peer, lane, session, hello);
            return;
        }
        switch (duplicates.settle(incumbent, session, peer, hello)) {
            case THE_NEW_IS_ONE_TOO_MANY -> {
                if (session.dialled) {
                    // The peer has accepted this link and may already have sent requests on it.
                    welcomed(peer, lane, session);
                    duplicates.retire(lane, session);
                } else {
                    session.close("duplicate link");
                }
            }
            case THE_OLD_IS_GONE -> {
                establish(peer, lane, session, hello);
                incumbent.close(DuplicateLinks.REPLACED);
            }
            case THE_OLD_RETIRES -> {
                establish(peer, lane, session, hello);
                duplicates.retire(lane, incumbent);
            }
        }
    }

    private void establish(Peer peer, LaneState lane, Session session, Hello hello) {
        peer.name = hello.getName();
        peer.learnedAddress = session.remoteAddress();
        noteHello(peer, hello);
        peer.heard(wiring.clock().nanos());
        welcomed(peer, lane, session);
        lane.established = session;
        lane.backoff.reset();
        if (lane.lane == Lane.FOREGROUND) {
            peer.ringSent = 0;
            peer.ringAsked = 0;
            peer.trouble = "";
            peer.unreadable.set(false);
            markUp(peer);
            log.info("Linked with {} (store {}) at {}", peer.name, peer.storeId, peer.learnedAddress);
        }
        rings.exchange(session, peer);
    }

    private void welcomed(Peer peer, LaneState lane, Session session) {
        if (lane.dialling == session) {
            lane.dialling = null;
        }
        counters.linksOpened.increment();
        int bytes = lane.lane == Lane.BULK ? config.bulkFrameBytes() : config.frameBytes();
        session.establish(peer, lane.lane, bytes, wiring.clock().nanos());
    }

    private void noteHello(Peer peer, Hello hello) {
        peer.clusterId = hello.getClusterId();
        peer.protocol = Math.min(hello.getProtocolMax(), Handshake.PROTOCOL_MAX);
        peer.protocolMin = hello.getProtocolMin();
        peer.progress.told(
                hello.getIncarnation(), hello.getDurableLsn(), wiring.clock().nanos());
        peer.ringEpoch = hello.getRingEpoch();
        peer.ringHash = hello.getRingHash();
    }

    /** Validates a repeated Hello on an established link, for example after the peer received its first ring. */
    void judgeAgain(Session session, Peer peer, Hello hello) {
        if (session.isClosed()) {
            return;
        }
        switch (Handshake.judge(hello, wiring.self(), peer.storeId, least(peer))) {
            case Verdict.Refused(String why) -> refuse(session, why);
            case Verdict.Welcome() -> {
                noteHello(peer, hello);
                rings.exchange(session, peer);
            }
        }
    }

    /**
     * Applies a raised minimum protocol version: closes links to peers below it, and sends a new Hello to the others.
     */
    void endEarlier() {
        for (Peer peer : peers.all()) {
            for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
                Session session = lane.established;
                if (session != null && peer.protocol < wiring.self().protocolMin()) {
                    refuse(session, peer.name + " supports only protocol versions up to " + peer.protocol);
                } else if (session != null) {
                    session.helloAgain();
                }
            }
        }
    }

    private void refuse(Session session, String why) {
        counters.hellosRefused.increment();
        log.debug("Rejected {}: {}", session, why);
        session.close(why);
    }

    // --- heartbeats

    /** Handles a heartbeat. Ignores heartbeats on a retiring link, which may be older than those on its replacement. */
    void heartbeat(Session session, Peer peer, Heartbeat heartbeat) {
        if (session.isClosed() || peer.foreground.retiring == session) {
            return;
        }
        switch (Handshake.judgeProgress(
                peer.storeId, heartbeat.getIncarnation(), heartbeat.getDurableLsn(), least(peer))) {
            case Verdict.Refused(String why) -> refuse(session, why);
            case Verdict.Welcome() -> {
                peer.progress.told(
                        heartbeat.getIncarnation(),
                        heartbeat.getDurableLsn(),
                        wiring.clock().nanos());
                peer.ready = heartbeat.getReady();
                peer.gaveUpTo = Math.max(peer.gaveUpTo, heartbeat.getGaveUpTo());
                peer.diskFull = heartbeat.getDiskFull();
                clocks.heard(peer, heartbeat.getClockEpochMillis());
                peer.ringEpoch = heartbeat.getRingEpoch();
                peer.ringHash = heartbeat.getRingHash();
                markUp(peer);
                rings.exchange(session, peer);
                if (heartbeat.getLeaving()) {
                    left(peer);
                }
            }
        }
    }

    private void left(Peer peer) {
        for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
            Session session = lane.established;
            if (session != null) {
                lane.established = null;
                duplicates.retire(lane, session);
                pending.redialLater(peer, lane);
            }
        }
        departures.retired(peer);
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
    void sessionClosed(Session session, String why) {
        for (PendingRequests table : tables) {
            table.loop().post(() -> table.lost(session));
        }
        onLoop(() -> gone(session, why));
    }

    private void gone(Session session, String why) {
        pending.over(session);
        if (session.isEstablished()) {
            counters.linksClosed.increment();
        }
        for (Peer peer : peers.all()) {
            for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
                if (lane.established == session && duplicates.comesBack(lane)) {
                    continue;
                }
                duplicates.over(lane, session);
                if (lane.established == session) {
                    lane.established = null;
                    trouble(peer, "link closed: " + why);
                    pending.redialLater(peer, lane);
                } else if (lane.dialling == session) {
                    lane.dialling = null;
                    trouble(peer, why);
                    pending.redialLater(peer, lane);
                }
            }
            if (peer.isStranger() && !peer.isLinked()) {
                peers.remove(peer);
            }
        }
        departures.linkEnded();
    }

    /** Records why a peer has no link. Logs only when the reason changes, not on every retry. */
    private static void trouble(Peer peer, String why) {
        if (peer.foreground.established == null && !peer.trouble.equals(why)) {
            peer.trouble = why;
            log.warn("No link with {} (store {}): {}", peer.name, peer.storeId, why);
        }
    }

    /** Closes links whose handshake has timed out or whose peer has been silent for too long. */
    void closeSilent(long nowNanos) {
        pending.closeLate(nowNanos);
        for (Peer peer : peers.all()) {
            long silentNanos = nowNanos - peer.heardNanos;
            Session foreground = peer.foreground.established;
            Session bulk = peer.bulk.established;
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
     * @param alone runs when the links have closed, or after a timeout
     */
    void leave(Runnable alone) {
        stopped = true;
        pending.stop();
        departures.leave(alone);
    }

    void stop() {
        stopped = true;
        pending.stop();
        for (Peer peer : peers.all()) {
            for (LaneState lane : List.of(peer.foreground, peer.bulk)) {
                Session session = lane.established;
                if (session != null) {
                    session.close("shutting down");
                }
                duplicates.stop(lane);
            }
        }
    }
}
