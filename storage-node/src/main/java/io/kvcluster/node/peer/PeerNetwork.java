package io.kvcluster.node.peer;

import io.kvcluster.node.peer.clock.ClockReport;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The room's front: {@link Peers} over a transport. A request of a core loop goes into the outbox of the peer's link and leaves with the
 * transport's next turn; the answers of a frame come back to the loop that asked in one task. The peer loop owns everything that is not on
 * that path: see {@link Links} and {@link FailureDetector}.
 */
public final class PeerNetwork implements Peers {
    /** The protocols that this release speaks. */
    public static final int PROTOCOL_MIN = Handshake.PROTOCOL_MIN;

    public static final int PROTOCOL_MAX = Handshake.PROTOCOL_MAX;

    /** Since which protocol partitions can be Raft groups. */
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

    /** Serves peers from now on. Before the transport starts. Once. */
    public void start(PeerRequestHandler handler) {
        links.inbound().handler(handler);
        wiring.transport().accept(links.pending()::accepted);
        wiring.loop().post(failures::start);
    }

    /** Keeps links with exactly these stores (the own one is skipped), and serves others as long as they hold theirs. Any thread. */
    public void targets(List<PeerTarget> targets) {
        List<PeerTarget> copy = List.copyOf(targets);
        wiring.loop().post(() -> {
            links.targets(copy);
            failures.beat();
        });
    }

    /** Ends links with peers that speak only protocols which this store does not speak any more. Any thread. */
    public void judgeAgain() {
        wiring.loop().post(links::endEarlier);
    }

    /** Peers send nothing more from now on, and get their answers. Any thread, before {@link #stop}. @param done runs when the links have ended, or this took too long */
    public void leave(Runnable done) {
        wiring.loop().post(() -> links.leave(done));
    }

    /** Closes all links and opens no more. Any thread. */
    public void stop() {
        wiring.loop().post(() -> {
            failures.stop();
            links.stop();
        });
    }

    /** Null also for a peer from which a forced recovery separates this store: it gets no request and counts as down. */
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

    /** As of the last comparison, at most a tenth of a second ago. Any thread. */
    public ClockReport clock() {
        return links.clocks().report();
    }

    /** Whether the first comparison with the clocks of other members is over. Any thread. */
    public boolean hasComparedClocks() {
        return links.clocks().isComparedWithPeers();
    }

    @Override
    public @Nullable String outOfStep() {
        if (!links.clocks().isCompared()) {
            return "it has not heard the clocks of the other members yet";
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
                    "{} (store {}) sent what cannot be read, and counts as if it had refused: {}. More of it is only counted",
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

    /** All peers, linked or not, by storeId. Any thread. */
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

    /** Messages that wait for links now; for metrics. Any thread. */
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
                    throw new IllegalStateException("an ask for loop " + loop + " on another thread");
                }
                return table;
            }
        }
        throw new IllegalArgumentException("the loop is not one of the askers that the room was made for");
    }
}
