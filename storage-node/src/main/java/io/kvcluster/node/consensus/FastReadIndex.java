package io.kvcluster.node.consensus;

import io.kvcluster.raft.Raft;
import io.kvcluster.raft.Term;
import java.util.Set;

/**
 * The fast path of ReadIndex: one read that waits for a minimal quorum to confirm leadership. The checks are batched
 * across groups and bypass the Raft core, which is used only if a member does not confirm. Confined to its loop.
 */
final class FastReadIndex implements LeadershipChecks.Listener {
    /** Receives the result. */
    interface Reader {
        /** Leadership is confirmed, so the read may proceed at this index. */
        void mayRead(long token, long index);

        /** A member did not confirm, so the Raft core must check leadership. */
        void fallBackToCore(long token, String silent);
    }

    private final Reader reader;
    private final Raft core;
    private final long token;
    private final Term term;
    /** The commit index when the read arrived. */
    private final long index;

    private int missing;

    FastReadIndex(Reader reader, Raft core, long token, int confirmers) {
        this.reader = reader;
        this.core = core;
        this.token = token;
        this.term = core.term();
        this.index = core.commitIndex();
        this.missing = confirmers;
    }

    void start(LeadershipChecks confirmations, int partition, Set<String> confirmers) {
        for (String peer : confirmers) {
            confirmations.request(peer, partition, term, this);
        }
    }

    @Override
    public void confirmed(String peer, long generation) {
        if (!core.isFollowedBy(peer, term, generation)) {
            notConfirmed(peer);
        } else if (--missing == 0) {
            reader.mayRead(token, index);
        }
    }

    @Override
    public void notConfirmed(String peer) {
        if (missing > 0) {
            missing = 0;
            reader.fallBackToCore(token, peer);
        }
    }
}
