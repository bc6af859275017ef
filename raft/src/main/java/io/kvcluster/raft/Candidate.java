package io.kvcluster.raft;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A replica that campaigns for leadership. It starts with a pre-vote (section 9.6 of the thesis), which changes no
 * state, so a partitioned replica does not disrupt the group when it returns.
 */
final class Candidate implements Role {
    private final RaftState state;
    /** True during the pre-vote, false during the real election. */
    private final boolean preVote;
    /** The disk write that persists this replica's vote for itself. */
    private final long ownVote;

    private int electionTimeout;
    private final Map<String, Evidence> votes = new HashMap<>();
    private int elapsedTicks;

    private Candidate(RaftState state, boolean preVote) {
        this.state = state;
        this.preVote = preVote;
        this.ownVote = state.latestWrite();
        this.electionTimeout = Follower.randomizedElectionTimeout(state);
    }

    static Role startPreVote(RaftState state) {
        Candidate candidate = new Candidate(state, true);
        candidate.broadcast(new Message.PreVote(state.term().next(), state.log.last()));
        return candidate.countOwnVote();
    }

    static Role startElection(RaftState state) {
        state.enterTerm(state.term().next());
        state.voteFor(state.self);
        Candidate candidate = new Candidate(state, false);
        candidate.broadcast(new Message.Vote(state.term(), state.log.last()));
        return candidate;
    }

    private void broadcast(Message request) {
        for (String voter : state.members.voters()) {
            if (!voter.equals(state.self)) {
                if (preVote) {
                    state.send(voter, request);
                } else {
                    state.sendWhenStateIsDurable(voter, request);
                }
            }
        }
    }

    private Role countOwnVote() {
        return countVote(state.self, state.ownEvidence());
    }

    private Role countVote(String voter, Evidence evidence) {
        votes.put(voter, evidence);
        if (!state.isElectedBy(votes)) {
            return this;
        }
        return preVote ? startElection(state) : new Leader(state);
    }

    @Override
    public Role persisted() {
        return !preVote && !votes.containsKey(state.self) && state.disk.isDone(ownVote) ? countOwnVote() : this;
    }

    @Override
    public Role tick() {
        elapsedTicks++;
        return elapsedTicks < electionTimeout ? this : startPreVote(state);
    }

    /** Retries the pre-vote on the next tick: the other replica may have refused only because it still had a leader. */
    @Override
    public void onStalePreVote() {
        if (preVote) {
            electionTimeout = Math.min(electionTimeout, elapsedTicks + 1);
        }
    }

    /**
     * A rejection after a successful pre-vote means a split vote. There is no leader, so retry without waiting for a
     * full election timeout.
     */
    private void retrySoon() {
        electionTimeout = Math.min(
                electionTimeout,
                elapsedTicks + 1 + Follower.randomizedElectionTimeout(state) - state.config.electionTimeoutTicks());
    }

    @Override
    public Role receive(String from, Message message) {
        return switch (message) {
            case Message.PreVoteResponse response ->
                preVote && response.granted() ? countVote(from, response.evidence()) : this;
            case Message.VoteResponse response -> {
                if (!preVote && !response.granted()) {
                    retrySoon();
                }
                yield !preVote && response.granted() ? countVote(from, response.evidence()) : this;
            }
            case Message.Vote vote -> {
                Follower.sendVoteResponse(state, from, vote, state.tryGrantVote(from, vote.last()));
                yield this;
            }
            case Message.Append _, Message.ConfirmLeader _, Message.StateTransfer _ ->
                new Follower(state, from).receive(from, message);
            case Message.TimeoutNow _ -> preVote ? startElection(state) : this;
            case Message.PreVote _, Message.Appended _, Message.Rejected _, Message.StaleTerm _ -> this;
        };
    }

    @Override
    public @Nullable String leader() {
        return null;
    }

    @Override
    public boolean hasLeaderContact() {
        return false;
    }

    @Override
    public void linkLost(String peer) {}
}
