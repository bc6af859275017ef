package io.kvcluster.node.consensus;

import io.kvcluster.raft.Event;
import io.kvcluster.raft.RaftConfig;
import java.util.Set;

/**
 * Times and bounds of groups.
 *
 * @param raft of the core
 * @param fewBytes of entries that a group keeps although every replica has them and their records. So few that entries die young: those of all
 *     groups together would fill the old generation again and again
 * @param keptBytes of entries that a group keeps for replicas that are away for a little while
 * @param mostBytes of entries that a group keeps for a replica that answers but stays behind; beyond that it gets records instead
 * @param memoryBytes budget of the node for the entries of all its groups
 * @param broken rules that a test takes away
 */
public record GroupSettings(
        RaftConfig raft, int fewBytes, int keptBytes, int mostBytes, long memoryBytes, Set<GroupRule> broken) {
    static final long TICK_MILLIS = 50;

    /**
     * The host alone gives entries up, when their records are in the copy. When a leader's process ends, the others notice it in the same moment:
     * so far apart, no two of them stand at once, which would cost another half second.
     */
    private static final RaftConfig RAFT = RaftConfig.DEFAULT.standing(3, 1).keeping(Integer.MAX_VALUE);

    public static final GroupSettings DEFAULT =
            new GroupSettings(RAFT, 16 << 10, 256 << 10, 16 << 20, 40L << 20, Set.of());

    public GroupSettings {
        broken = Set.copyOf(broken);
    }

    boolean keeps(GroupRule rule) {
        return !broken.contains(rule);
    }

    /** Who may lack entries that a group gives up when it keeps so many bytes of them. */
    Event.Lacking lacking(long bytes) {
        if (bytes > mostBytes) {
            return Event.Lacking.ANYBODY;
        }
        return bytes > keptBytes ? Event.Lacking.THE_SILENT : Event.Lacking.NOBODY;
    }

    /** The same with other bounds. */
    public GroupSettings keeping(int few, int bytes, int most) {
        return new GroupSettings(raft, few, bytes, most, memoryBytes, broken);
    }

    public GroupSettings withMemory(long bytes) {
        return new GroupSettings(raft, fewBytes, keptBytes, mostBytes, bytes, broken);
    }

    public GroupSettings withElectionTimeout(long millis) {
        RaftConfig timed = raft.withElectionTicks((int) Math.ceilDiv(millis, TICK_MILLIS));
        return new GroupSettings(timed, fewBytes, keptBytes, mostBytes, memoryBytes, broken);
    }

    /** Without a rule: for tests. */
    public GroupSettings without(GroupRule rule) {
        return new GroupSettings(raft, fewBytes, keptBytes, mostBytes, memoryBytes, Set.of(rule));
    }
}
