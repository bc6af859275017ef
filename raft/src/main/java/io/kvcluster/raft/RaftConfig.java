package io.kvcluster.raft;

/**
 * Times in ticks, and bounds.
 *
 * @param election without a leader's message a replica stands after so many, and a leader steps down after so many without answers
 * @param apart between replicas by their position in the ring, so that they seldom stand at once
 * @param chance at most so many more
 * @param beat between messages of a leader that has nothing to say
 * @param appendBytes of one message; a larger entry goes alone
 * @param inFlightBytes to one peer, not answered yet
 * @param inFlightAppends the same, in messages
 * @param uncommittedBytes in the log, beyond which proposals are refused
 * @param uncommittedEntries the same, in entries
 * @param keptEntries committed entries of which the core remembers terms and sizes; a peer that lacks older ones needs a copy
 * @param home so long somebody else leads before the first in the ring's list gets its place back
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
    /** For ticks of 50 ms. */
    public static final RaftConfig DEFAULT =
            new RaftConfig(10, 2, 2, 3, 1 << 20, 4 << 20, 16, 16 << 20, 4_096, 8_192, 200);

    /** The same with other {@link #apart} and {@link #chance}. */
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

    /** The same with another {@link #election}. */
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

    /** The same with other {@link #keptEntries}. */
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
