package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Peer.LaneState;
import io.kvcluster.proto.peer.Hello;
import org.jspecify.annotations.Nullable;

/**
 * Resolves duplicate links on one lane, which occur when two nodes dial each other simultaneously. Both sides apply the
 * same rule: the link dialled by the smaller store ID is kept. The other link may already be in use, so it retires: it
 * carries responses to in-flight requests but no new requests, and is closed after a delay. Peer loop only.
 */
final class DuplicateLinkResolver {
    static final String REPLACED = "duplicate link: replaced by another link";

    private final PeerConfig config;
    private final PeerContext wiring;

    DuplicateLinkResolver(PeerConfig config, PeerContext wiring) {
        this.config = config;
        this.wiring = wiring;
    }

    /** Determines the link that is closed or retired. */
    enum Decision {
        DROP_NEW,
        CLOSE_OLD,
        RETIRE_OLD
    }

    Decision resolve(LinkSession existing, LinkSession incoming, Peer peer, Hello hello) {
        if (isExistingLinkDead(existing, incoming, peer, hello)) {
            return Decision.CLOSE_OLD;
        }
        boolean weAreSmaller = wiring.self().storeId().compareTo(peer.storeId) < 0;
        return incoming.dialled == weAreSmaller ? Decision.RETIRE_OLD : Decision.DROP_NEW;
    }

    /**
     * Returns true if the remote end of the existing link is certainly or probably gone. A second link from the same
     * dialler replaces its first. A node dials only when it has no link, so a link that was established before that
     * dial could have started is dead at the remote end. After a power failure this may be the only evidence for a bulk
     * link, which carries no heartbeats.
     */
    private boolean isExistingLinkDead(LinkSession existing, LinkSession incoming, Peer peer, Hello hello) {
        boolean restarted = hello.getIncarnation() > peer.progress.highest().incarnation();
        long silentNanos = wiring.clock().nanos() - peer.lastReceivedNanos;
        boolean silent = silentNanos > 2 * config.heartbeat().toNanos();
        long ageNanos = wiring.clock().nanos() - existing.establishedNanos();
        boolean lost = !incoming.dialled && ageNanos > config.helloTimeout().toNanos();
        return existing.isClosed() || restarted || silent || lost || incoming.dialled == existing.dialled;
    }

    /** Retires a link. A lane has at most one retiring link, so any previous one is closed. */
    void retire(LaneState lane, LinkSession session) {
        closeRetiring(lane, REPLACED);
        lane.retiring = session;
        wiring.loop().schedule(config.silentAfter().toNanos(), () -> {
            if (lane.retiring == session) {
                closeRetiring(lane, REPLACED);
            }
        });
    }

    /**
     * Puts the retiring link back into service, because its replacement closed first.
     *
     * @return false if the lane has no open retiring link
     */
    boolean restoreRetiring(LaneState lane) {
        LinkSession session = lane.retiring;
        if (session == null || session.isClosed()) {
            return false;
        }
        lane.established = session;
        lane.retiring = null;
        return true;
    }

    void clearRetiring(LaneState lane, @Nullable LinkSession session) {
        if (lane.retiring == session) {
            lane.retiring = null;
        }
    }

    void stop(LaneState lane) {
        closeRetiring(lane, "shutting down");
    }

    private static void closeRetiring(LaneState lane, String reason) {
        LinkSession session = lane.retiring;
        lane.retiring = null;
        if (session != null) {
            session.close(reason);
        }
    }
}
