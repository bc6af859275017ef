package io.kvcluster.node.consensus;

/** Counts the ticks for which a replica has had no leader, or has led without a commit. */
final class GroupPulse {
    /** A group without a leader, or without commits, is reported after this time. A failover takes less. */
    private static final long UNHEALTHY_TICKS = 3_000 / GroupSettings.TICK_MILLIS;

    private final int electionTimeoutTicks;
    private int leaderlessTicks;
    private int stalledTicks;
    private long appliedAtLastTick;

    GroupPulse(GroupSettings settings) {
        this.electionTimeoutTicks = settings.raft().electionTimeoutTicks();
    }

    /** @param awaitsCommit whether this replica leads, and has pending entries or too few followers */
    void tick(boolean hasLeader, long applied, boolean awaitsCommit) {
        leaderlessTicks = hasLeader ? 0 : leaderlessTicks + 1;
        stalledTicks = awaitsCommit && applied == appliedAtLastTick ? stalledTicks + 1 : 0;
        appliedAtLastTick = applied;
    }

    boolean hasFailedElection() {
        return leaderlessTicks > electionTimeoutTicks;
    }

    boolean isLeaderless() {
        return leaderlessTicks >= unhealthyTicks();
    }

    boolean isStalled() {
        return stalledTicks >= unhealthyTicks();
    }

    private long unhealthyTicks() {
        return Math.max(UNHEALTHY_TICKS, 3L * electionTimeoutTicks);
    }
}
