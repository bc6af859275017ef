package io.kvcluster.raft;

/**
 * Timeouts, in ticks, and limits.
 *
 * @param election a follower campaigns after this time without a leader; a leader steps down after this time without a
 *     quorum
 * @param apart added to the election timeout for each ring position, to avoid split votes
 * @param chance maximum random addition to the election timeout
 * @param beat heartbeat interval
 * @param appendBytes maximum payload of one append; a larger entry is sent alone
 * @param inFlightBytes maximum unacknowledged bytes per peer
 * @param inFlightAppends maximum unacknowledged appends per peer
 * @param uncommittedBytes proposals are refused above this many uncommitted bytes
 * @param uncommittedEntries proposals are refused above this many uncommitted entries
 * @param keptEntries applied entries to retain; a peer that needs older ones gets a state transfer
 * @param home delay before leadership returns to the partition's first replica
 */
public record RaftConfig(
        int election,
        int apart,
        int chance,
        int beat,
        int appendBytes,
        int inFlightBytes,
        int inFlightAppends,
        int uncommittedBytes,
        int uncommittedEntries,
        int keptEntries,
        int home) {
    /** Assumes ticks of 50 ms. */
    public static final RaftConfig DEFAULT =
            new RaftConfig(10, 2, 2, 3, 1 << 20, 4 << 20, 16, 16 << 20, 4_096, 8_192, 200);

    public RaftConfig standing(int ticksApart, int ticksOfChance) {
        return new RaftConfig(
                election,
                ticksApart,
                ticksOfChance,
                beat,
                appendBytes,
                inFlightBytes,
                inFlightAppends,
                uncommittedBytes,
                uncommittedEntries,
                keptEntries,
                home);
    }

    public RaftConfig withElectionTicks(int ticks) {
        return new RaftConfig(
                ticks,
                apart,
                chance,
                beat,
                appendBytes,
                inFlightBytes,
                inFlightAppends,
                uncommittedBytes,
                uncommittedEntries,
                keptEntries,
                home);
    }

    public RaftConfig keeping(int entries) {
        return new RaftConfig(
                election,
                apart,
                chance,
                beat,
                appendBytes,
                inFlightBytes,
                inFlightAppends,
                uncommittedBytes,
                uncommittedEntries,
                entries,
                home);
    }
}
