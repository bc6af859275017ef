package io.kvcluster.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica's disk has of its group when the process starts.
 *
 * @param term that was last made durable; after damage its election is raised past every vote that may be lost
 * @param vote in that term; null for none
 * @param start the place before the first entry that is kept
 * @param entries from there on, without a gap
 * @param applied index up to which records are known to be applied
 */
public record Stored(
        Term term,
        @Nullable String vote,
        Message.Replica replica,
        VoterHistory history,
        Place start,
        List<Entry> entries,
        long applied) {
    /** A replica that never heard of the group. */
    public static final Stored NOTHING =
            new Stored(Term.NONE, null, Message.Replica.SOUND, VoterHistory.EMPTY, Place.START, List.of(), 0);

    public Stored {
        entries = List.copyOf(entries);
    }
}
