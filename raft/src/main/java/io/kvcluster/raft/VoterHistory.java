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
 * @param lastVotes by candidate, the latest term in which it voted for that member. It covers the ring of the latest
 *     vote, and all rings from {@code neededSince}.
 * @param neededSince from this ring epoch on, every election needed this replica's vote; 0 if that is not known
 */
public record VoterHistory(
        long lossEpoch,
        @Nullable LogPosition heldUpTo,
        Term unknownUpTo,
        Map<String, Term> lastVotes,
        long neededSince) {
    public static final VoterHistory EMPTY = new VoterHistory(0, null, Term.NONE, Map.of(), 0);

    public VoterHistory {
        lastVotes = Collections.unmodifiableMap(new TreeMap<>(lastVotes));
    }

    VoterHistory votedFor(String candidate, Term term) {
        Map<String, Term> votes = new TreeMap<>(lastVotes);
        votes.values().removeIf(earlier -> earlier.epoch() < (neededSince == 0 ? term.epoch() : neededSince));
        votes.put(candidate, term);
        return new VoterHistory(lossEpoch, heldUpTo, unknownUpTo, votes, neededSince);
    }

    /**
     * The history after the replica adopted this membership, possibly without seeing the ones before it.
     *
     * <p>A group drops a voter set only after a commit together with the next set. If every set now needs this
     * replica's vote, the group therefore cannot have passed through a membership without that need unnoticed. While
     * only some sets need it, the group can have: a move rolls back without a commit.
     *
     * @param compactedEpoch the epoch at the start of the log; earlier votes no longer matter
     */
    VoterHistory under(RaftMembers members, String self, long compactedEpoch) {
        long needing = members.sets().stream().filter(set -> set.needs(self)).count();
        boolean continues = neededSince != 0 && needing == members.sets().size();
        long since = continues ? Math.max(neededSince, compactedEpoch) : needing > 0 ? members.epoch() : 0;
        return new VoterHistory(lossEpoch, heldUpTo, unknownUpTo, lastVotes, since);
    }

    /** Whether every leader since this term is this replica, or received a vote that this history covers. */
    boolean knowsLeadersSince(Term term) {
        return neededSince != 0 && neededSince <= term.epoch();
    }

    /** @param term a term that {@link #lastVotes} covers */
    boolean mayHaveVotedSince(Term term, String candidate) {
        return !term.isAfter(unknownUpTo) || !term.isAfter(lastVotes.getOrDefault(candidate, Term.NONE));
    }

    VoterHistory restored() {
        return new VoterHistory(0, null, unknownUpTo, lastVotes, neededSince);
    }
}
