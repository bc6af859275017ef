package io.kvcluster.raft;

import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One replica of one Raft group. Not thread-safe: the host calls it from the thread that owns the partition. */
public final class Raft {
    private final Group group;
    private Role role;
    private @Nullable String toldLeader;
    private Term toldTerm;
    private @Nullable Followed followed;

    /**
     * @param self this replica's name in the membership
     * @param members the current membership; if it is newer than the stored term, a new term starts
     */
    public Raft(String self, RaftConfig config, RandomGenerator random, Members members, Stored stored) {
        this(self, config, random, members, stored, EnumSet.noneOf(Rule.class));
    }

    /** @param broken rules that a test takes away */
    Raft(String self, RaftConfig config, RandomGenerator random, Members members, Stored stored, Set<Rule> broken) {
        this.group = new Group(self, config, random, members, stored, broken);
        this.role = new Follower(group, null);
        this.toldTerm = stored.term();
        if (members.epoch() > stored.term().ring()) {
            group.enter(new Term(members.epoch(), 0));
        }
    }

    /** Processes one event and returns the effects that the host must execute, in order. */
    public List<Effect> step(Event event) {
        switch (event) {
            case Event.Tick _ -> {
                group.now++;
                become(role.tick());
            }
            case Event.Received(String from, Message message) -> received(from, message);
            case Event.LinkLost(String peer) -> role.linkLost(peer);
            case Event.Propose(List<Integer> sizes) -> propose(sizes);
            case Event.Read(long token) -> read(token);
            case Event.Silent _ -> {
                if (role instanceof Leading leading) {
                    leading.silent();
                }
            }
            case Event.Transfer(String peer) -> {
                if (role instanceof Leading leading) {
                    leading.transferTo(peer);
                }
            }
            case Event.Persisted(long number) -> {
                group.disk.done(number);
                group.releaseMessages();
                become(role.persisted());
            }
            case Event.Copied(Place upTo) -> group.copied(upTo);
            case Event.Wanted _ -> become(role.wanted());
            case Event.Dropped(long upTo, Event.Lacking lacking) ->
                group.dropped(
                        switch (lacking) {
                            case NOBODY -> Math.min(upTo, role.everywhere());
                            case THE_SILENT -> Math.min(upTo, role.neededAfter());
                            case ANYBODY -> upTo;
                        });
            case Event.DisksFull(Set<String> members) -> {
                group.fullDisks = members;
                if (role instanceof Leading leading) {
                    leading.resendUnanswered();
                }
            }
            case Event.Changed(Members members) -> changed(members);
        }
        role.settle();
        tellLeader();
        return group.effects();
    }

    private void propose(List<Integer> sizes) {
        if (role instanceof Leading leading) {
            leading.propose(sizes);
        } else {
            group.ask(new Effect.Refused(Effect.Refused.Why.NOT_THE_LEADER));
        }
    }

    private void read(long token) {
        if (role instanceof Leading leading) {
            leading.read(token);
        } else {
            group.ask(new Effect.Lost(List.of(token)));
        }
    }

    private void become(Role next) {
        if (next != role) {
            role.ends();
            role = next;
        }
    }

    private void tellLeader() {
        if (!Objects.equals(role.leader(), toldLeader) || !group.term().equals(toldTerm)) {
            toldLeader = role.leader();
            toldTerm = group.term();
            group.ask(new Effect.Leader(toldLeader, toldTerm));
        }
    }

    /** A membership change starts a new term, and one replica campaigns immediately. */
    private void changed(Members members) {
        if (members.epoch() < group.members.epoch()) {
            return;
        }
        boolean later = members.epoch() > group.members.epoch();
        String before = role.leader();
        group.members = members;
        if (later && group.keeps(Rule.A_RING_BEGINS_A_TERM)) {
            group.enter(new Term(members.epoch(), 0));
            become(group.mayStand() && isFirstToStand(before) ? Candidate.stands(group) : new Follower(group, null));
        }
    }

    /** The previous leader campaigns, because its log is up to date. Without one, the preferred leader does. */
    private boolean isFirstToStand(@Nullable String before) {
        return before != null && group.members.isVoter(before)
                ? before.equals(group.self)
                : group.members.positionOf(group.self) == 0;
    }

    private void received(String from, Message message) {
        boolean sameRing = message.term().ring() == group.members.epoch() || !group.keeps(Rule.A_RING_BEGINS_A_TERM);
        if (!sameRing || !group.members.isMember(from)) {
            return; // the hosts synchronize their rings separately
        }
        switch (message) {
            case Message.PreVote question -> answer(from, question);
            case Message.PreVoteAnswer answer -> {
                if (answer.term().equals(group.term().next())) {
                    become(role.received(from, message));
                }
            }
            case Message.Vote _,
                    Message.VoteAnswer _,
                    Message.Append _,
                    Message.Confirm _,
                    Message.Appended _,
                    Message.Rejected _,
                    Message.Copy _,
                    Message.TakeOver _,
                    Message.Outdated _ -> inItsTerm(from, message);
        }
    }

    private void answer(String from, Message.PreVote question) {
        if (!question.term().isAfter(group.term())) {
            group.send(from, new Message.Outdated(group.term()));
        } else {
            boolean granted = !role.isContent() && group.mayVoteFor(question.last());
            if (!granted && !role.isContent()) {
                role.laggardAsks();
            }
            group.send(from, new Message.PreVoteAnswer(question.term(), granted, group.evidenceFor(question.last())));
        }
    }

    private void inItsTerm(String from, Message message) {
        int order = message.term().compareTo(group.term());
        if (order > 0) {
            group.enter(message.term());
            become(new Follower(group, null));
        } else if (order < 0) {
            switch (message) {
                case Message.Vote _, Message.Append _, Message.Confirm _, Message.Copy _ ->
                    group.send(from, new Message.Outdated(group.term()));
                case Message.PreVote _,
                        Message.PreVoteAnswer _,
                        Message.VoteAnswer _,
                        Message.Appended _,
                        Message.Rejected _,
                        Message.TakeOver _,
                        Message.Outdated _ -> {
                    if (!group.keeps(Rule.ANSWERS_OF_OTHER_TERMS_ARE_DROPPED)) {
                        become(role.received(from, message));
                    }
                }
            }
            return;
        }
        become(role.received(from, message));
    }

    // --- state for the host

    public Term term() {
        return group.term();
    }

    /** Returns null if no leader is known. */
    public @Nullable String leader() {
        return role.leader();
    }

    /**
     * The leader that this replica follows in a durable term.
     *
     * @param life the data generation of this replica, which is complete
     */
    public record Followed(String leader, Term term, long life) {}

    /**
     * Returns null unless this replica is a complete follower in a durable term. While the result is unchanged, the
     * host may confirm that leader's {@link Message.Confirm} requests without calling {@link #step}.
     */
    @SuppressWarnings("ReferenceEquality") // runs after every step; a false mismatch only allocates a new record
    public @Nullable Followed followed() {
        String leader = role.leader();
        if (leader == null || !(role instanceof Follower) || !group.isStateDurable() || !isWhole()) {
            followed = null;
        } else if (followed == null
                || followed.term() != group.term()
                || followed.leader() != leader
                || followed.life() != group.replica().life()) {
            followed = new Followed(leader, group.term(), group.replica().life());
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
     * @param life the peer's data generation
     */
    public boolean isFollowedBy(String peer, Term term, long life) {
        return term.equals(group.term()) && role.isFollowedBy(peer, life);
    }

    /** False from a data loss until a leader has restored this replica. */
    public boolean isWhole() {
        return group.replica().whole();
    }

    /** Whether this replica leads and has committed an entry of its term, so that it can serve reads. */
    public boolean servesReads() {
        return role instanceof Leading leading && leading.mayRead();
    }

    /** The number of entries by which the slowest member lags; 0 unless this replica is the leader. */
    public long lag() {
        return role.lag();
    }

    /** The last log index that is durable on this replica. */
    public long durable() {
        return group.disk.durable();
    }

    public long commit() {
        return group.commit();
    }

    /** The position before the first retained entry. */
    public Place start() {
        return group.log.start();
    }

    public Place last() {
        return group.log.last();
    }

    @Override
    public String toString() {
        return group.toString();
    }
}
