package io.kvcluster.node.consensus;

import io.kvcluster.raft.Raft;
import io.kvcluster.raft.Term;
import java.util.Set;

/**
 * The fast path of ReadIndex: one read that waits for a minimal quorum to confirm leadership. The checks are batched
 * across groups and bypass the Raft core, which is used only if a member does not confirm. Confined to its loop.
 */
final class ReadQuestion implements Confirmations.Asker {
    /** Receives the result. */
    interface Reader {
        /** Leadership is confirmed, so the read may proceed at this index. */
        void mayRead(ReadPoint read, long index);

        /** A member did not confirm, so the Raft core must check leadership. */
        void doubts(ReadPoint read, String silent);
    }

    private final Reader group;
    private final Raft core;
    private final ReadPoint read;
    private final Term term;
    /** The commit index when the read arrived. */
    private final long index;

    private int missing;

    ReadQuestion(Reader group, Raft core, ReadPoint read, int confirmers) {
        this.group = group;
        this.core = core;
        this.read = read;
        this.term = core.term();
        this.index = core.commit();
        this.missing = confirmers;
    }

    void ask(Confirmations confirmations, int partition, Set<String> confirmers) {
        for (String peer : confirmers) {
            confirmations.ask(peer, partition, term, this);
        }
    }

    @Override
    public void confirmed(String peer, long life) {
        if (!core.isFollowedBy(peer, term, life)) {
            unanswered(peer);
        } else if (--missing == 0) {
            group.mayRead(read, index);
        }
    }

    @Override
    public void unanswered(String peer) {
        if (missing > 0) {
            missing = 0;
            group.doubts(read, peer);
        }
    }
}
