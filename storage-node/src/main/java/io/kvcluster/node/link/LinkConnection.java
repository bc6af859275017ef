package io.kvcluster.node.link;

import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.LinkHistory;
import io.kvcluster.proto.link.LinkStatus;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.ring.Ring;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Repeats the handshake with the other cluster, and publishes the result. Confined to the link's loop. */
final class LinkConnection {
    private static final Logger LOG = LoggerFactory.getLogger(LinkConnection.class);
    private static final HandshakeRules.Verdict CONNECTING =
            new HandshakeRules.Verdict(LinkStatus.Connection.CONNECTING, "the first handshake has not ended yet");

    /**
     * The result of the latest handshake.
     *
     * @param link the settings of this cluster for which the verdict holds
     * @param remote the default instance if the handshake failed
     */
    record State(ClusterLink link, HandshakeRules.Verdict verdict, ClusterDescription remote) {
        long remoteRecoveryEpoch() {
            return remote.getHistory().getRecoveryEpoch();
        }

        boolean remoteLostData() {
            return remote.getLink().getDataLost();
        }

        boolean isConnected() {
            return verdict.connection() == LinkStatus.Connection.CONNECTED;
        }
    }

    private final LinkServices services;
    private final Function<Ring, LinkHistory> history;
    private volatile boolean attempted;
    private volatile State state =
            new State(ClusterLink.getDefaultInstance(), CONNECTING, ClusterDescription.getDefaultInstance());
    private volatile Handshake latest =
            new Handshake(ClusterLink.getDefaultInstance(), new RemoteCluster.Reply.Failed<>(""), 0);
    private Set<Long> remoteStores = Set.of();
    private boolean running;
    private long dueNanos;

    private record Handshake(ClusterLink link, RemoteCluster.Reply<ClusterDescription> reply, long skewMillis) {}

    LinkConnection(LinkServices services, Function<Ring, LinkHistory> history) {
        this.history = history;
        this.services = services;
        this.dueNanos = services.nanos();
    }

    /** Thread-safe. */
    State state(Ring ring) {
        State known = state;
        return known.link().equals(ring.link().table()) ? known : evaluate(ring);
    }

    /** Whether a handshake of this process has ended. Thread-safe. */
    boolean hasAttempted() {
        return attempted;
    }

    /** Whether the other cluster's marks have not been compared yet, but can be expected soon. Thread-safe. */
    boolean awaitsMarks(Ring ring) {
        if (!attempted) {
            return true;
        }
        ClusterDescription remote = state(ring).remote();
        return remote.hasHistory()
                && isBoundTo(ring, remote)
                && !services.ledger().isCompared();
    }

    private static boolean isBoundTo(Ring ring, ClusterDescription remote) {
        return remote.getLink().getRemoteClusterId().equals(ring.clusterId());
    }

    /** Whether a store is known to belong to the other cluster. */
    boolean isRemoteStore(long storeId) {
        return remoteStores.contains(storeId);
    }

    void tick(Ring ring) {
        publish(ring);
        if (running || services.nanos() - dueNanos < 0) {
            return;
        }
        running = true;
        ClusterLink link = ring.link().table();
        long sentMillis = services.millis();
        services.remote()
                .handshake(
                        link.getAddress(),
                        HandshakeRequest.newBuilder()
                                .setHistory(history.apply(ring))
                                .build(),
                        services.settings().requestTimeout().toNanos(),
                        reply -> services.loop().post(() -> onReply(link, sentMillis, reply)));
    }

    private void onReply(ClusterLink link, long sentMillis, RemoteCluster.Reply<ClusterDescription> reply) {
        running = false;
        dueNanos = services.nanos() + services.settings().handshakeInterval().toNanos();
        long skewMillis = 0;
        if (reply instanceof RemoteCluster.Reply.Received<ClusterDescription>(ClusterDescription remote)) {
            // The other node read its clock at some moment between the request and the response.
            skewMillis = Math.max(sentMillis - remote.getClockMillis(), remote.getClockMillis() - services.millis());
        }
        Ring ring = services.ring();
        if (ring != null
                && isSameLink(link, ring.link().table())
                && reply instanceof RemoteCluster.Reply.Received<ClusterDescription>(ClusterDescription remote)) {
            updateLedger(ring, remote);
        }
        latest = new Handshake(link, reply, skewMillis);
        attempted = true;
        if (ring != null && ring.link().exists()) {
            publish(ring);
            remoteStores = state.isConnected() ? Set.copyOf(state.remote().getStoresList()) : Set.of();
        }
    }

    private void updateLedger(Ring ring, ClusterDescription remote) {
        if (HandshakeRules.showsPromotion(ring, remote)) {
            services.ledger().onPromoted(ring);
        } else if (isBoundTo(ring, remote)) {
            services.ledger().mergeFromRemote(remote.getHistory(), ring);
            services.ledger().retain(ring, Set.copyOf(remote.getStoresList()));
        }
    }

    private void publish(Ring ring) {
        State next = evaluate(ring);
        if (!next.verdict().equals(state.verdict())) {
            LinkStatus.Connection connection = next.verdict().connection();
            boolean failed =
                    connection == LinkStatus.Connection.DISCONNECTED || connection == LinkStatus.Connection.REFUSED;
            boolean repeated = connection == LinkStatus.Connection.DISCONNECTED
                    && connection == state.verdict().connection();
            LOG.atLevel(repeated ? Level.DEBUG : failed ? Level.WARN : Level.INFO)
                    .log(
                            "event=link connection={} message=\"{}\"",
                            connection,
                            next.verdict().message());
        }
        state = next;
    }

    private State evaluate(Ring ring) {
        State found = evaluateHandshake(ring);
        LinkLedger ledger = services.ledger();
        HandshakeRules.Verdict verdict = found.verdict();
        if (ledger.isPromoted(ring)) {
            verdict = new HandshakeRules.Verdict(
                    LinkStatus.Connection.REFUSED,
                    "the secondary at " + found.link().getAddress()
                            + " was promoted and accepts nothing from this cluster, which refuses writes and strong reads; see the failback runbook");
        } else if (ledger.isRolledBack(ring)) {
            verdict = new HandshakeRules.Verdict(
                    LinkStatus.Connection.REFUSED,
                    "this node's volume was rolled back; wait until the operator has recorded the loss");
        } else if (found.isConnected() && !ledger.isCompared()) {
            verdict = CONNECTING;
        }
        return new State(found.link(), verdict, found.remote());
    }

    private State evaluateHandshake(Ring ring) {
        Handshake handshake = latest;
        ClusterLink link = ring.link().table();
        if (!isSameLink(handshake.link(), link)) {
            return new State(link, CONNECTING, ClusterDescription.getDefaultInstance());
        }
        return switch (handshake.reply()) {
            case RemoteCluster.Reply.Received<ClusterDescription>(ClusterDescription remote) ->
                new State(link, HandshakeRules.evaluate(ring, remote, handshake.skewMillis()), remote);
            case RemoteCluster.Reply.Failed<ClusterDescription>(String cause) ->
                new State(
                        link,
                        new HandshakeRules.Verdict(LinkStatus.Connection.DISCONNECTED, cause),
                        ClusterDescription.getDefaultInstance());
        };
    }

    /** A secondary learns the link's ID when it is bound. */
    private static boolean isSameLink(ClusterLink earlier, ClusterLink now) {
        return earlier.getRole() == now.getRole()
                && earlier.getAddress().equals(now.getAddress())
                && (earlier.getId().isEmpty() || earlier.getId().equals(now.getId()));
    }
}
