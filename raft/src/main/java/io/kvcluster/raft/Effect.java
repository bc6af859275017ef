package io.kvcluster.raft;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What the host has to do, in the order of the list that {@link Raft#step} returns. */
public sealed interface Effect {
    /**
     * One append to the host's log, with everything in it or nothing. An error ends the process: nobody knows what a second try would
     * make durable.
     *
     * @param number for {@link Event.Persisted}; grows by one
     * @param vote for whom this replica voted in the term; null for nobody
     * @param start the place before the first entry that counts
     * @param cutFrom entries from this index on are void; 0 for none
     * @param first index of the first new entry, when there are any
     */
    record Persist(
            long number,
            Term term,
            @Nullable String vote,
            Message.Replica replica,
            VoterHistory history,
            Place start,
            long cutFrom,
            long first,
            List<Entry> entries)
            implements Effect {
        public Persist {
            entries = List.copyOf(entries);
        }

        /** Only the entries differ. */
        public boolean promisesTheSame(Persist other) {
            return term.equals(other.term)
                    && Objects.equals(vote, other.vote)
                    && replica.equals(other.replica)
                    && history.equals(other.history)
                    && start.equals(other.start);
        }
    }

    record Send(String to, Message message) implements Effect {}

    /** Entries up to this index are committed: apply them. */
    record Commit(long upTo) implements Effect {}

    /** The operations may read as soon as entries up to this index are applied. */
    record Readable(long index, List<Long> tokens) implements Effect {
        public Readable {
            tokens = List.copyOf(tokens);
        }
    }

    /** This replica cannot confirm these reads: whoever leads now can. */
    record Lost(List<Long> tokens) implements Effect {
        public Lost {
            tokens = List.copyOf(tokens);
        }
    }

    /** The entries of a {@link Event.Propose} are not in the log, and never will be. */
    record Refused(Why why) implements Effect {
        public enum Why {
            NOT_THE_LEADER,
            OVERLOADED
        }
    }

    /** Get from the peer the records as they are at this place, or later. */
    record Copy(String from, Place upTo) implements Effect {}

    /** Who leads in the present term; null while nobody is known to. */
    record Leader(@Nullable String peer, Term term) implements Effect {}
}
