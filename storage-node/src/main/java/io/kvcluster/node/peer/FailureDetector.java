package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.Heartbeat;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.RingTable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends heartbeats, marks silent peers DOWN and closes half-open links. Peer loop only. */
final class FailureDetector {
    private static final Logger log = LoggerFactory.getLogger(FailureDetector.class);
    /** A silent peer is marked DOWN at most one check interval after {@link PeerConfig#suspectAfter}. */
    private static final int CHECKS_PER_HEARTBEAT = 5;

    private final PeerConfig config;
    private final PeerContext wiring;
    private final PeerTable peers;
    private final PeerLinks links;
    private int checks;
    private boolean diskFull;
    private boolean warmingUp;
    private Loop.@Nullable Timer timer;

    FailureDetector(PeerConfig config, PeerContext wiring, PeerTable peers, PeerLinks links) {
        this.config = config;
        this.wiring = wiring;
        this.peers = peers;
        this.links = links;
    }

    void start() {
        timer = wiring.loop().schedule(config.heartbeat().toNanos() / CHECKS_PER_HEARTBEAT, this::check);
    }

    void stop() {
        Loop.Timer running = timer;
        if (running != null) {
            running.cancel();
        }
    }

    private void check() {
        start();
        long now = wiring.clock().nanos();
        for (Peer peer : peers.all()) {
            long silentNanos = now - peer.lastReceivedNanos;
            if (peer.up && silentNanos >= config.suspectAfter().toNanos()) {
                markDown(peer, silentNanos);
            } else if (!peer.up
                    && peer.everReceived
                    && silentNanos < config.suspectAfter().toNanos()) {
                links.markUp(peer);
            }
        }
        links.closeSilent(now);
        links.renewals().renewOutdated(now);
        links.clockMonitor().compareClocks(peers.all());
        checks = (checks + 1) % CHECKS_PER_HEARTBEAT;
        LocalStoreInfo self = wiring.self();
        boolean routesChanged = links.routes().refresh();
        if (checks == 0 || routesChanged || self.diskFull() != diskFull || self.warmingUp() != warmingUp) {
            diskFull = self.diskFull();
            warmingUp = self.warmingUp();
            sendHeartbeats();
        }
    }

    private void markDown(Peer peer, long silentNanos) {
        peer.up = false;
        peer.ready = false;
        peer.sinceMillis = wiring.clock().wallMillis();
        log.warn("{} (store {}) is DOWN: nothing received for {} ms", peer.name, peer.storeId, silentNanos / 1_000_000);
    }

    /**
     * Sends a heartbeat to every linked peer. Called periodically, and immediately when the heartbeat's content
     * changes.
     */
    void sendHeartbeats() {
        PeerMessage message = buildHeartbeat(wiring);
        for (Peer peer : peers.all()) {
            LinkSession session = peer.foreground.established;
            // Skip a peer that is not reading, or its outbox would grow without limit.
            if (session != null && !session.isClosed() && session.queued() < config.queueMessages()) {
                sendHeartbeat(peer, session, message);
            }
        }
    }

    private void sendHeartbeat(Peer peer, LinkSession session, PeerMessage common) {
        PeerMessage.Builder message = common.toBuilder();
        peer.roundTrip.addTimes(message.getHeartbeatBuilder(), wiring.clock().nanos());
        links.routes().addTo(message.getHeartbeatBuilder(), peer);
        session.offerSystem(message.build());
    }

    static PeerMessage buildHeartbeat(PeerContext wiring) {
        LocalStoreInfo self = wiring.self();
        RingTable ring = wiring.rings().table();
        return PeerMessage.newBuilder()
                .setEpoch(ring == null ? 0 : ring.getEpoch())
                .setHeartbeat(Heartbeat.newBuilder()
                        .setRingEpoch(ring == null ? 0 : ring.getEpoch())
                        .setRingHash(ring == null ? "" : ring.getHash())
                        .setDurableLsn(self.durableLsn())
                        .setIncarnation(self.incarnation())
                        .setReady(self.ready())
                        .setWarmingUp(self.warmingUp())
                        .setHasData(self.hasData())
                        .setGaveUpTo(self.drainedEpoch())
                        .setDiskFull(self.diskFull())
                        .setClockEpochMillis(wiring.clock().wallMillis()))
                .build();
    }
}
