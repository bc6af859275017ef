package io.kvcluster.raft;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Durable facts that let a group elect a leader safely while some of its replicas are incomplete.
 *
 * @param lossEpoch epoch of the ring in use when this replica lost data; 0 while it is complete
 * @param heldUpTo the last position that its log had before the loss; null if that is unknown, and while it is complete
 * @param unknownUpTo it may have voted for any member in this term and earlier ones
 * @param lastVotes by candidate, the latest term in which it voted for that member under the ring of its latest vote
 */
public record VoterHistory(
        long lossEpoch, @Nullable LogPosition heldUpTo, Term unknownUpTo, Map<String, Term> lastVotes) {
    public static final VoterHistory EMPTY = new VoterHistory(0, null, Term.NONE, Map.of());

    public VoterHistory {
        lastVotes = Collections.unmodifiableMap(new TreeMap<>(lastVotes));
    }

    VoterHistory votedFor(String candidate, Term term) {
        Map<String, Term> votes = new TreeMap<>(lastVotes);
        votes.values().removeIf(earlier -> earlier.epoch() < term.epoch());
        votes.put(candidate, term);
        return new VoterHistory(lossEpoch, heldUpTo, unknownUpTo, votes);
    }

    /** @param term a term of the current ring */
    boolean mayHaveVotedSince(Term term, String candidate) {
        return !term.isAfter(unknownUpTo) || !term.isAfter(lastVotes.getOrDefault(candidate, Term.NONE));
    }

    VoterHistory restored() {
        return new VoterHistory(0, null, unknownUpTo, lastVotes);
    }
}
