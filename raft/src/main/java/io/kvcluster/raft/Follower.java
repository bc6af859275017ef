package io.kvcluster.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Appends the leader's entries, and campaigns when the election timeout expires. A learner never campaigns. */
final class Follower implements Role {
    private final RaftState state;
    private final @Nullable String leader;
    private int position;
    private int electionTimeout;
    private int elapsedTicks;
    /** This replica voted for another candidate, which gets a full timeout to win. */
    private boolean voted;

    private @Nullable LogPosition requestedTransfer;
    private boolean maySkip;
    private long minMatchIndex;

    /** @param leader null if no leader is known */
    Follower(RaftState state, @Nullable String leader) {
        this.state = state;
        this.leader = leader;
        this.position = Math.max(0, state.electionPosition(leader));
        this.electionTimeout = randomizedElectionTimeout(state, position);
    }

    /** The election timeout in ticks, staggered by ring position and randomized to avoid split votes. */
    static int randomizedElectionTimeout(RaftState state) {
        return randomizedElectionTimeout(state, Math.max(0, state.members.positionOf(state.self)));
    }

    private static int randomizedElectionTimeout(RaftState state, int position) {
        RaftConfig config = state.config;
        return config.electionTimeoutTicks()
                + config.electionStaggerTicks() * position
                + state.random.nextInt(config.electionJitterTicks() + 1);
    }

    @Override
    public @Nullable String leader() {
        return leader;
    }

    @Override
    public boolean hasLeaderContact() {
        return leader != null && elapsedTicks < state.config.electionTimeoutTicks();
    }

    @Override
    public Role tick() {
        elapsedTicks++;
        if (elapsedTicks < electionTimeout) {
            return this;
        }
        if (state.mayCampaign()) {
            return Candidate.startPreVote(state);
        }
        return leader == null ? this : new Follower(state, null); // so that the host reports the group as leaderless
    }

    @Override
    public void warmingUpChanged() {
        int before = position;
        int left = electionTimeout - elapsedTicks;
        position = Math.max(0, state.electionPosition(leader));
        electionTimeout += state.config.electionStaggerTicks() * (position - before);
        if (left <= 1) {
            elapsedTicks = Math.max(elapsedTicks, electionTimeout - 1); // an election that is due is not postponed
        }
    }

    @Override
    public Role campaignNow() {
        return leader == null && !voted && state.mayCampaign() ? Candidate.startPreVote(state) : this;
    }

    @Override
    public void onStalePreVote() {
        if (!voted) {
            elapsedTicks = Math.max(elapsedTicks, electionTimeout - 1);
        }
    }

    /**
     * A leader whose connection broke has probably failed. The next warm voter in ring order campaigns immediately, and
     * the others follow at staggered intervals.
     */
    @Override
    public void linkLost(String peer) {
        if (peer.equals(leader)) {
            int before = position > state.members.positionOf(peer) ? position - 1 : position;
            int left = 1 + state.config.electionStaggerTicks() * Math.max(0, before);
            elapsedTicks =
                    Math.max(elapsedTicks, Math.max(state.config.electionTimeoutTicks(), electionTimeout - left));
        }
    }

    @Override
    public Role receive(String from, Message message) {
        return switch (message) {
            case Message.Append append -> follow(from).handleAppend(from, append);
            case Message.ConfirmLeader confirm -> follow(from).handleConfirm(from, confirm);
            case Message.StateTransfer copy -> follow(from).handleStateTransfer(from, copy);
            case Message.Vote vote -> handleVote(from, vote);
            case Message.TimeoutNow _ -> state.mayCampaign() ? Candidate.startElection(state) : this;
            case Message.PreVote _,
                    Message.PreVoteResponse _,
                    Message.VoteResponse _,
                    Message.Appended _,
                    Message.Rejected _,
                    Message.StaleTerm _ -> this;
        };
    }

    @Override
    public long minMatchIndex() {
        return minMatchIndex;
    }

    private Role handleVote(String from, Message.Vote vote) {
        boolean granted = leader == null && state.tryGrantVote(from, vote.last());
        sendVoteResponse(state, from, vote, granted);
        if (granted) {
            elapsedTicks = 0;
            voted = true;
        }
        return this;
    }

    static void sendVoteResponse(RaftState state, String candidate, Message.Vote vote, boolean granted) {
        state.sendWhenStateIsDurable(
                candidate, new Message.VoteResponse(state.term(), granted, state.evidenceFor(vote.last())));
    }

    private Follower follow(String from) {
        if (leader == null) {
            return new Follower(state, from);
        }
        if (!leader.equals(from)) {
            throw new IllegalStateException("two leaders, " + leader + " and " + from + ", of " + state);
        }
        elapsedTicks = 0;
        return this;
    }

    // --- log replication

    private Follower handleAppend(String from, Message.Append message) {
        minMatchIndex = message.minMatchIndex();
        if (message.restoredGeneration() > 0
                && message.restoredGeneration() == state.replicaState().generation()
                && !state.replicaState().complete()) {
            state.markRestored();
        }
        // Entries up to the log start are committed and applied, so they match the leader's.
        int known = Math.clamp(
                state.log.start().index() - message.previous().index(),
                0,
                message.entries().size());
        LogPosition previous = known == 0 ? message.previous() : state.log.start();
        boolean before = message.previous().index() + known < state.log.start().index();
        if (!before && !state.log.has(previous)) {
            reject(from, message);
            return this;
        }
        List<Entry> entries = message.entries().subList(known, message.entries().size());
        appendNewEntries(message.last() - entries.size(), entries);
        // Entries beyond this append may still differ from the leader's.
        state.advanceCommit(Math.min(message.commit(), message.last()));
        sendAppendResponse(from, message);
        return this;
    }

    private Follower handleConfirm(String from, Message.ConfirmLeader request) {
        minMatchIndex = request.minMatchIndex();
        state.sendWhenStateIsDurable(from, appended(0, request.round()));
        return this;
    }

    /** Truncates only at a conflict, because a delayed message may be shorter than the log. */
    private void appendNewEntries(long after, List<Entry> entries) {
        int same = 0;
        while (same < entries.size() && entries.get(same).term().equals(state.log.termAt(after + same + 1))) {
            same++;
        }
        if (same < entries.size()) {
            if (after + same < state.log.lastIndex()) {
                state.truncate(after + same + 1);
            }
            entries.subList(same, entries.size()).forEach(state::append);
        }
    }

    private void sendAppendResponse(String from, Message.Append message) {
        boolean durable = state.disk.durable() >= message.last();
        if (message.entries().isEmpty() || durable) {
            long match = durable ? message.last() : state.disk.durable();
            state.sendWhenStateIsDurable(from, appended(match, message.round()));
        } else {
            state.sendWhenLogIsDurable(from, appended(message.last(), message.round()));
        }
    }

    private Message appended(long match, long round) {
        return new Message.Appended(state.term(), match, round, state.reportedState());
    }

    private void reject(String from, Message.Append message) {
        long at = message.previous().index();
        LogPosition there = at > state.log.lastIndex() ? LogPosition.START : state.log.firstOfTermAt(at);
        state.sendWhenStateIsDurable(
                from,
                new Message.Rejected(
                        state.term(), at, there, state.log.lastIndex(), message.round(), state.reportedState()));
    }

    // --- state transfer

    private Follower handleStateTransfer(String from, Message.StateTransfer copy) {
        boolean here = copy.upTo().index() <= state.commitIndex() || state.log.has(copy.upTo());
        if (!here && (!copy.upTo().equals(requestedTransfer) || (copy.maySkip() && !maySkip))) {
            maySkip = copy.maySkip();
            requestedTransfer = copy.upTo();
            state.transferTarget = copy.upTo();
            state.emit(new Effect.StartStateTransfer(from, copy.upTo(), maySkip));
        }
        state.sendWhenStateIsDurable(
                from, appended(here ? Math.min(copy.upTo().index(), state.disk.durable()) : 0, copy.round()));
        return this;
    }
}
