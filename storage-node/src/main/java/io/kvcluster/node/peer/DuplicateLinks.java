package io.kvcluster.node.peer;

import io.kvcluster.node.peer.Peer.LaneState;
import io.kvcluster.proto.peer.Hello;
import org.jspecify.annotations.Nullable;

/**
 * Resolves duplicate links on one lane, which occur when two nodes dial each other simultaneously. Both sides apply the
 * same rule: the link dialled by the smaller store ID is kept. The other link may already be in use, so it retires: it
 * carries responses to in-flight requests but no new requests, and is closed after a delay. Peer loop only.
 */
final class DuplicateLinks {
    static final String REPLACED = "duplicate link: replaced by another link";

    private final PeerConfig config;
    private final PeerWiring wiring;

    DuplicateLinks(PeerConfig config, PeerWiring wiring) {
        this.config = config;
        this.wiring = wiring;
    }

    /** Determines the link that is closed or retired. */
    enum Verdict {
        THE_NEW_IS_ONE_TOO_MANY,
        THE_OLD_IS_GONE,
        THE_OLD_RETIRES
    }

    Verdict settle(Session incumbent, Session challenger, Peer peer, Hello hello) {
        if (isGone(incumbent, challenger, peer, hello)) {
            return Verdict.THE_OLD_IS_GONE;
        }
        boolean weAreSmaller = wiring.self().storeId().compareTo(peer.storeId) < 0;
        return challenger.dialled == weAreSmaller ? Verdict.THE_OLD_RETIRES : Verdict.THE_NEW_IS_ONE_TOO_MANY;
    }

    /**
     * Returns true if the remote end of the existing link is certainly or probably gone. A second link from the same
     * dialler replaces its first. A node dials only when it has no link, so a link that was established before that
     * dial could have started is dead at the remote end. After a power failure this may be the only evidence for a bulk
     * link, which carries no heartbeats.
     */
    private boolean isGone(Session incumbent, Session challenger, Peer peer, Hello hello) {
        boolean restarted = hello.getIncarnation() > peer.progress.most().incarnation();
        long silentNanos = wiring.clock().nanos() - peer.heardNanos;
        boolean silent = silentNanos > 2 * config.heartbeat().toNanos();
        long heldNanos = wiring.clock().nanos() - incumbent.establishedNanos();
        boolean lost = !challenger.dialled && heldNanos > config.helloTimeout().toNanos();
        return incumbent.isClosed() || restarted || silent || lost || challenger.dialled == incumbent.dialled;
    }

    /** Retires a link. A lane has at most one retiring link, so any previous one is closed. */
    void retire(LaneState lane, Session session) {
        end(lane, REPLACED);
        lane.retiring = session;
        wiring.loop().after(config.silentAfter().toNanos(), () -> {
            if (lane.retiring == session) {
                end(lane, REPLACED);
            }
        });
    }

    /**
     * Puts the retiring link back into service, because its replacement closed first.
     *
     * @return false if the lane has no open retiring link
     */
    boolean comesBack(LaneState lane) {
        Session session = lane.retiring;
        if (session == null || session.isClosed()) {
            return false;
        }
        lane.established = session;
        lane.retiring = null;
        return true;
    }

    void over(LaneState lane, @Nullable Session session) {
        if (lane.retiring == session) {
            lane.retiring = null;
        }
    }

    void stop(LaneState lane) {
        end(lane, "shutting down");
    }

    private static void end(LaneState lane, String why) {
        Session session = lane.retiring;
        lane.retiring = null;
        if (session != null) {
            session.close(why);
        }
    }
}
