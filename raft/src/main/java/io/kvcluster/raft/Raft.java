package io.kvcluster.raft;

import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One replica of one group. Not thread-safe: its host calls it from the thread that owns the partition. */
public final class Raft {
    private final Group group;
    private Role role;
    private @Nullable String toldLeader;
    private Term toldTerm;
    private @Nullable Followed followed;

    /**
     * @param self the name by which the members know this replica
     * @param members of the ring in use; entered as a new term when they are newer than what is stored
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

    /** What the host has to do, in this order. */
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

    /** Who adopts a ring that changes the group is in its first term, and one of them stands at once. */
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

    /** Who led has everything, and the others vote for it; without one it is the voter that should lead. */
    private boolean isFirstToStand(@Nullable String before) {
        return before != null && group.members.isVoter(before)
                ? before.equals(group.self)
                : group.members.positionOf(group.self) == 0;
    }

    private void received(String from, Message message) {
        boolean sameRing = message.term().ring() == group.members.epoch() || !group.keeps(Rule.A_RING_BEGINS_A_TERM);
        if (!sameRing || !group.members.isMember(from)) {
            return; // the hosts exchange rings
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

    // --- what its host may show

    public Term term() {
        return group.term();
    }

    /** Null while none is known. */
    public @Nullable String leader() {
        return role.leader();
    }

    /**
     * A leader that this replica follows in a term that its disk knows.
     *
     * @param life of this replica's records, which are whole
     */
    public record Followed(String leader, Term term, long life) {}

    /**
     * Null while there is none. As long as this is what it was, the replica would answer each {@link Message.Confirm} of that leader with yes: its
     * host may do so.
     */
    @SuppressWarnings(
            "ReferenceEquality") // asked with each step; an equal one that is another object is only made again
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
     * Whom the host may ask on its own for a read, so that a read costs no step. When each of them follows this replica ({@link #isFollowedBy}) after the
     * read came, it may see what was committed when it came. Null when only {@link Event.Read} can tell.
     */
    public @Nullable Set<String> confirmers() {
        return role.confirmers();
    }

    /** Whether an answer shows that this replica led the term when it was given. @param life of the peer's records */
    public boolean isFollowedBy(String peer, Term term, long life) {
        return term.equals(group.term()) && role.isFollowedBy(peer, life);
    }

    /** False after it lost records, until it holds again all that it may have lost. */
    public boolean isWhole() {
        return group.replica().whole();
    }

    /** Whether this replica leads and has committed an entry of its term, so that it can serve reads. */
    public boolean servesReads() {
        return role instanceof Leading leading && leading.mayRead();
    }

    /** Entries that the slowest other member is not known to have; 0 where this replica does not lead. */
    public long lag() {
        return role.lag();
    }

    /** Index up to which the log is on this replica's disk. */
    public long durable() {
        return group.disk.durable();
    }

    public long commit() {
        return group.commit();
    }

    /** The place before the first entry that is kept. */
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
