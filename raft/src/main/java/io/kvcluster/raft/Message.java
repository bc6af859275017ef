package io.kvcluster.raft;

import java.util.List;

/** From one member of the group to another. May arrive late, twice or never. */
public sealed interface Message {
    /** Of the sender; of a {@link PreVote} and its answer the one that it would stand in. */
    Term term();

    /** "Would you vote for me?" Changes nothing at the receiver. */
    record PreVote(Term term, Place last) implements Message {}

    record PreVoteAnswer(Term term, boolean granted, Evidence evidence) implements Message {}

    record Vote(Term term, Place last) implements Message {}

    record VoteAnswer(Term term, boolean granted, Evidence evidence) implements Message {}

    /**
     * Entries that follow a place; without any it says that the leader is there.
     *
     * @param commit the greatest committed index that the leader knew
     * @param round the newest question to all members whether this leader still leads
     * @param everywhere index up to which every member durably holds the entries
     * @param heals the life ({@link Replica#life}) in which the receiver holds again all that it may have lost; 0 for none
     */
    record Append(Term term, Place previous, List<Entry> entries, long commit, long round, long everywhere, long heals)
            implements Message {
        public Append {
            entries = List.copyOf(entries);
        }

        long last() {
            return previous.index() + entries.size();
        }

        /** The same append with only its first entries. */
        public Append truncated(int count) {
            return new Append(term, previous, entries.subList(0, count), commit, round, everywhere, heals);
        }
    }

    /**
     * "Do you still follow me?", for reads. It is answered as an append without entries is, with a match of 0, and takes the place of none.
     *
     * @param everywhere as in {@link Append}
     */
    record Confirm(Term term, long round, long everywhere) implements Message {}

    /** @param match up to which index the sender durably holds what the leader has */
    record Appended(Term term, long match, long round, Replica replica) implements Message {}

    /**
     * The sender lacks the entry that an append follows, or has another one there.
     *
     * @param at the index that the append followed
     * @param there the first entry of the sender's log with the term that it has at that index; {@link Place#START} if it has none there
     * @param last index of its last entry
     */
    record Rejected(Term term, long at, Place there, long last, long round, Replica replica) implements Message {}

    /** The leader does not have the entries any more that the receiver lacks: it needs records, as they are at this place or later. */
    record Copy(Term term, Place upTo, long round) implements Message {}

    /** "Stand for election now": the receiver has all that the leader has. */
    record TakeOver(Term term) implements Message {}

    /** Answer to a message of an older term. */
    record Outdated(Term term) implements Message {}

    /**
     * The state of a replica's records.
     *
     * @param life grows each time that it lost some
     * @param whole it holds again all that it may have lost
     */
    record Replica(long life, boolean whole) {
        public static final Replica SOUND = new Replica(0, true);
    }
}
