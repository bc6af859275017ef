package io.kvcluster.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The state that all roles share, and the effects collected during the current step. */
final class Group {
    final String self;
    final RaftConfig config;
    final RandomGenerator random;
    final Log log;
    final DiskWrites disk;
    private final Set<Rule> broken;

    Members members;
    long now;
    Set<String> fullDisks = Set.of();
    private Term term;
    private @Nullable String vote;
    private Message.Replica replica;
    private VoterHistory history;
    private long commit;
    private long applied;

    private List<Effect> effects = new ArrayList<>();
    /** The current step changed the hard state or the log, so it must emit a disk write. */
    private boolean changed;

    private long cutFrom;
    private final List<Entry> added = new ArrayList<>();
    /** The disk write that persists the current term and vote. */
    private long stateWrite;

    Group(String self, RaftConfig config, RandomGenerator random, Members members, Stored stored, Set<Rule> broken) {
        this.self = self;
        this.config = config;
        this.random = random;
        this.members = members;
        this.broken = broken;
        this.term = stored.term();
        this.vote = stored.vote();
        this.replica = stored.replica();
        this.history = stored.history();
        this.log = new Log(stored.start(), stored.entries());
        this.commit = Math.max(stored.applied(), stored.start().index());
        this.applied = commit;
        this.disk = new DiskWrites(log.lastIndex());
    }

    boolean keeps(Rule rule) {
        return !broken.contains(rule);
    }

    // --- term and vote

    Term term() {
        return term;
    }

    void enter(Term next) {
        term = next;
        vote = null;
        stateChanges();
    }

    void voteFor(String candidate) {
        vote = candidate;
        if (!candidate.equals(self)) {
            history = history.votedFor(candidate, term);
        }
        stateChanges();
    }

    private void stateChanges() {
        changed = true;
        stateWrite = latestWrite();
    }

    /** Grants and records this term's vote if the candidate qualifies. */
    boolean votesFor(String candidate, Place last) {
        boolean free = vote == null || vote.equals(candidate) || !keeps(Rule.ONE_VOTE_A_TERM);
        if (!free || !mayVoteFor(last)) {
            return false;
        }
        if (!candidate.equals(vote)) {
            voteFor(candidate);
        }
        return true;
    }

    /**
     * Whether a candidate with this last position is up to date. An incomplete replica usually cannot campaign, so it
     * must not block other candidates with entries that may be uncommitted.
     */
    boolean mayVoteFor(Place last) {
        boolean upToDate = last.isUpToDateWith(replica.whole() || isLossAccepted() ? log.last() : log.start());
        return members.isVoter(self) && (upToDate || !keeps(Rule.VOTE_FOR_COMPLETE_LOGS));
    }

    /** How much this replica's vote proves about a candidate with this last position. */
    Evidence evidenceFor(Place last) {
        Place held = history.heldUpTo();
        if (replica.whole() || (held != null && last.isUpToDateWith(held) && last.isUpToDateWith(log.last()))) {
            return Evidence.COMPLETE;
        }
        return isLossAccepted() ? Evidence.LOSS_ACCEPTED : Evidence.NONE;
    }

    /** Whether this replica is incomplete and a forced recovery has since accepted the loss. */
    boolean isLossAccepted() {
        return !replica.whole() && history.lossEpoch() < members.recoveryEpoch();
    }

    boolean mayStand() {
        return members.isVoter(self)
                && (replica.whole() || isLossAccepted() || !keeps(Rule.A_REPLICA_THAT_LOST_RECORDS_DOES_NOT_STAND));
    }

    Message.Replica replica() {
        return replica;
    }

    void isWholeAgain() {
        replica = new Message.Replica(replica.life(), true);
        history = history.restored();
        changed = true;
    }

    // --- log

    /** The commit index. */
    long commit() {
        return commit;
    }

    void commit(long upTo) {
        commit = Math.max(commit, upTo);
    }

    /** Entries are applied once they are both committed and durable on this replica. */
    private void apply() {
        long upTo = Math.min(commit, disk.durable());
        if (upTo > applied) {
            applied = upTo;
            effects.add(new Effect.Commit(upTo));
            log.forget(Math.min(applied, log.lastIndex() - config.keptEntries()));
        }
    }

    void dropped(long upTo) {
        log.forget(Math.min(upTo, applied));
    }

    boolean commits(Predicate<String> holds) {
        if (!keeps(Rule.LEARNERS_COUNT_FOR_NOTHING)
                && members.learners().stream().anyMatch(holds)) {
            return true;
        }
        return decide(set -> set.commits(holds));
    }

    /**
     * Whether these votes elect this replica. They must form a quorum, and either prove that its log has every
     * acknowledged write or follow a forced recovery that accepted the loss.
     */
    boolean elects(Map<String, Evidence> votes) {
        if (!decide(set -> set.elects(votes::containsKey))) {
            return false;
        }
        return decide(set -> set.meetsEachCommit(voter -> votes.get(voter) == Evidence.COMPLETE))
                || includeLastLeader(votes)
                || decide(set -> set.isUnanimous(voter -> votes.getOrDefault(voter, Evidence.NONE) != Evidence.NONE));
    }

    /**
     * A leader acknowledges only entries that are on its own disk. If every election needs this replica's vote, then it knows each member that
     * may have led since its last entry. If all of these cast complete votes, it holds every acknowledged write.
     */
    private boolean includeLastLeader(Map<String, Evidence> votes) {
        Term last = log.last().term();
        return replica.whole()
                && last.ring() == members.epoch()
                && confirms(self::equals)
                && decide(set -> set.isUnanimous(
                        voter -> votes.get(voter) == Evidence.COMPLETE || !history.mayHaveVotedSince(last, voter)));
    }

    boolean confirms(Predicate<String> answered) {
        return decide(set -> set.confirms(answered));
    }

    /** While the membership changes, both voter sets must agree. */
    private boolean decide(Predicate<VoterSet> set) {
        for (VoterSet each : members.sets()) {
            if (!set.test(each)) {
                return false;
            }
            if (!keeps(Rule.EACH_SET_DECIDES)) {
                return true;
            }
        }
        return true;
    }

    void append(Entry entry) {
        log.add(entry);
        added.add(entry);
        changed = true;
    }

    void cut(long from) {
        if (from <= commit) {
            throw new IllegalStateException("cannot truncate committed entry " + from + " of " + this);
        }
        log.cut(from);
        disk.cut(from);
        cutFrom = from;
        changed = true;
    }

    /** Restarts the log after a state transfer up to this position. */
    void copied(Place upTo) {
        if (upTo.index() <= commit || log.has(upTo)) {
            return;
        }
        log.restart(upTo);
        disk.cut(1); // the new log start is not durable until it is written
        cutFrom = 1;
        commit = upTo.index();
        applied = commit;
        changed = true;
    }

    // --- effects

    void ask(Effect effect) {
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
        return changed ? disk.latest() + 1 : disk.latest();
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
    List<Effect> effects() {
        apply();
        if (changed) {
            long last = log.lastIndex();
            long number = disk.begin(last, now);
            effects.addFirst(new Effect.Persist(
                    number, term, vote, replica, history, log.start(), cutFrom, last - added.size() + 1, added));
            changed = false;
            cutFrom = 0;
            added.clear();
        }
        List<Effect> all = effects;
        effects = new ArrayList<>();
        return all;
    }

    @Override
    public String toString() {
        return self + " in term " + term + ", " + log + ", committed " + commit;
    }
}
