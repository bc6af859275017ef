package io.kvcluster.raft;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Appends proposals, replicates them to all members, and commits them once a quorum holds them. */
final class Leader implements Role {
    /** A leader steps down when a disk write takes this many election timeouts. */
    private static final int DISK_TIMEOUTS = 4;

    /** A member that warms up gets one append at a time, of at most this size, unless commits need it. */
    private static final int PACED_APPEND_BYTES = 32 << 10;

    private final RaftState state;
    private final Map<String, Progress> followers = new LinkedHashMap<>();
    /** Index of the no-op entry that starts this term. */
    private final long noOpIndex;

    private final long electedAt;

    private final ReadRounds reads = new ReadRounds();
    /**
     * The members that confirm leadership for reads: the smallest sufficient set, or all members if that set is slow.
     */
    private Set<String> confirmers;

    private long uncommittedBytes;
    private @Nullable String transferee;
    private long transferStartedAt;
    private boolean timeoutNowSent;
    /**
     * After a failed leadership transfer, the next attempt waits until this tick, because a transfer blocks proposals.
     */
    private long nextTransferAt;

    /** Transfers that only improve on this leader wait until this tick. */
    private long rebalanceAt;

    /** The current step sends heartbeats early. */
    private boolean idleHeartbeats;

    Leader(RaftState state) {
        this.state = state;
        this.noOpIndex = state.log.lastIndex() + 1;
        this.electedAt = state.now;
        for (long index = state.commitIndex() + 1; index < noOpIndex; index++) {
            uncommittedBytes += state.log.entry(index).bytes();
        }
        for (String member : state.members.all()) {
            if (!member.equals(state.self)) {
                followers.put(member, new Progress(noOpIndex, state.now));
            }
        }
        this.confirmers = smallestConfirmQuorum();
        if (!state.replicaState().complete()) {
            state.markRestored(); // its log is the group's history from now on
        }
        state.append(new Entry(state.term(), 0));
    }

    @Override
    public String leader() {
        return state.self;
    }

    @Override
    public boolean hasLeaderContact() {
        return true;
    }

    // --- client requests

    void propose(List<Integer> sizes) {
        Effect.Refused.Cause why = refusal();
        if (why != null) {
            state.emit(new Effect.Refused(why));
        } else {
            for (int bytes : sizes) {
                state.append(new Entry(state.term(), bytes));
                uncommittedBytes += bytes;
            }
        }
    }

    Effect.Refused.@Nullable Cause refusal() {
        if (transferee != null) {
            return Effect.Refused.Cause.NOT_THE_LEADER;
        }
        return isFull() ? Effect.Refused.Cause.OVERLOADED : null;
    }

    private boolean isFull() {
        return uncommittedBytes >= state.config.maxUncommittedBytes()
                || state.log.lastIndex() - state.commitIndex() >= state.config.maxUncommittedEntries();
    }

    void read(long token) {
        reads.add(token);
    }

    @Override
    public @Nullable Set<String> confirmers() {
        boolean few = !confirmers.isEmpty() && confirmers.size() < followers.size();
        return few && mayRead() ? confirmers : null;
    }

    @Override
    public boolean isFollowedBy(String peer, long generation) {
        return progress(peer).generation() == generation;
    }

    void queryAllMembers() {
        confirmers = followers.keySet();
    }

    /** Until its own entry is committed, a leader may not know all that its predecessors committed. */
    boolean mayRead() {
        return state.commitIndex() >= noOpIndex;
    }

    /** Starts a leadership transfer. Proposals are refused until it succeeds or an election timeout passes. */
    void transferTo(String peer) {
        // Without enough voters the election could not finish, and this leader would be gone too.
        boolean electable = state.members.canElect(
                member -> member.equals(state.self) || progress(member).respondedWithin(electionTimeout(), state.now));
        if (electable && followers.containsKey(peer) && state.members.isVoter(peer)) {
            transferee = peer;
            transferStartedAt = state.now;
            timeoutNowSent = false;
        }
    }

    // --- timers and connections

    @Override
    public Role tick() {
        int timeout = electionTimeout();
        boolean hasQuorum = state.isConfirmQuorum(
                member -> member.equals(state.self) || progress(member).respondedWithin(timeout, state.now));
        if (!hasQuorum) {
            // If only the responses are lost, the pre-vote saves the followers from waiting for their own timeouts.
            return state.mayCampaign() ? Candidate.startPreVote(state) : new Follower(state, null);
        }
        if (state.disk.isStalled(state.now, DISK_TIMEOUTS * timeout) && isReplaceable()) {
            return new Follower(state, null);
        }
        for (Progress progress : followers.values()) {
            // Congestion is a reason to wait longer only for appends that can still arrive.
            progress.retry(progress.hasDroppedAppends() ? state.config.electionTimeoutTicks() : timeout, state.now);
        }
        if (state.now % state.config.heartbeatTicks() == 0) {
            checkCongestedFollowers();
        }
        if (reads.isLate(state.now)) {
            confirmers = followers.keySet();
        } else if (!areConfirmersResponding()) {
            confirmers = smallestConfirmQuorum();
        }
        if (transferee != null && state.now - transferStartedAt > state.config.electionTimeoutTicks()) {
            transferee = null;
            nextTransferAt = state.now + state.config.preferredLeaderDelayTicks();
        }
        if (transferee == null) {
            maybeTransferLeadership();
        }
        return this;
    }

    /** See {@link Event.Tick#heartbeat}. */
    void sendIdleHeartbeats() {
        idleHeartbeats = true;
    }

    boolean isUpToDate(String member) {
        return progress(member).matchIndex() == state.log.lastIndex();
    }

    /** See {@link Event.WarmingUp#gradual}. */
    void delayRebalancing() {
        rebalanceAt = state.now + state.random.nextInt(state.config.preferredLeaderDelayTicks() / 2 + 1);
    }

    /** Unlike a heartbeat, a leadership check names no log position, so the transport can send it ahead of entries. */
    private void checkCongestedFollowers() {
        followers.forEach((member, progress) -> {
            if (progress.isCongested(state.now)) {
                sendLeadershipCheck(member, progress);
            }
        });
    }

    /** Stepping down helps only if the other members can elect a leader and commit without this one. */
    private boolean isReplaceable() {
        Predicate<String> other =
                member -> !member.equals(state.self) && progress(member).respondedWithin(electionTimeout(), state.now);
        return state.members.canElect(other) && state.members.canCommit(other);
    }

    /** A follower that declined entries for lack of space may accept them now. */
    void resendUnanswered() {
        followers.values().forEach(Progress::linkLost);
    }

    /**
     * Transfers leadership in four cases: this replica is leaving the group, or is restoring; its disk is full and the others can accept
     * writes; it warms up and the warm members can commit; or the partition's first replica has been back for a while.
     * The last case balances leaders across nodes and lets clients find them directly. The delay is shorter if the first
     * replica only missed the first election under a ring.
     */
    private void maybeTransferLeadership() {
        if (state.now < nextTransferAt) {
            return;
        }
        List<String> next = state.members.sets().getLast().voters();
        boolean leaving = !next.contains(state.self) || state.restoring;
        boolean full = state.fullDisks.contains(state.self);
        boolean yields = full && state.members.canCommit(member -> !state.fullDisks.contains(member));
        List<String> successors = leaving || yields ? state.warmFirst(next) : betterLeaders(next);
        for (String voter : successors) {
            if ((leaving || (full && !yields) || !state.fullDisks.contains(voter))
                    && !voter.equals(state.self)
                    && progress(voter).isComplete()
                    && !progress(voter).isRestoring()
                    && progress(voter).respondedWithin(1, state.now)
                    && progress(voter).matchIndex() >= state.commitIndex()) {
                transferTo(voter);
                return;
            }
        }
    }

    /** The voters that should lead instead of this replica, although it could continue. */
    private List<String> betterLeaders(List<String> voters) {
        if (state.now < rebalanceAt) {
            return List.of();
        }
        if (state.isSpared(state.self)) {
            return voters.stream()
                    .filter(voter -> !state.warmingUp.contains(voter))
                    .toList();
        }
        String first = voters.getFirst();
        boolean colder = state.warmingUp.contains(first) && !state.warmingUp.contains(state.self);
        return colder || state.now - electedAt < preferredLeaderDelay() ? List.of() : List.of(first);
    }

    private int preferredLeaderDelay() {
        return state.term().election() == 1
                ? electionTimeout()
                : state.timeoutFactor * state.config.preferredLeaderDelayTicks();
    }

    private int electionTimeout() {
        return state.timeoutFactor * state.config.electionTimeoutTicks();
    }

    /** The confirmers are kept while they respond, because choosing them costs more than the rest of a tick. */
    private boolean areConfirmersResponding() {
        int timeout = 2 * state.config.heartbeatTicks();
        return confirmers.size() < followers.size()
                && confirmers.stream().allMatch(member -> progress(member).respondedWithin(timeout, state.now));
    }

    /** Prefers the members that responded last, then ring order, which differs by partition and so spreads the load. */
    private Set<String> smallestConfirmQuorum() {
        List<String> candidates = new ArrayList<>(state.members.all());
        candidates.remove(state.self);
        candidates.sort(Comparator.comparingLong(member -> -progress(member).lastResponseAt()));
        Set<String> chosen = new HashSet<>();
        for (String member : candidates) {
            if (state.isConfirmQuorum(each -> each.equals(state.self) || chosen.contains(each))) {
                break;
            }
            chosen.add(member);
        }
        return chosen;
    }

    /** Entries are retained for members that responded within the election timeout. */
    @Override
    public long minResponsiveMatchIndex() {
        return followers.values().stream()
                .filter(progress -> progress.respondedWithin(electionTimeout(), state.now))
                .mapToLong(Progress::matchIndex)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public long minMatchIndex() {
        long everywhere = state.disk.durable();
        for (Progress progress : followers.values()) {
            everywhere = Math.min(everywhere, progress.matchIndex());
        }
        return everywhere;
    }

    @Override
    public long lag() {
        long last = state.log.lastIndex();
        return last
                - followers.values().stream()
                        .mapToLong(Progress::matchIndex)
                        .min()
                        .orElse(last);
    }

    @Override
    public void linkLost(String peer) {
        Progress progress = followers.get(peer);
        if (progress != null) {
            progress.linkLost();
            confirmers = followers.keySet();
        }
    }

    // --- responses

    @Override
    public Role receive(String from, Message message) {
        switch (message) {
            case Message.Appended appended -> {
                if (recordResponse(from, appended.replica(), appended.round())) {
                    progress(from).appended(appended.match(), appended.replica().restoring());
                }
            }
            case Message.Rejected rejected -> {
                if (recordResponse(from, rejected.replica(), rejected.round())) {
                    backtrack(progress(from), rejected);
                }
            }
            case Message.Vote vote -> Follower.sendVoteResponse(state, from, vote, false);
            case Message.Append _, Message.ConfirmLeader _, Message.StateTransfer _ ->
                throw new IllegalStateException("two leaders, " + from + " and " + state);
            case Message.PreVote _,
                    Message.PreVoteResponse _,
                    Message.VoteResponse _,
                    Message.TimeoutNow _,
                    Message.StaleTerm _ -> {}
        }
        return this;
    }

    private boolean recordResponse(String from, Message.ReplicaState replica, long round) {
        return progress(from).recordResponse(replica, round, state.log.lastIndex(), state.now);
    }

    private Progress progress(String member) {
        Progress progress = followers.get(member);
        if (progress == null) {
            throw new IllegalStateException(member + " is not a member of the group of " + state);
        }
        return progress;
    }

    /** Moves the next index back by a whole term after a rejected append (section 5.3 of the paper). */
    private void backtrack(Progress progress, Message.Rejected rejected) {
        if (rejected.previousIndex() < progress.matchIndex() || !progress.awaits(rejected.previousIndex())) {
            progress.rejectedOtherMessage(rejected.previousIndex());
            return; // of a heartbeat, or of an append that has since been resent
        }
        LogPosition conflict = rejected.conflict();
        long before = rejected.last();
        if (!conflict.equals(LogPosition.START)) {
            LogPosition mine = state.log.lastUpTo(conflict.term());
            before = mine.term().equals(conflict.term()) ? mine.index() : Math.min(mine.index(), conflict.index() - 1);
        }
        progress.probeFrom(Math.min(before, rejected.previousIndex() - 1) + 1);
    }

    // --- end of a step

    @Override
    public void finishStep() {
        maybeCommit();
        if (mayRead()) {
            reads.begin(state.commitIndex(), state.now);
        }
        followers.forEach(this::replicateTo);
        idleHeartbeats = false;
        reads.releaseConfirmed(this::isConfirmed, state);
        maybeSendTimeoutNow();
    }

    /** The new commit index is always the match index of some member, so only those are tested. */
    private void maybeCommit() {
        long committed = state.commitIndex();
        if (isCommitted(ownMatchIndex())) {
            committed = Math.max(committed, ownMatchIndex());
        }
        for (Progress progress : followers.values()) {
            if (progress.matchIndex() > committed && isCommitted(progress.matchIndex())) {
                committed = progress.matchIndex();
            }
        }
        for (long index = state.commitIndex() + 1; index <= committed; index++) {
            uncommittedBytes -= state.log.entry(index).bytes();
        }
        state.advanceCommit(committed);
    }

    /** Entries of earlier terms commit only together with one of this term (section 5.4.2 of the paper). */
    private boolean isCommitted(long index) {
        return index > state.commitIndex()
                && index >= noOpIndex
                && state.isCommitQuorum(member -> holds(member, index));
    }

    /** The leader counts toward a commit quorum only with entries that are on its disk. */
    private long ownMatchIndex() {
        return state.disk.durable();
    }

    private boolean holds(String member, long index) {
        return (member.equals(state.self) ? ownMatchIndex() : progress(member).matchIndex()) >= index;
    }

    private boolean isConfirmed(long round) {
        return state.isConfirmQuorum(
                member -> member.equals(state.self) || progress(member).confirmedRound() >= round);
    }

    private void replicateTo(String member, Progress progress) {
        while (progress.nextIndex() <= state.log.lastIndex() && progress.canSend(state.config)) {
            boolean paced = state.isSpared(member) && !member.equals(transferee) && areWarmMembersResponding();
            if (paced && progress.hasAppendsInFlight()) {
                break;
            }
            if (progress.nextIndex() <= state.log.start().index()) {
                requestStateTransfer(member, progress);
                break;
            }
            int maxBytes = Math.min(state.config.maxAppendBytes(), paced ? PACED_APPEND_BYTES : Integer.MAX_VALUE);
            sendAppend(member, progress, state.log.entriesFrom(progress.nextIndex(), maxBytes));
        }
        if (isHeartbeatDue(progress) || (idleHeartbeats && isUpToDate(member))) {
            if (progress.nextIndex() <= state.log.start().index()) {
                requestStateTransfer(member, progress);
            } else {
                sendAppend(member, progress, List.of());
            }
        } else if (progress.sentRound() < reads.latest() && confirmers.contains(member)) {
            sendLeadershipCheck(member, progress);
        }
    }

    /** Whether the warm members that have responded to their last heartbeat can commit. */
    private boolean areWarmMembersResponding() {
        int ticks = state.config.heartbeatTicks() + 1;
        return state.isCommitQuorum(member -> !state.warmingUp.contains(member)
                && (member.equals(state.self) || progress(member).respondedWithin(ticks, state.now)));
    }

    private void sendLeadershipCheck(String member, Progress progress) {
        progress.recordConfirmSent(reads.latest());
        state.send(member, new Message.ConfirmLeader(state.term(), reads.latest(), minMatchIndex()));
    }

    private boolean isHeartbeatDue(Progress progress) {
        return progress.isHeartbeatDue(state.commitIndex(), state.config.heartbeatTicks(), state.now);
    }

    private void sendAppend(String member, Progress progress, List<Entry> entries) {
        long before = progress.nextIndex() - 1;
        Term term = before == state.log.start().index()
                ? state.log.start().term()
                : state.log.entry(before).term();
        Message.Append append = new Message.Append(
                state.term(),
                new LogPosition(before, term),
                entries,
                state.commitIndex(),
                reads.latest(),
                minMatchIndex(),
                progress.restoredGeneration());
        int bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.bytes();
        }
        progress.sent(append, bytes, state.now);
        state.send(member, append);
    }

    /** Requests a state transfer, and repeats the request with each heartbeat until it completes. */
    private void requestStateTransfer(String member, Progress progress) {
        LogPosition place = progress.transferTarget();
        if (place == null || place.index() < state.log.start().index()) {
            long commit = state.commitIndex();
            place = commit == state.log.start().index()
                    ? state.log.start()
                    : new LogPosition(commit, state.log.entry(commit).term());
            progress.startStateTransfer(place);
        } else if (!isHeartbeatDue(progress)) {
            return;
        }
        progress.recordSent(state.commitIndex(), reads.latest(), state.now);
        state.send(
                member,
                new Message.StateTransfer(state.term(), place, reads.latest(), hasQuorumWithRecords(place.index())));
    }

    /**
     * <b>Must</b>: a member skips entries only if a commit quorum has them without a gap. It also drops the earlier entries
     * that it has not applied, for which it may have been a part of the quorum.
     */
    private boolean hasQuorumWithRecords(long index) {
        return state.isCommitQuorum(member -> member.equals(state.self)
                ? !state.restoring && ownMatchIndex() >= index
                : progress(member).gaplessIndex() >= index);
    }

    private void maybeSendTimeoutNow() {
        if (transferee != null && !timeoutNowSent && progress(transferee).matchIndex() == state.log.lastIndex()) {
            timeoutNowSent = true;
            state.send(transferee, new Message.TimeoutNow(state.term()));
        }
    }

    @Override
    public void onExit() {
        List<Long> lost = reads.all();
        if (!lost.isEmpty()) {
            state.emit(new Effect.ReadsFailed(lost));
        }
    }
}
