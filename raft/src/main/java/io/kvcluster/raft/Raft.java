package io.kvcluster.raft;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One replica of one Raft group. Not thread-safe: the host calls it from the thread that owns the partition. */
public final class Raft {
    private final RaftState state;
    private Role role;
    private @Nullable String reportedLeader;
    private Term reportedTerm;
    private @Nullable FollowedLeader followed;

    /**
     * @param self this replica's name in the membership
     * @param members the current membership; if it is newer than the stored term, a new term starts
     */
    public Raft(String self, RaftConfig config, RandomGenerator random, RaftMembers members, PersistentState stored) {

        this.state = new RaftState(self, config, random, members, stored);
        this.role = new Follower(state, null);
        this.reportedTerm = stored.term();
        if (members.epoch() > stored.term().epoch()) {
            state.enterTerm(new Term(members.epoch(), 0));
        }
    }

    /** Processes one event and returns the effects that the host must execute, in order. */
    public List<Effect> step(Event event) {
        switch (event) {
            case Event.Tick(boolean heartbeat) -> {
                state.now++;
                // The other roles use ticks only for their election timeouts.
                if (role instanceof Leader || state.now % state.timeoutFactor == 0) {
                    become(role.tick());
                }
                if (heartbeat && role instanceof Leader leader) {
                    leader.sendIdleHeartbeats();
                }
            }
            case Event.Congestion(int factor) -> state.timeoutFactor = factor;
            case Event.Received(String from, Message message) -> receive(from, message);
            case Event.LinkLost(String peer) -> role.linkLost(peer);
            case Event.Propose(List<Integer> sizes) -> propose(sizes);
            case Event.Read(long token) -> read(token);
            case Event.ConfirmFailed _ -> {
                if (role instanceof Leader leader) {
                    leader.queryAllMembers();
                }
            }
            case Event.TransferLeadership(String peer) -> {
                if (role instanceof Leader leader) {
                    leader.transferTo(peer);
                }
            }
            case Event.Persisted(long number) -> {
                state.disk.complete(number);
                state.releaseMessages();
                become(role.persisted());
            }
            case Event.StateTransferred(LogPosition upTo) -> state.completeStateTransfer(upTo);
            case Event.Restoring(boolean restoring) -> state.restoring = restoring;
            case Event.Campaign _ -> become(role.campaignNow());
            case Event.Compact(long upTo, Event.LeftBehind lacking) ->
                state.compact(
                        switch (lacking) {
                            case NONE -> Math.min(upTo, role.minMatchIndex());
                            case UNRESPONSIVE -> Math.min(upTo, role.minResponsiveMatchIndex());
                            case ANY -> upTo;
                        });
            case Event.DisksFull(Set<String> members) -> {
                state.fullDisks = members;
                if (role instanceof Leader leader) {
                    leader.resendUnanswered();
                }
            }
            case Event.WarmingUp(Set<String> members, boolean gradual) -> {
                state.warmingUp = members;
                role.warmingUpChanged();
                if (gradual && role instanceof Leader leader) {
                    leader.delayRebalancing();
                }
            }
            case Event.MembershipChanged(RaftMembers members) -> changeMembership(members);
        }
        role.finishStep();
        reportLeaderChange();
        return state.takeEffects();
    }

    private void propose(List<Integer> sizes) {
        if (role instanceof Leader leader) {
            leader.propose(sizes);
        } else {
            state.emit(new Effect.Refused(Effect.Refused.Cause.NOT_THE_LEADER));
        }
    }

    private void read(long token) {
        if (role instanceof Leader leader) {
            leader.read(token);
        } else {
            state.emit(new Effect.ReadsFailed(List.of(token)));
        }
    }

    private void become(Role next) {
        if (next != role) {
            role.onExit();
            role = next;
        }
    }

    private void reportLeaderChange() {
        if (!Objects.equals(role.leader(), reportedLeader) || !state.term().equals(reportedTerm)) {
            reportedLeader = role.leader();
            reportedTerm = state.term();
            state.emit(new Effect.LeaderChanged(reportedLeader, reportedTerm));
        }
    }

    /** A membership change starts a new term, and one replica campaigns immediately. */
    private void changeMembership(RaftMembers members) {
        if (members.epoch() < state.members.epoch()) {
            return;
        }
        boolean later = members.epoch() > state.members.epoch();
        String before = role.leader();
        state.adopt(members);
        if (later) {
            state.enterTerm(new Term(members.epoch(), 0));
            become(
                    state.mayCampaign() && isFirstToCampaign(before)
                            ? Candidate.startElection(state)
                            : new Follower(state, null));
        }
    }

    /** The previous leader campaigns, because its log is up to date. Without one, the first warm voter does. */
    private boolean isFirstToCampaign(@Nullable String before) {
        return before != null && state.members.isVoter(before)
                ? before.equals(state.self)
                : state.electionPosition(null) == 0;
    }

    private void receive(String from, Message message) {
        boolean sameRing = message.term().epoch() == state.members.epoch();
        if (!sameRing || !state.members.isMember(from)) {
            return; // the hosts synchronize their rings separately
        }
        switch (message) {
            case Message.PreVote request -> handlePreVote(from, request);
            case Message.PreVoteResponse response -> {
                if (response.term().equals(state.term().next())) {
                    become(role.receive(from, message));
                }
            }
            case Message.Vote _,
                    Message.VoteResponse _,
                    Message.Append _,
                    Message.ConfirmLeader _,
                    Message.Appended _,
                    Message.Rejected _,
                    Message.StateTransfer _,
                    Message.TimeoutNow _,
                    Message.StaleTerm _ -> checkTermAndDispatch(from, message);
        }
    }

    private void handlePreVote(String from, Message.PreVote request) {
        if (!request.term().isAfter(state.term())) {
            state.send(from, new Message.StaleTerm(state.term()));
        } else {
            if (from.equals(role.leader())) {
                role.linkLost(from); // It has stepped down.
            }
            boolean granted = !role.hasLeaderContact() && state.mayVoteFor(request.last());
            if (!granted && !role.hasLeaderContact()) {
                role.onStalePreVote();
            }
            state.send(from, new Message.PreVoteResponse(request.term(), granted, state.evidenceFor(request.last())));
        }
    }

    private void checkTermAndDispatch(String from, Message message) {
        int order = message.term().compareTo(state.term());
        if (order > 0) {
            state.enterTerm(message.term());
            become(new Follower(state, null));
        } else if (order < 0) {
            switch (message) {
                case Message.Vote _, Message.Append _, Message.ConfirmLeader _, Message.StateTransfer _ ->
                    state.send(from, new Message.StaleTerm(state.term()));
                case Message.PreVote _,
                        Message.PreVoteResponse _,
                        Message.VoteResponse _,
                        Message.Appended _,
                        Message.Rejected _,
                        Message.TimeoutNow _,
                        Message.StaleTerm _ -> {} // obsolete
            }
            return;
        }
        become(role.receive(from, message));
    }

    // --- state for the host

    public Term term() {
        return state.term();
    }

    /** Returns null if no leader is known. */
    public @Nullable String leader() {
        return role.leader();
    }

    /**
     * The leader that this replica follows in a durable term.
     *
     * @param generation the data generation of this replica, which is complete
     */
    public record FollowedLeader(String leader, Term term, long generation) {}

    /**
     * Returns null unless this replica is a complete follower in a durable term. While the result is unchanged, the
     * host may confirm that leader's {@link Message.ConfirmLeader} requests without calling {@link #step}.
     */
    @SuppressWarnings("ReferenceEquality") // runs after every step; a false mismatch only allocates a new record
    public @Nullable FollowedLeader followed() {
        String leader = role.leader();
        if (leader == null || !(role instanceof Follower) || !state.isStateDurable() || !isComplete()) {
            followed = null;
        } else if (followed == null
                || followed.term() != state.term()
                || followed.leader() != leader
                || followed.generation() != state.replicaState().generation()) {
            followed = new FollowedLeader(
                    leader, state.term(), state.replicaState().generation());
        }
        return followed;
    }

    /**
     * The members that the host may query itself to confirm a read without a step. If each of them still follows this
     * replica ({@link #isFollowedBy}) after the read arrived, the commit index at its arrival is a valid read index.
     * Returns null if the host must use {@link Event.Read}.
     */
    public @Nullable Set<String> confirmers() {
        return role.confirmers();
    }

    /**
     * Whether a peer's confirmation proves that this replica was the leader of the term when the peer responded.
     *
     * @param generation the peer's data generation
     */
    public boolean isFollowedBy(String peer, Term term, long generation) {
        return term.equals(state.term()) && role.isFollowedBy(peer, generation);
    }

    /** False from a data loss until a leader has restored this replica. */
    public boolean isComplete() {
        return state.replicaState().complete();
    }

    /** See {@link Event.Restoring}. */
    public boolean isRestoring() {
        return state.restoring;
    }

    /** Whether this replica leads and has committed an entry of its term, so that it can serve reads. */
    public boolean servesReads() {
        return role instanceof Leader leader && leader.mayRead();
    }

    /** Why a proposal would be refused now; null if it would be appended. */
    public Effect.Refused.@Nullable Cause refusal() {
        return role instanceof Leader leader ? leader.refusal() : Effect.Refused.Cause.NOT_THE_LEADER;
    }

    /** Whether this replica is asking for pre-votes or votes. */
    public boolean isCandidate() {
        return role instanceof Candidate;
    }

    /** Whether this replica leads, and the member has acknowledged its whole log. */
    public boolean isUpToDate(String member) {
        return role instanceof Leader leader && leader.isUpToDate(member);
    }

    /** The number of entries by which the slowest member lags; 0 unless this replica is the leader. */
    public long lag() {
        return role.lag();
    }

    /** The last log index that is durable on this replica. */
    public long durableIndex() {
        return state.disk.durable();
    }

    public long commitIndex() {
        return state.commitIndex();
    }

    /** The position that a state transfer must reach, or null if none is wanted. */
    public @Nullable LogPosition transferTarget() {
        return state.transferTarget;
    }

    /** The position before the first retained entry. */
    public LogPosition start() {
        return state.log.start();
    }

    public LogPosition last() {
        return state.log.last();
    }

    @Override
    public String toString() {
        return state.toString();
    }
}
