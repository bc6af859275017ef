package io.kvcluster.raft;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An action for the host. Effects must be executed in the order in which {@link Raft#step} returns them. */
public sealed interface Effect {
    /**
     * One atomic append to the host's log. A write error must stop the process, because the state of the disk after a
     * retry is unknown.
     *
     * @param number sequence number to report in {@link Event.Persisted}; increases by one
     * @param vote the candidate that this replica voted for in the term, or null
     * @param start the position before the first retained entry
     * @param truncateFrom discard existing entries from this index on; 0 for none
     * @param first index of the first new entry, if there is one
     */
    record Persist(
            long number,
            Term term,
            @Nullable String vote,
            Message.ReplicaState replica,
            VoterHistory history,
            LogPosition start,
            long truncateFrom,
            long first,
            List<Entry> entries)
            implements Effect {
        public Persist {
            entries = List.copyOf(entries);
        }

        /** Whether both writes have the same hard state, so that only their entries differ. */
        public boolean hasSameHardState(Persist other) {
            return term.equals(other.term)
                    && Objects.equals(vote, other.vote)
                    && replica.equals(other.replica)
                    && history.equals(other.history)
                    && start.equals(other.start);
        }
    }

    record Send(String to, Message message) implements Effect {}

    /** Apply the committed entries up to this index. */
    record Commit(long upTo) implements Effect {}

    /** The reads with these tokens may proceed once the entries up to this index are applied. */
    record Readable(long index, List<Long> tokens) implements Effect {
        public Readable {
            tokens = List.copyOf(tokens);
        }
    }

    /** This replica cannot confirm these reads. They must be retried on the current leader. */
    record ReadsFailed(List<Long> tokens) implements Effect {
        public ReadsFailed {
            tokens = List.copyOf(tokens);
        }
    }

    /** The entries of an {@link Event.Propose} were not appended and never will be. */
    record Refused(Cause why) implements Effect {
        public enum Cause {
            NOT_THE_LEADER,
            OVERLOADED
        }
    }

    /**
     * Start a state transfer: fetch the peer's records as of this position or later.
     *
     * @param maySkip a commit quorum of other members has those records. The host may then report the transfer as complete at once,
     *     and fetch them while it is {@link Event.Restoring}.
     */
    record StartStateTransfer(String from, LogPosition upTo, boolean maySkip) implements Effect {}

    /** The leader or the term changed. The peer is null while no leader is known. */
    record LeaderChanged(@Nullable String peer, Term term) implements Effect {}
}
