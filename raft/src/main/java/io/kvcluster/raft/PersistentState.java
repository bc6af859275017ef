package io.kvcluster.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The durable state from which a replica starts.
 *
 * @param term the last durable term; after data loss, raised past every vote that may have been lost
 * @param vote the vote in that term, or null
 * @param start the position before the first retained entry
 * @param entries the contiguous entries after {@code start}
 * @param applied the last index that is known to be applied
 */
public record PersistentState(
        Term term,
        @Nullable String vote,
        Message.ReplicaState replica,
        VoterHistory history,
        LogPosition start,
        List<Entry> entries,
        long applied) {
    /** The state of a replica that has never taken part in the group. */
    public static final PersistentState EMPTY = new PersistentState(
            Term.NONE, null, Message.ReplicaState.INITIAL, VoterHistory.EMPTY, LogPosition.START, List.of(), 0);

    public PersistentState {
        entries = List.copyOf(entries);
    }
}
