package io.kvcluster.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What a replica knows of its group in every role, and what the present step asks of the host. */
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
    /** Of this step: the state or the log is not what the disk will have. */
    private boolean changed;

    private long cutFrom;
    private final List<Entry> added = new ArrayList<>();
    /** The write that makes term and vote durable. */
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

    /** Whether this replica gives its vote of the present term, which it notes. */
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
     * Whether a log that ends there may lead, as far as this replica can judge. An incomplete replica usually cannot stand, so it must not
     * block the others with entries that may be uncommitted.
     */
    boolean mayVoteFor(Place last) {
        boolean upToDate = last.isUpToDateWith(replica.whole() || isLossAccepted() ? log.last() : log.start());
        return members.isVoter(self) && (upToDate || !keeps(Rule.VOTE_FOR_COMPLETE_LOGS));
    }

    /** What this replica's vote proves about a candidate whose log ends there. */
    Evidence evidenceFor(Place last) {
        Place held = history.heldUpTo();
        if (replica.whole() || (held != null && last.isUpToDateWith(held) && last.isUpToDateWith(log.last()))) {
            return Evidence.COMPLETE;
        }
        return isLossAccepted() ? Evidence.LOSS_ACCEPTED : Evidence.NONE;
    }

    /** This replica is incomplete, and a forced recovery came after its loss. */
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

    /** Index up to which entries are known to be committed. */
    long commit() {
        return commit;
    }

    void commit(long upTo) {
        commit = Math.max(commit, upTo);
    }

    /** An entry is applied when it is committed and on the own disk. */
    private void apply() {
        long upTo = Math.min(commit, disk.durable());
        if (upTo > applied) {
            applied = upTo;
            effects.add(new Effect.Commit(upTo));
            log.forget(Math.min(applied, log.lastIndex() - config.keptEntries()));
        }
    }

    /** Entries that the host does not have any more. */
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
     * Whether these votes elect this replica: there are enough of them, and either no acknowledged write can be missing from its log or a
     * forced recovery accepted the loss.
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

    /** While members change, the old and the new ones have to agree. */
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
            throw new IllegalStateException("the committed entry " + from + " would be void, in " + this);
        }
        log.cut(from);
        disk.cut(from);
        cutFrom = from;
        changed = true;
    }

    /** Records are here as they are at this place, or later. */
    void copied(Place upTo) {
        if (upTo.index() <= commit || log.has(upTo)) {
            return;
        }
        log.restart(upTo);
        disk.cut(1); // the new start counts when it is written down
        cutFrom = 1;
        commit = upTo.index();
        applied = commit;
        changed = true;
    }

    // --- what the host is asked

    void ask(Effect effect) {
        effects.add(effect);
    }

    void send(String to, Message message) {
        effects.add(new Effect.Send(to, message));
    }

    /** The disk knows the term and the vote. */
    boolean isStateDurable() {
        return disk.isDone(stateWrite);
    }

    /** The message tells of a term or a vote. */
    void sendWhenStateIsDurable(String to, Message message) {
        sendWhenDone(stateWrite, to, message);
    }

    /** The message tells of entries. */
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

    /** The write that makes all of now durable, the changes of this step too. */
    long latestWrite() {
        return changed ? disk.latest() + 1 : disk.latest();
    }

    /** Messages of this term that waited for the disk; those of an earlier one would tell nothing any more. */
    void releaseMessages() {
        disk.release((to, message) -> {
            if (message.term().equals(term)) {
                send(to, message);
            }
        });
    }

    /** The end of a step. */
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
