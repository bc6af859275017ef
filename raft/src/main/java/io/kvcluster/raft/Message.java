package io.kvcluster.raft;

import java.util.List;

/** A message between members. It may be delayed, duplicated or lost. */
public sealed interface Message {
    /** The sender's term. For a {@link PreVote} and its response, the term of the proposed election. */
    Term term();

    /** Asks whether the receiver would grant a vote. Changes no state at the receiver. */
    record PreVote(Term term, LogPosition last) implements Message {}

    record PreVoteResponse(Term term, boolean granted, Evidence evidence) implements Message {}

    record Vote(Term term, LogPosition last) implements Message {}

    record VoteResponse(Term term, boolean granted, Evidence evidence) implements Message {}

    /**
     * AppendEntries. Without entries, it is a heartbeat.
     *
     * @param commit the leader's commit index
     * @param round the latest ReadIndex round
     * @param minMatchIndex the index up to which every member holds the log durably
     * @param restoredGeneration the receiver's data generation ({@link ReplicaState#generation}) that is now fully restored; 0 for none
     */
    record Append(
            Term term,
            LogPosition previous,
            List<Entry> entries,
            long commit,
            long round,
            long minMatchIndex,
            long restoredGeneration)
            implements Message {
        public Append {
            entries = List.copyOf(entries);
        }

        long last() {
            return previous.index() + entries.size();
        }

        /** The same append with only its first entries. */
        public Append truncated(int count) {
            return new Append(
                    term, previous, entries.subList(0, count), commit, round, minMatchIndex, restoredGeneration);
        }
    }

    /**
     * A leadership check for a ReadIndex round. The follower responds as to a heartbeat, with a match index of 0. It
     * does not replace a heartbeat.
     *
     * @param minMatchIndex as in {@link Append}
     */
    record ConfirmLeader(Term term, long round, long minMatchIndex) implements Message {}

    /**
     * Accepts an append.
     *
     * @param match the last index at which the sender's durable log matches the leader's
     */
    record Appended(Term term, long match, long round, ReplicaState replica) implements Message {}

    /**
     * Rejects an append whose previous entry is missing or has another term.
     *
     * @param previousIndex the append's previous index
     * @param conflict the sender's first entry of the conflicting term, or {@link LogPosition#START} if its log is shorter
     * @param last the sender's last index
     */
    record Rejected(Term term, long previousIndex, LogPosition conflict, long last, long round, ReplicaState replica)
            implements Message {}

    /**
     * The leader has compacted entries that the receiver needs. The receiver must fetch the records as of this position
     * or later.
     *
     * @param maySkip see {@link Effect.StartStateTransfer}
     */
    record StateTransfer(Term term, LogPosition upTo, long round, boolean maySkip) implements Message {}

    /** Tells an up-to-date follower to start an election immediately (section 3.10 of the thesis). */
    record TimeoutNow(Term term) implements Message {}

    /** Responds to a message of an older term. */
    record StaleTerm(Term term) implements Message {}

    /**
     * The integrity of a replica's data.
     *
     * @param generation the data generation, which increases whenever the replica loses data
     * @param complete false from a data loss until a leader has restored the replica
     * @param restoring see {@link Event.Restoring}; always false in a disk write
     */
    record ReplicaState(long generation, boolean complete, boolean restoring) {
        public ReplicaState(long generation, boolean complete) {
            this(generation, complete, false);
        }

        public static final ReplicaState INITIAL = new ReplicaState(0, true);
    }
}
