package io.kvcluster.raft;

/**
 * Timeouts, in ticks, and limits.
 *
 * @param electionTimeoutTicks a follower campaigns after this time without a leader; a leader steps down after this time without a
 *     quorum
 * @param electionStaggerTicks added to the election timeout for each ring position, to avoid split votes
 * @param electionJitterTicks maximum random addition to the election timeout
 * @param heartbeatTicks heartbeat interval
 * @param maxAppendBytes maximum payload of one append; a larger entry is sent alone
 * @param maxInFlightBytes maximum unacknowledged bytes per peer
 * @param maxInFlightAppends maximum unacknowledged appends per peer
 * @param maxUncommittedBytes proposals are refused above this many uncommitted bytes
 * @param maxUncommittedEntries proposals are refused above this many uncommitted entries
 * @param retainedEntries applied entries to retain; a peer that needs older ones gets a state transfer
 * @param preferredLeaderDelayTicks delay before leadership returns to the partition's first replica
 */
public record RaftConfig(
        int electionTimeoutTicks,
        int electionStaggerTicks,
        int electionJitterTicks,
        int heartbeatTicks,
        int maxAppendBytes,
        int maxInFlightBytes,
        int maxInFlightAppends,
        int maxUncommittedBytes,
        int maxUncommittedEntries,
        int retainedEntries,
        int preferredLeaderDelayTicks) {
    /** Assumes ticks of 50 ms. */
    public static final RaftConfig DEFAULT =
            new RaftConfig(10, 2, 2, 3, 1 << 20, 4 << 20, 16, 16 << 20, 4_096, 8_192, 200);

    public RaftConfig withElectionSpread(int staggerTicks, int jitterTicks) {
        return new RaftConfig(
                electionTimeoutTicks,
                staggerTicks,
                jitterTicks,
                heartbeatTicks,
                maxAppendBytes,
                maxInFlightBytes,
                maxInFlightAppends,
                maxUncommittedBytes,
                maxUncommittedEntries,
                retainedEntries,
                preferredLeaderDelayTicks);
    }

    public RaftConfig withElectionTicks(int ticks) {
        return new RaftConfig(
                ticks,
                electionStaggerTicks,
                electionJitterTicks,
                heartbeatTicks,
                maxAppendBytes,
                maxInFlightBytes,
                maxInFlightAppends,
                maxUncommittedBytes,
                maxUncommittedEntries,
                retainedEntries,
                preferredLeaderDelayTicks);
    }

    public RaftConfig withRetainedEntries(int entries) {
        return new RaftConfig(
                electionTimeoutTicks,
                electionStaggerTicks,
                electionJitterTicks,
                heartbeatTicks,
                maxAppendBytes,
                maxInFlightBytes,
                maxInFlightAppends,
                maxUncommittedBytes,
                maxUncommittedEntries,
                entries,
                preferredLeaderDelayTicks);
    }
}
