package io.kvcluster.raft;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A replica that campaigns for leadership. It starts with a pre-vote (section 9.6 of the thesis), which changes no
 * state, so a partitioned replica does not disrupt the group when it returns.
 */
final class Candidate implements Role {
    private final Group group;
    /** True during the pre-vote, false during the real election. */
    private final boolean asks;
    /** The disk write that persists this replica's vote for itself. */
    private final long ownVote;

    private int patience;
    private final Map<String, Evidence> votes = new HashMap<>();
    private int waited;

    private Candidate(Group group, boolean asks) {
        this.group = group;
        this.asks = asks;
        this.ownVote = group.latestWrite();
        this.patience = Follower.patience(group);
    }

    static Role asks(Group group) {
        Candidate candidate = new Candidate(group, true);
        candidate.askAll(new Message.PreVote(group.term().next(), group.log.last()));
        return candidate.countOwnVote();
    }

    static Role stands(Group group) {
        group.enter(group.term().next());
        group.voteFor(group.self);
        Candidate candidate = new Candidate(group, false);
        candidate.askAll(new Message.Vote(group.term(), group.log.last()));
        return candidate;
    }

    private void askAll(Message question) {
        for (String voter : group.members.voters()) {
            if (!voter.equals(group.self)) {
                if (asks) {
                    group.send(voter, question);
                } else {
                    group.sendWhenStateIsDurable(voter, question);
                }
            }
        }
    }

    private Role countOwnVote() {
        return counted(group.self, group.isLossAccepted() ? Evidence.LOSS_ACCEPTED : Evidence.COMPLETE);
    }

    private Role counted(String voter, Evidence evidence) {
        votes.put(
                voter,
                group.keeps(Rule.VOTES_OF_REPLICAS_THAT_LOST_RECORDS_PROVE_NOTHING) ? evidence : Evidence.COMPLETE);
        if (!group.elects(votes)) {
            return this;
        }
        return asks ? stands(group) : new Leading(group);
    }

    @Override
    public Role persisted() {
        return !asks && !votes.containsKey(group.self) && group.disk.isDone(ownVote) ? countOwnVote() : this;
    }

    @Override
    public Role tick() {
        waited++;
        return waited < patience ? this : asks(group);
    }

    /** Retries the pre-vote on the next tick: the other replica may have refused only because it still had a leader. */
    @Override
    public void laggardAsks() {
        if (asks) {
            patience = Math.min(patience, waited + 1);
        }
    }

    /**
     * A rejection after a successful pre-vote means a split vote. There is no leader, so retry without waiting for a
     * full election timeout.
     */
    private void standAgainSoon() {
        patience = Math.min(patience, waited + 1 + Follower.patience(group) - group.config.election());
    }

    @Override
    public Role received(String from, Message message) {
        return switch (message) {
            case Message.PreVoteAnswer answer -> asks && answer.granted() ? counted(from, answer.evidence()) : this;
            case Message.VoteAnswer answer -> {
                if (!asks && !answer.granted()) {
                    standAgainSoon();
                }
                yield !asks && answer.granted() ? counted(from, answer.evidence()) : this;
            }
            case Message.Vote vote -> {
                Follower.answerVote(group, from, vote, group.votesFor(from, vote.last()));
                yield this;
            }
            case Message.Append _, Message.Confirm _, Message.Copy _ -> {
                Role follower = new Follower(group, from).received(from, message);
                yield asks && !group.keeps(Rule.A_LEADER_ENDS_A_PRE_VOTE) ? this : follower;
            }
            case Message.TakeOver _ -> asks ? stands(group) : this;
            case Message.PreVote _, Message.Appended _, Message.Rejected _, Message.Outdated _ -> this;
        };
    }

    @Override
    public @Nullable String leader() {
        return null;
    }

    @Override
    public boolean isContent() {
        return false;
    }

    @Override
    public void linkLost(String peer) {}
}
