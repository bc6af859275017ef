package io.kvcluster.raft;

import org.jspecify.annotations.Nullable;

/**
 * Durable facts that let a group elect a leader safely while some of its replicas are incomplete.
 *
 * @param lossEpoch epoch of the ring in use when this replica lost data; 0 while it is complete
 * @param heldUpTo the last position that its log had before the loss; null if that is unknown, and while it is complete
 * @param lastVoteForOther the latest term in which it may have voted for another member
 */
public record VoterHistory(long lossEpoch, @Nullable Place heldUpTo, Term lastVoteForOther) {
    public static final VoterHistory EMPTY = new VoterHistory(0, null, Term.NONE);

    VoterHistory votedForOther(Term term) {
        return new VoterHistory(lossEpoch, heldUpTo, term);
    }

    VoterHistory restored() {
        return new VoterHistory(0, null, lastVoteForOther);
    }
}
