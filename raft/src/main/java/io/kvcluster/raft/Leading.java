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
final class Leading implements Role {
    /** A leader steps down when a disk write takes this many election timeouts. */
    private static final int DISK_TIMEOUTS = 4;

    private final Group group;
    private final Map<String, Progress> others = new LinkedHashMap<>();
    /** Index of the no-op entry that starts this term. */
    private final long first;

    private final long since;

    private final ReadRounds reads = new ReadRounds();
    /**
     * The members that confirm leadership for reads: the smallest sufficient set, or all members if that set is slow.
     */
    private Set<String> asked;

    private long uncommittedBytes;
    private @Nullable String successor;
    private long successorSince;
    private boolean successorTold;
    /**
     * After a failed leadership transfer, the next attempt waits until this tick, because a transfer blocks proposals.
     */
    private long noSuccessorUntil;

    Leading(Group group) {
        this.group = group;
        this.first = group.log.lastIndex() + 1;
        this.since = group.now;
        for (long index = group.commit() + 1; index < first; index++) {
            uncommittedBytes += group.log.entry(index).bytes();
        }
        for (String member : group.members.all()) {
            if (!member.equals(group.self)) {
                others.put(member, new Progress(first, group.now));
            }
        }
        this.asked = fewest();
        if (group.isLossAccepted()) {
            group.isWholeAgain(); // its log is the group's history from now on
        }
        group.append(new Entry(group.term(), 0));
    }

    @Override
    public String leader() {
        return group.self;
    }

    @Override
    public boolean isContent() {
        return true;
    }

    // --- client requests

    void propose(List<Integer> sizes) {
        if (successor != null) {
            group.ask(new Effect.Refused(Effect.Refused.Why.NOT_THE_LEADER));
        } else if (isFull()) {
            group.ask(new Effect.Refused(Effect.Refused.Why.OVERLOADED));
        } else {
            for (int bytes : sizes) {
                group.append(new Entry(group.term(), bytes));
                uncommittedBytes += bytes;
            }
        }
    }

    private boolean isFull() {
        return uncommittedBytes >= group.config.uncommittedBytes()
                || group.log.lastIndex() - group.commit() >= group.config.uncommittedEntries();
    }

    void read(long token) {
        if (group.keeps(Rule.READ_JOINS_THE_NEXT_ROUND)) {
            reads.add(token);
        } else {
            reads.joinLatest(token);
        }
    }

    @Override
    public @Nullable Set<String> confirmers() {
        boolean few = !asked.isEmpty() && asked.size() < others.size();
        return few && mayRead() ? asked : null;
    }

    @Override
    public boolean isFollowedBy(String peer, long life) {
        return progress(peer).life() == life;
    }

    void silent() {
        asked = others.keySet();
    }

    boolean mayRead() {
        return group.commit() >= first || !group.keeps(Rule.READ_AFTER_THE_FIRST_ENTRY);
    }

    /** Starts a leadership transfer. Proposals are refused until it succeeds or an election timeout passes. */
    void transferTo(String peer) {
        // Without enough voters the election could not finish, and this leader would be gone too.
        boolean electable = group.members.canElect(member ->
                member.equals(group.self) || progress(member).wasHeardWithin(group.config.election(), group.now));
        if (electable && others.containsKey(peer) && group.members.isVoter(peer)) {
            successor = peer;
            successorSince = group.now;
            successorTold = false;
        }
    }

    // --- timers and connections

    @Override
    public Role tick() {
        int patience = group.config.election();
        boolean heard = group.confirms(
                member -> member.equals(group.self) || progress(member).wasHeardWithin(patience, group.now));
        if (!heard || (group.disk.hangs(group.now, DISK_TIMEOUTS * patience) && isReplaceable())) {
            return new Follower(group, null);
        }
        others.values().forEach(progress -> progress.retry(patience, group.now));
        if (reads.isLate(group.now)) {
            asked = others.keySet();
        } else if (!isAnswering()) {
            asked = fewest();
        }
        if (successor != null && group.now - successorSince > patience) {
            successor = null;
            noSuccessorUntil = group.now + group.config.home();
        }
        if (successor == null) {
            lookForSuccessor();
        }
        return this;
    }

    /** Stepping down helps only if the other members can elect a leader and commit without this one. */
    private boolean isReplaceable() {
        Predicate<String> other = member ->
                !member.equals(group.self) && progress(member).wasHeardWithin(group.config.election(), group.now);
        return group.members.canElect(other) && group.members.canCommit(other);
    }

    /** A follower that declined entries for lack of space may accept them now. */
    void resendUnanswered() {
        others.values().forEach(Progress::linkLost);
    }

    /**
     * Transfers leadership in three cases: this replica is leaving the group; its disk is full and the others can
     * accept writes; or the partition's first replica has been back for a while. The last case balances leaders across
     * nodes and lets clients find them directly. The delay is shorter if the first replica only missed the first
     * election under a ring.
     */
    private void lookForSuccessor() {
        List<String> next = group.members.sets().getLast().voters();
        boolean leaves = !next.contains(group.self);
        boolean full = group.fullDisks.contains(group.self);
        boolean yields = full && group.members.canCommit(member -> !group.fullDisks.contains(member));
        if (group.now < noSuccessorUntil || !(leaves || yields || group.now - since >= home())) {
            return;
        }
        next.stream()
                .limit(leaves || yields ? next.size() : 1)
                .filter(voter -> leaves || (full && !yields) || !group.fullDisks.contains(voter))
                .filter(voter -> !voter.equals(group.self)
                        && progress(voter).isWhole()
                        && progress(voter).wasHeardWithin(1, group.now)
                        && progress(voter).match() >= group.commit())
                .findFirst()
                .ifPresent(this::transferTo);
    }

    private int home() {
        return group.term().election() == 1 ? group.config.election() : group.config.home();
    }

    /** The confirmers are kept while they respond, because choosing them costs more than the rest of a tick. */
    private boolean isAnswering() {
        int patience = 2 * group.config.beat();
        return asked.size() < others.size()
                && asked.stream().allMatch(member -> progress(member).wasHeardWithin(patience, group.now));
    }

    /** Prefers the members that responded last, then ring order, which differs by partition and so spreads the load. */
    private Set<String> fewest() {
        List<String> candidates = new ArrayList<>(group.members.all());
        candidates.remove(group.self);
        candidates.sort(Comparator.comparingLong(member -> -progress(member).heardAt()));
        Set<String> chosen = new HashSet<>();
        for (String member : candidates) {
            if (group.confirms(each -> each.equals(group.self) || chosen.contains(each))) {
                break;
            }
            chosen.add(member);
        }
        return chosen;
    }

    /** Entries are retained for members that responded within the election timeout. */
    @Override
    public long neededAfter() {
        return others.values().stream()
                .filter(progress -> progress.wasHeardWithin(group.config.election(), group.now))
                .mapToLong(Progress::match)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public long everywhere() {
        long everywhere = group.disk.durable();
        for (Progress progress : others.values()) {
            everywhere = Math.min(everywhere, progress.match());
        }
        return everywhere;
    }

    @Override
    public long lag() {
        long last = group.log.lastIndex();
        return last - others.values().stream().mapToLong(Progress::match).min().orElse(last);
    }

    @Override
    public void linkLost(String peer) {
        Progress progress = others.get(peer);
        if (progress != null) {
            progress.linkLost();
            asked = others.keySet();
        }
    }

    // --- responses

    @Override
    public Role received(String from, Message message) {
        switch (message) {
            case Message.Appended appended -> {
                if (heard(from, appended.replica(), appended.round())) {
                    progress(from).appended(appended.match());
                }
            }
            case Message.Rejected rejected -> {
                if (heard(from, rejected.replica(), rejected.round())) {
                    goBack(progress(from), rejected);
                }
            }
            case Message.Vote vote -> Follower.answerVote(group, from, vote, false);
            case Message.Append _, Message.Confirm _, Message.Copy _ ->
                throw new IllegalStateException("two leaders, " + from + " and " + group);
            case Message.PreVote _,
                    Message.PreVoteAnswer _,
                    Message.VoteAnswer _,
                    Message.TakeOver _,
                    Message.Outdated _ -> {}
        }
        return this;
    }

    private boolean heard(String from, Message.Replica replica, long round) {
        return progress(from).heard(replica, round, group.log.lastIndex(), group.now);
    }

    private Progress progress(String member) {
        Progress progress = others.get(member);
        if (progress == null) {
            throw new IllegalStateException(member + " is not a member of the group of " + group);
        }
        return progress;
    }

    /** Moves the next index back by a whole term after a rejected append (section 5.3 of the paper). */
    private void goBack(Progress progress, Message.Rejected rejected) {
        if (rejected.at() < progress.match() || !progress.awaits(rejected.at())) {
            return; // stale rejection
        }
        Place there = rejected.there();
        long before = rejected.last();
        if (!there.equals(Place.START)) {
            Place mine = group.log.lastUpTo(there.term());
            before = mine.term().equals(there.term()) ? mine.index() : Math.min(mine.index(), there.index() - 1);
        }
        progress.again(Math.min(before, rejected.at() - 1) + 1);
    }

    // --- end of a step

    @Override
    public void settle() {
        commit();
        if (mayRead()) {
            reads.begin(group.commit(), group.now);
        }
        others.forEach(this::bring);
        reads.answer(this::isConfirmed, group);
        handOver();
    }

    /** The new commit index is always the match index of some member, so only those are tested. */
    private void commit() {
        long committed = group.commit();
        if (isCommitted(ownCopy())) {
            committed = Math.max(committed, ownCopy());
        }
        for (Progress progress : others.values()) {
            if (progress.match() > committed && isCommitted(progress.match())) {
                committed = progress.match();
            }
        }
        for (long index = group.commit() + 1; index <= committed; index++) {
            uncommittedBytes -= group.log.entry(index).bytes();
        }
        group.commit(committed);
    }

    private boolean isCommitted(long index) {
        return index > group.commit()
                && (index >= first || !group.keeps(Rule.ONLY_THE_OWN_TERM_COMMITS))
                && group.commits(member -> holds(member, index));
    }

    private long ownCopy() {
        return group.keeps(Rule.OWN_COPY_COUNTS_WHEN_DURABLE) ? group.disk.durable() : group.log.lastIndex();
    }

    private boolean holds(String member, long index) {
        return (member.equals(group.self) ? ownCopy() : progress(member).match()) >= index;
    }

    private boolean isConfirmed(long round) {
        return !group.keeps(Rule.READS_ARE_CONFIRMED)
                || group.confirms(
                        member -> member.equals(group.self) || progress(member).confirmedRound() >= round);
    }

    private void bring(String member, Progress progress) {
        while (progress.next() <= group.log.lastIndex() && progress.mayTake(group.config)) {
            if (progress.next() <= group.log.start().index()) {
                copy(member, progress);
                break;
            }
            send(member, progress, group.log.from(progress.next(), group.config.appendBytes()));
        }
        if (isDue(progress)) {
            if (progress.next() <= group.log.start().index()) {
                copy(member, progress);
            } else {
                send(member, progress, List.of());
            }
        } else if (progress.toldRound() < reads.latest() && asked.contains(member)) {
            progress.asked(reads.latest());
            group.send(member, new Message.Confirm(group.term(), reads.latest(), everywhere()));
        }
    }

    private boolean isDue(Progress progress) {
        return progress.isDue(group.commit(), group.config.beat(), group.now);
    }

    private void send(String member, Progress progress, List<Entry> entries) {
        long before = progress.next() - 1;
        Term term = before == group.log.start().index()
                ? group.log.start().term()
                : group.log.entry(before).term();
        Message.Append append = new Message.Append(
                group.term(),
                new Place(before, term),
                entries,
                group.commit(),
                reads.latest(),
                everywhere(),
                progress.heals());
        int bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.bytes();
        }
        progress.sent(append, bytes, group.now);
        group.send(member, append);
    }

    /** Requests a state transfer, and repeats the request with each heartbeat until it completes. */
    private void copy(String member, Progress progress) {
        Place place = progress.copy();
        if (place == null || place.index() < group.log.start().index()) {
            long commit = group.commit();
            place = commit == group.log.start().index()
                    ? group.log.start()
                    : new Place(commit, group.log.entry(commit).term());
            progress.copyFrom(place);
        } else if (!isDue(progress)) {
            return;
        }
        progress.told(group.commit(), reads.latest(), group.now);
        group.send(member, new Message.Copy(group.term(), place, reads.latest()));
    }

    private void handOver() {
        if (successor != null && !successorTold && progress(successor).match() == group.log.lastIndex()) {
            successorTold = true;
            group.send(successor, new Message.TakeOver(group.term()));
        }
    }

    @Override
    public void ends() {
        List<Long> lost = reads.all();
        if (!lost.isEmpty()) {
            group.ask(new Effect.Lost(lost));
        }
    }
}
