package io.kvcluster.raft;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The state that all roles share, and the effects collected during the current step. */
final class RaftState {
    final String self;
    final RaftConfig config;
    final RandomGenerator random;
    final EntryLog log;
    final DiskWrites disk;

    RaftMembers members;
    long now;
    int timeoutFactor = 1;
    Set<String> fullDisks = Set.of();
    Set<String> warmingUp = Set.of();
    boolean restoring;
    /** The position of the latest state transfer, until it completes. */
    @Nullable LogPosition transferTarget;

    private Term term;
    private @Nullable String votedFor;
    private Message.ReplicaState replicaState;
    private VoterHistory history;
    private long commitIndex;
    private long appliedIndex;

    private List<Effect> effects = new ArrayList<>();
    /** The current step changed the hard state or the log, so it must emit a disk write. */
    private boolean dirty;

    private long truncateFrom;
    private final List<Entry> newEntries = new ArrayList<>();
    /** The disk write that persists the current term and vote. */
    private long stateWrite;

    RaftState(String self, RaftConfig config, RandomGenerator random, RaftMembers members, PersistentState stored) {
        this.self = self;
        this.config = config;
        this.random = random;
        this.members = members;

        this.term = stored.term();
        this.votedFor = stored.vote();
        this.replicaState = stored.replica();
        this.history = stored.history();
        this.log = new EntryLog(stored.start(), stored.entries());
        this.commitIndex = Math.max(stored.applied(), stored.start().index());
        this.appliedIndex = commitIndex;
        this.disk = new DiskWrites(log.lastIndex());
        adopt(members);
    }

    /** The caller starts a new term if the epoch has changed, which also persists the history. */
    void adopt(RaftMembers next) {
        if (next.recoveryEpoch() != members.recoveryEpoch()) {
            transferTarget = null; // the group may have lost that entry, and will reuse its index
        }
        members = next;
        if (next.epoch() >= term.epoch()) {
            history = history.under(next, self, log.start().term().epoch());
        }
    }

    // --- members that warm up

    /** The same members, with those that warm up last. */
    List<String> warmFirst(List<String> candidates) {
        return candidates.stream()
                .sorted(Comparator.comparing(warmingUp::contains))
                .toList();
    }

    /** Whether the member warms up, and the warm members can commit without it. */
    boolean isSpared(String member) {
        return warmingUp.contains(member) && members.canCommit(each -> !warmingUp.contains(each));
    }

    /**
     * The ring position whose election timeout this replica uses; -1 for a learner. The leader's followers exchange their
     * positions so that the warm ones come first. The first of them therefore campaigns no later than it would otherwise.
     */
    int electionPosition(@Nullable String leader) {
        if (warmingUp.isEmpty() || !members.isVoter(self)) {
            return members.positionOf(self);
        }
        List<String> followers = new ArrayList<>(members.voters());
        followers.remove(leader);
        return members.positionOf(followers.get(warmFirst(followers).indexOf(self)));
    }

    // --- term and vote

    Term term() {
        return term;
    }

    void enterTerm(Term next) {
        term = next;
        votedFor = null;
        markHardStateDirty();
    }

    void voteFor(String candidate) {
        votedFor = candidate;
        if (!candidate.equals(self)) {
            history = history.votedFor(candidate, term);
        }
        markHardStateDirty();
    }

    private void markHardStateDirty() {
        dirty = true;
        stateWrite = latestWrite();
    }

    /** Grants and records this term's vote if the candidate qualifies. */
    boolean tryGrantVote(String candidate, LogPosition last) {
        boolean free = votedFor == null || votedFor.equals(candidate);
        if (!free || !mayVoteFor(last)) {
            return false;
        }
        if (!candidate.equals(votedFor)) {
            voteFor(candidate);
        }
        return true;
    }

    /**
     * Whether a candidate with this last position is up to date. A replica that cannot campaign must not block other
     * candidates with entries that may be uncommitted.
     */
    boolean mayVoteFor(LogPosition last) {
        boolean upToDate = last.isUpToDateWith(mayCampaign() ? log.last() : log.start());
        return members.isVoter(self) && upToDate;
    }

    /** How much this replica's vote proves about a candidate with this last position. */
    Evidence evidenceFor(LogPosition last) {
        LogPosition held = history.heldUpTo();
        if (replicaState.complete() || (held != null && last.isUpToDateWith(held) && last.isUpToDateWith(log.last()))) {
            return Evidence.COMPLETE;
        }
        return isLossAccepted() ? Evidence.LOSS_ACCEPTED : Evidence.NONE;
    }

    /** Whether this replica is incomplete and a forced recovery has since accepted the loss. */
    private boolean isLossAccepted() {
        return !replicaState.complete() && history.lossEpoch() < members.recoveryEpoch();
    }

    /**
     * How much this replica's vote for itself proves. An incomplete replica that has regained its last position may be the
     * only one with a committed entry, before a leader has declared it restored.
     */
    Evidence ownEvidence() {
        return evidenceFor(log.last());
    }

    boolean mayCampaign() {
        return members.isVoter(self) && ownEvidence() != Evidence.NONE;
    }

    Message.ReplicaState replicaState() {
        return replicaState;
    }

    /** The state for responses. */
    Message.ReplicaState reportedState() {
        return restoring
                ? new Message.ReplicaState(replicaState.generation(), replicaState.complete(), true)
                : replicaState;
    }

    void markRestored() {
        replicaState = new Message.ReplicaState(replicaState.generation(), true);
        history = history.restored();
        dirty = true;
    }

    // --- log

    /** The commit index. */
    long commitIndex() {
        return commitIndex;
    }

    void advanceCommit(long upTo) {
        commitIndex = Math.max(commitIndex, upTo);
    }

    /** Entries are applied once they are both committed and durable on this replica. */
    private void apply() {
        long upTo = Math.min(commitIndex, disk.durable());
        if (upTo > appliedIndex) {
            appliedIndex = upTo;
            effects.add(new Effect.Commit(upTo));
            log.compact(Math.min(appliedIndex, log.lastIndex() - config.retainedEntries()));
        }
    }

    void compact(long upTo) {
        log.compact(Math.min(upTo, appliedIndex));
    }

    boolean isCommitQuorum(Predicate<String> holds) {

        return holdsInEverySet(set -> set.commits(holds));
    }

    /**
     * Whether these votes elect this replica. They must form a quorum, and either prove that its log has every
     * acknowledged write or follow a forced recovery that accepted the loss.
     */
    boolean isElectedBy(Map<String, Evidence> votes) {
        if (!holdsInEverySet(set -> set.elects(votes::containsKey))) {
            return false;
        }
        return holdsInEverySet(set -> set.intersectsEveryCommitQuorum(voter -> votes.get(voter) == Evidence.COMPLETE))
                || includesLastLeader(votes)
                || holdsInEverySet(
                        set -> set.isUnanimous(voter -> votes.getOrDefault(voter, Evidence.NONE) != Evidence.NONE));
    }

    /**
     * A leader acknowledges only entries that are on its own disk. If every election needs this replica's vote, then it knows each member that
     * may have led since its last entry. If all of these cast complete votes, it holds every acknowledged write.
     */
    private boolean includesLastLeader(Map<String, Evidence> votes) {
        Term last = log.last().term();
        return replicaState.complete()
                && (last.epoch() == members.epoch() || allLeadersAreStillVotersSince(last))
                && isConfirmQuorum(self::equals)
                && holdsInEverySet(set -> set.isUnanimous(
                        voter -> votes.get(voter) == Evidence.COMPLETE || !history.mayHaveVotedSince(last, voter)));
    }

    /** For a term of an earlier ring. A forced recovery changes the membership without a commit, so it hides leaders. */
    private boolean allLeadersAreStillVotersSince(Term last) {
        return history.knowsLeadersSince(last)
                && members.recoveryEpoch() <= last.epoch()
                && history.lastVotes().keySet().stream()
                        .allMatch(member -> members.isVoter(member) || !history.mayHaveVotedSince(last, member));
    }

    boolean isConfirmQuorum(Predicate<String> answered) {
        return holdsInEverySet(set -> set.confirms(answered));
    }

    /** While the membership changes, both voter sets must agree. */
    private boolean holdsInEverySet(Predicate<VoterSet> set) {
        for (VoterSet each : members.sets()) {
            if (!set.test(each)) {
                return false;
            }
        }
        return true;
    }

    void append(Entry entry) {
        log.add(entry);
        newEntries.add(entry);
        dirty = true;
    }

    void truncate(long from) {
        if (from <= commitIndex) {
            throw new IllegalStateException("cannot truncate committed entry " + from + " of " + this);
        }
        log.truncate(from);
        disk.truncate(from);
        truncateFrom = from;
        dirty = true;
    }

    /** Restarts the log after a state transfer up to this position. */
    void completeStateTransfer(LogPosition upTo) {
        if (!upTo.equals(transferTarget)) {
            return;
        }
        transferTarget = null;
        if (upTo.index() <= commitIndex || log.has(upTo)) {
            return;
        }
        log.restart(upTo);
        disk.truncate(1); // the new log start is not durable until it is written
        truncateFrom = 1;
        commitIndex = upTo.index();
        appliedIndex = commitIndex;
        dirty = true;
    }

    // --- effects

    void emit(Effect effect) {
        effects.add(effect);
    }

    void send(String to, Message message) {
        effects.add(new Effect.Send(to, message));
    }

    /** Whether the current term and vote are durable. */
    boolean isStateDurable() {
        return disk.isDone(stateWrite);
    }

    /** For messages that depend on the term or the vote. */
    void sendWhenStateIsDurable(String to, Message message) {
        sendWhenDone(stateWrite, to, message);
    }

    /** For messages that acknowledge entries. */
    void sendWhenLogIsDurable(String to, Message message) {
        sendWhenDone(latestWrite(), to, message);
    }

    private void sendWhenDone(long number, String to, Message message) {
        if (disk.isDone(number)) {
            send(to, message);
        } else {
            disk.sendWhenDone(number, to, message);
        }
    }

    /** The disk write that will cover all changes so far, including those of the current step. */
    long latestWrite() {
        return dirty ? disk.latest() + 1 : disk.latest();
    }

    /** Sends the messages whose writes have completed. Messages of an earlier term are obsolete and are dropped. */
    void releaseMessages() {
        disk.release((to, message) -> {
            if (message.term().equals(term)) {
                send(to, message);
            }
        });
    }

    /** Ends the step and returns its effects, with the disk write first. */
    List<Effect> takeEffects() {
        apply();
        if (dirty) {
            long last = log.lastIndex();
            long number = disk.begin(last, now);
            effects.addFirst(new Effect.Persist(
                    number,
                    term,
                    votedFor,
                    replicaState,
                    history,
                    log.start(),
                    truncateFrom,
                    last - newEntries.size() + 1,
                    newEntries));
            dirty = false;
            truncateFrom = 0;
            newEntries.clear();
        }
        List<Effect> all = effects;
        effects = new ArrayList<>();
        return all;
    }

    @Override
    public String toString() {
        return self + " in term " + term + ", " + log + ", committed " + commitIndex;
    }
}
