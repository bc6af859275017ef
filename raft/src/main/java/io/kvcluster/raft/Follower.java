package io.kvcluster.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Appends the leader's entries, and campaigns when the election timeout expires. A learner never campaigns. */
final class Follower implements Role {
    private final Group group;
    private final @Nullable String leader;
    private final int patience;
    private int quiet;
    /** This replica voted for another candidate, which gets a full timeout to win. */
    private boolean voted;

    private @Nullable Place copying;
    private long everywhere;

    /** @param leader null if no leader is known */
    Follower(Group group, @Nullable String leader) {
        this.group = group;
        this.leader = leader;
        this.patience = patience(group);
    }

    /** The election timeout in ticks, staggered by ring position and randomized to avoid split votes. */
    static int patience(Group group) {
        RaftConfig config = group.config;
        return config.election()
                + config.apart() * Math.max(0, group.members.positionOf(group.self))
                + group.random.nextInt(config.chance() + 1);
    }

    @Override
    public @Nullable String leader() {
        return leader;
    }

    @Override
    public boolean isContent() {
        return leader != null && quiet < group.config.election();
    }

    @Override
    public Role tick() {
        quiet++;
        if (quiet < patience) {
            return this;
        }
        if (group.mayStand()) {
            return Candidate.asks(group);
        }
        return leader == null ? this : new Follower(group, null); // so that the host reports the group as leaderless
    }

    @Override
    public Role wanted() {
        return leader == null && !voted && group.mayStand() ? Candidate.asks(group) : this;
    }

    @Override
    public void laggardAsks() {
        if (!voted) {
            quiet = Math.max(quiet, patience - 1);
        }
    }

    /**
     * A leader whose connection broke has probably failed. The next voter in ring order campaigns immediately, and the
     * others follow at staggered intervals.
     */
    @Override
    public void linkLost(String peer) {
        if (peer.equals(leader)) {
            int own = group.members.positionOf(group.self);
            int before = own > group.members.positionOf(peer) ? own - 1 : own;
            int left = 1 + group.config.apart() * Math.max(0, before);
            quiet = Math.max(quiet, Math.max(group.config.election(), patience - left));
        }
    }

    @Override
    public Role received(String from, Message message) {
        return switch (message) {
            case Message.Append append -> follow(from).append(from, append);
            case Message.Confirm confirm -> follow(from).confirm(from, confirm);
            case Message.Copy copy -> follow(from).copy(from, copy);
            case Message.Vote vote -> vote(from, vote);
            case Message.TakeOver _ -> group.mayStand() ? Candidate.stands(group) : this;
            case Message.PreVote _,
                    Message.PreVoteAnswer _,
                    Message.VoteAnswer _,
                    Message.Appended _,
                    Message.Rejected _,
                    Message.Outdated _ -> this;
        };
    }

    @Override
    public long everywhere() {
        return everywhere;
    }

    private Role vote(String from, Message.Vote vote) {
        boolean granted = leader == null && group.votesFor(from, vote.last());
        answerVote(group, from, vote, granted);
        if (granted) {
            quiet = 0;
            voted = true;
        }
        return this;
    }

    static void answerVote(Group group, String candidate, Message.Vote vote, boolean granted) {
        Message answer = new Message.VoteAnswer(group.term(), granted, group.evidenceFor(vote.last()));
        if (group.keeps(Rule.VOTE_WHEN_DURABLE)) {
            group.sendWhenStateIsDurable(candidate, answer);
        } else {
            group.send(candidate, answer);
        }
    }

    private Follower follow(String from) {
        if (leader == null) {
            return new Follower(group, from);
        }
        if (!leader.equals(from)) {
            throw new IllegalStateException("two leaders, " + leader + " and " + from + ", of " + group);
        }
        quiet = 0;
        return this;
    }

    // --- log replication

    private Follower append(String from, Message.Append message) {
        everywhere = message.everywhere();
        if (message.heals() > 0
                && message.heals() == group.replica().life()
                && !group.replica().whole()) {
            group.isWholeAgain();
        }
        // Entries up to the log start are committed and applied, so they match the leader's.
        int known = Math.clamp(
                group.log.start().index() - message.previous().index(),
                0,
                message.entries().size());
        Place previous = known == 0 ? message.previous() : group.log.start();
        boolean before = message.previous().index() + known < group.log.start().index();
        if (!before && !group.log.has(previous)) {
            reject(from, message);
            return this;
        }
        List<Entry> entries = message.entries().subList(known, message.entries().size());
        take(message.last() - entries.size(), entries);
        long verified = group.keeps(Rule.COMMIT_WHAT_WAS_VERIFIED) ? message.last() : group.log.lastIndex();
        group.commit(Math.min(message.commit(), verified));
        answer(from, message);
        return this;
    }

    private Follower confirm(String from, Message.Confirm question) {
        everywhere = question.everywhere();
        group.sendWhenStateIsDurable(from, appended(0, question.round()));
        return this;
    }

    /** Truncates only at a conflict, because a delayed message may be shorter than the log. */
    private void take(long after, List<Entry> entries) {
        int same = 0;
        while (same < entries.size() && entries.get(same).term().equals(group.log.termAt(after + same + 1))) {
            same++;
        }
        if (same < entries.size()) {
            if (after + same < group.log.lastIndex()) {
                group.cut(after + same + 1);
            }
            entries.subList(same, entries.size()).forEach(group::append);
        }
    }

    private void answer(String from, Message.Append message) {
        boolean durable = group.disk.durable() >= message.last() || !group.keeps(Rule.ANSWER_WHEN_DURABLE);
        if (message.entries().isEmpty() || durable) {
            long match = durable ? message.last() : group.disk.durable();
            group.sendWhenStateIsDurable(from, appended(match, message.round()));
        } else {
            group.sendWhenLogIsDurable(from, appended(message.last(), message.round()));
        }
    }

    private Message appended(long match, long round) {
        return new Message.Appended(group.term(), match, round, group.replica());
    }

    private void reject(String from, Message.Append message) {
        long at = message.previous().index();
        Place there = at > group.log.lastIndex() ? Place.START : group.log.firstOfTermAt(at);
        group.sendWhenStateIsDurable(
                from,
                new Message.Rejected(group.term(), at, there, group.log.lastIndex(), message.round(), group.replica()));
    }

    // --- state transfer

    private Follower copy(String from, Message.Copy copy) {
        boolean here = copy.upTo().index() <= group.commit() || group.log.has(copy.upTo());
        if (!here && !copy.upTo().equals(copying)) {
            copying = copy.upTo();
            group.ask(new Effect.Copy(from, copy.upTo()));
        }
        group.sendWhenStateIsDurable(
                from, appended(here ? Math.min(copy.upTo().index(), group.disk.durable()) : 0, copy.round()));
        return this;
    }
}
