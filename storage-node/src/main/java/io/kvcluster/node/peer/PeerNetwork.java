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
 * one task. Everything else runs on the peer loop; see {@link Links} and {@link FailureDetector}.
 */
public final class PeerNetwork implements Peers {
    /** The oldest protocol version that this release supports. */
    public static final int PROTOCOL_MIN = Handshake.PROTOCOL_MIN;

    public static final int PROTOCOL_MAX = Handshake.PROTOCOL_MAX;

    /** First protocol version with Raft groups. */
    public static final int GROUPS = Handshake.GROUPS;

    private static final Logger log = LoggerFactory.getLogger(PeerNetwork.class);

    private final PeerConfig config;
    private final PeerWiring wiring;
    private final PeerTable peers;
    private final PendingRequests[] tables;
    private final PeerCounters counters = new PeerCounters();
    private final Links links;
    private final FailureDetector failures;

    public PeerNetwork(PeerConfig config, PeerWiring wiring) {
        this.config = config;
        this.wiring = wiring;
        this.peers = new PeerTable(config, wiring);
        this.tables = new PendingRequests[wiring.askers().size()];
        for (int i = 0; i < tables.length; i++) {
            tables[i] = new PendingRequests(
                    i, wiring.askers().get(i), wiring.clock(), config.asksPerLoop(), counters, wiring.rings());
        }
        this.links = new Links(config, wiring, peers, tables, counters);
        this.failures = new FailureDetector(config, wiring, peers, links);
    }

    /** Starts serving peers. Call once, before the transport starts. */
    public void start(PeerRequestHandler handler) {
        links.inbound().handler(handler);
        wiring.transport().accept(links.pending()::accepted);
        wiring.loop().post(failures::start);
    }

    /**
     * Sets the stores to keep links with; the local store is skipped. Other stores are served for as long as they keep
     * their own links open. Thread-safe.
     */
    public void targets(List<PeerTarget> targets) {
        List<PeerTarget> copy = List.copyOf(targets);
        wiring.loop().post(() -> {
            links.targets(copy);
            failures.beat();
        });
    }

    /** Closes links to peers that do not support this store's current minimum protocol version. Thread-safe. */
    public void judgeAgain() {
        wiring.loop().post(links::endEarlier);
    }

    /**
     * Starts graceful shutdown: peers stop sending requests, and pending requests still get responses. Call before
     * {@link #stop}. Thread-safe.
     *
     * @param done runs when the links have closed, or after a timeout
     */
    public void leave(Runnable done) {
        wiring.loop().post(() -> links.leave(done));
    }

    /** Closes all links and stops dialling. Thread-safe. */
    public void stop() {
        wiring.loop().post(() -> {
            failures.stop();
            links.stop();
        });
    }

    /**
     * Returns null if the peer is unknown or a forced recovery separates it from this store. Such a peer gets no
     * requests and counts as down.
     */
    private @Nullable Peer usable(String storeId) {
        return wiring.rings().isSeparatedFrom(storeId) ? null : peers.find(storeId);
    }

    @Override
    public void ask(
            String storeId, PeerMessage.Builder request, Loop loop, long deadlineNanos, AnswerListener listener) {
        PendingRequests table = tableOf(loop);
        Peer peer = usable(storeId);
        Session session = peer == null ? null : peer.foreground.established;
        if (peer == null || session == null) {
            table.refuse(listener);
        } else {
            table.ask(session, request, peer.messageBytes(), deadlineNanos, listener);
        }
    }

    @Override
    public void askInBulk(
            String storeId, PeerMessage.Builder request, Loop loop, long deadlineNanos, AnswerListener listener) {
        PendingRequests table = tableOf(loop);
        Peer peer = usable(storeId);
        if (peer == null) {
            table.refuse(listener);
            return;
        }
        Session session = peer.bulk.established;
        if (session == null) {
            wiring.loop().post(() -> links.wantBulk(peer));
            table.refuse(listener);
        } else {
            table.ask(session, request, config.bulkFrameBytes() - Peer.FRAME_HEAD_BYTES, deadlineNanos, listener);
        }
    }

    @Override
    public boolean tell(String storeId, PeerMessage.Builder message) {
        Peer peer = usable(storeId);
        Session session = peer == null ? null : peer.foreground.established;
        PeerMessage built = message.clearId().build();
        return peer != null
                && session != null
                && built.getSerializedSize() <= peer.messageBytes()
                && session.offerRequest(new Outgoing(built));
    }

    @Override
    public boolean isUp(String storeId) {
        Peer peer = usable(storeId);
        return peer == null ? storeId.equals(wiring.self().storeId()) : peer.up;
    }

    @Override
    public boolean isReady(String storeId) {
        Peer peer = usable(storeId);
        return peer == null ? storeId.equals(wiring.self().storeId()) : peer.up && peer.ready;
    }

    @Override
    public boolean isLinked(String storeId) {
        Peer peer = usable(storeId);
        return peer == null ? storeId.equals(wiring.self().storeId()) : peer.foreground.established != null;
    }

    @Override
    public String address(String storeId) {
        Peer peer = peers.find(storeId);
        Session session = peer == null ? null : peer.foreground.established;
        return session == null ? "" : session.presentAddress();
    }

    /** Returns the result of the latest clock comparison, which runs at least every 100 ms. Thread-safe. */
    public ClockReport clock() {
        return links.clocks().report();
    }

    /** Returns true once the first clock comparison with other members has completed. Thread-safe. */
    public boolean hasComparedClocks() {
        return links.clocks().isComparedWithPeers();
    }

    @Override
    public @Nullable String outOfStep() {
        if (!links.clocks().isCompared()) {
            return "the node has not yet compared its clock with those of the other members";
        }
        ClockReport clock = clock();
        return clock.outOfStep() ? clock.message() : null;
    }

    @Override
    public void unreadable(String storeId, UnreadableException what) {
        counters.messagesUnreadable.increment();
        Peer peer = peers.find(storeId);
        if (peer != null && peer.unreadable.compareAndSet(false, true)) {
            log.error(
                    "{} (store {}) sent a malformed message, which is treated as a rejection: {}. Further malformed messages on this link are counted but not logged",
                    peer.name,
                    storeId,
                    what.getMessage());
        }
    }

    @Override
    public long gaveUpTo(String storeId) {
        Peer peer = peers.find(storeId);
        return peer == null ? 0 : peer.gaveUpTo;
    }

    @Override
    public boolean isDiskFull(String storeId) {
        Peer peer = peers.find(storeId);
        return peer == null
                ? storeId.equals(wiring.self().storeId()) && wiring.self().diskFull()
                : peer.diskFull;
    }

    @Override
    public int protocol(String storeId) {
        Peer peer = peers.find(storeId);
        return peer == null ? 0 : peer.protocol;
    }

    @Override
    public boolean requires(int protocol, String storeId) {
        Peer peer = peers.find(storeId);
        return peer != null && peer.protocolMin >= protocol;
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
        Session session = peer.foreground.established;
        return new PeerReport(
                peer.storeId,
                peer.name,
                peer.up,
                peer.sinceMillis,
                peer.everHeard ? nowMillis - (nowNanos - peer.heardNanos) / 1_000_000 : 0,
                session == null ? "" : session.presentAddress(),
                peer.ringEpoch,
                peer.ready,
                session == null ? peer.trouble : "");
    }

    public PeerCounters counters() {
        return counters;
    }

    /** Returns the number of messages queued on all links, for metrics. Thread-safe. */
    public int queued() {
        int sum = 0;
        for (Peer peer : peers.all()) {
            sum += peer.foreground.depth() + peer.bulk.depth();
        }
        return sum;
    }

    private PendingRequests tableOf(Loop loop) {
        for (PendingRequests table : tables) {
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
