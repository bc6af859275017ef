package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Limits;
import io.kvcluster.raft.Event;
import io.kvcluster.raft.RaftConfig;
import java.util.concurrent.TimeUnit;

/**
 * Timeouts and memory limits of the Raft groups.
 *
 * @param minRetainedBytes entry bytes that a group retains even if every replica has stored them. The value is small so that
 *     entries die young; otherwise all groups together would repeatedly fill the old generation
 * @param retainedBytesForUnreachable entry bytes per partition that a group retains for unreachable replicas
 * @param maxRetainedBytes entry bytes that a group retains for a reachable but lagging replica, which gets a state transfer
 *     beyond that
 * @param memoryBytes the node's memory budget for the entries of all groups
 * @param receiptMillis how long the receipt of a request is kept
 */
public record GroupSettings(
        RaftConfig raft,
        int minRetainedBytes,
        int retainedBytesForUnreachable,
        int maxRetainedBytes,
        long memoryBytes,
        long receiptMillis) {
    public static final long TICK_MILLIS = 50;

    /** An election takes several round trips and disk writes. */
    private static final int DELAYS_PER_ELECTION_TIMEOUT = 10;

    private static final int MAX_TIMEOUT_FACTOR = 4;

    /**
     * Only the host compacts the log, once the records are stored. All followers notice a leader's exit at the same
     * moment, so the election stagger is wide enough to avoid a split vote, which would cost another half second.
     */
    private static final RaftConfig RAFT =
            RaftConfig.DEFAULT.withElectionSpread(3, 1).withRetainedEntries(Integer.MAX_VALUE);

    public static final GroupSettings DEFAULT =
            new GroupSettings(RAFT, 16 << 10, 256 << 10, 16 << 20, 40L << 20, Limits.RECEIPT_MILLIS);

    /** The members that compaction may leave behind when a log with this many partitions retains this many bytes. */
    Event.LeftBehind leftBehindAt(long bytes, int partitions) {
        if (bytes > maxRetainedBytes) {
            return Event.LeftBehind.ANY;
        }
        return bytes > (long) partitions * retainedBytesForUnreachable
                ? Event.LeftBehind.UNRESPONSIVE
                : Event.LeftBehind.NONE;
    }

    /** The factor for the election timeout while messages are delayed by this much. */
    int timeoutFactorAt(long delayNanos) {
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(raft.electionTimeoutTicks() * TICK_MILLIS);
        return Math.clamp(Math.ceilDiv(DELAYS_PER_ELECTION_TIMEOUT * delayNanos, timeoutNanos), 1, MAX_TIMEOUT_FACTOR);
    }

    public GroupSettings withRetention(int few, int bytes, int most) {
        return new GroupSettings(raft, few, bytes, most, memoryBytes, receiptMillis);
    }

    public GroupSettings withMemory(long bytes) {
        return new GroupSettings(
                raft, minRetainedBytes, retainedBytesForUnreachable, maxRetainedBytes, bytes, receiptMillis);
    }

    public GroupSettings withElectionTimeout(long millis) {
        RaftConfig timed = raft.withElectionTicks((int) Math.ceilDiv(millis, TICK_MILLIS));
        return new GroupSettings(
                timed, minRetainedBytes, retainedBytesForUnreachable, maxRetainedBytes, memoryBytes, receiptMillis);
    }

    public GroupSettings withReceiptMillis(long millis) {
        return new GroupSettings(
                raft, minRetainedBytes, retainedBytesForUnreachable, maxRetainedBytes, memoryBytes, millis);
    }
}
