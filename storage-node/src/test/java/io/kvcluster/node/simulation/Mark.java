package io.kvcluster.node.simulation;

import java.util.EnumSet;
import java.util.Set;

/**
 * Coverage markers, one for each important branch. Some seed must reach each mark; otherwise the simulation does not
 * test that branch.
 */
enum Mark {
    // Raft groups
    REFUSED_VERSION_MISMATCH,
    REFUSED_WITHOUT_LEADER,
    KEY_TAKEN_OVER,
    LEADER_CHANGED,
    SERVED_BY_LEADER,
    WEAKER_LEVEL_SERVED_BY_LEADER,
    RECORDS_INSTEAD_OF_ENTRIES,
    HEARTBEATS_BATCHED,
    ELECTED_WHILE_WARMING_UP,
    ELECTED_WHILE_PEER_WARMS_UP,
    // transactions
    COUNTER_AT_MAXIMUM,
    TXN_ENDED_UNKNOWN,
    TXN_REPLAYED,
    TXN_KEY_EXPIRED,
    TXN_CONDITION_FAILED,
    LOG_SHARED,
    TXN_RESTORED,
    // single-leader mode
    LED_BY_ONE,
    LEADERLESS_AGAIN,
    REFUSED_BY_FOLLOWER,
    COPIES_OF_A_WRITE_CHANGED,
    // watches
    WATCH_RESUMED,
    WATCH_PAUSED,
    WATCH_STALLED,
    WATCH_LISTED_AGAIN,
    WATCH_HISTORY_GONE,
    WATCH_SAW_EXPIRY,
    // backup
    ARCHIVE_CHAIN_ENDED,
    ARCHIVE_RESTORED_TO_A_TIME,
    ARCHIVE_CUT_CHECKED,
    RESTORED_INTO_A_CLUSTER,
    RESTORED_INTO_SINGLE_LEADER,
    DISK_LOST_WHILE_LOADING,
    // linked clusters
    LINK_COPIED_UNDER_FAULTS,
    LINK_SYNCHRONOUS_WRITE,
    LINK_READ_AFTER_SYNCHRONOUS_WRITE,
    LINK_REFUSED_DOWN,
    LINK_REFUSED_READ_ONLY,
    LINK_REFUSED_MULTI_WRITER_KEY,
    LINK_WRITTEN_ON_SECONDARY,
    LINK_FROM_SINGLE_LEADER,
    LINK_LATE_DUPLICATE,
    LINK_RESPONSE_LOST,
    LINK_PAUSED,
    LINK_DRAINED_UNDER_FAULTS,
    LINK_PROMOTED_WHILE_PRIMARY_RUNS,
    LINK_PROMOTED_AFTER_DESTRUCTION,

    DISASTER_LAG_CHECKED,
    DISASTER_RECOVERABLE_CHECKED,
    DISASTER_DRAINED_CHECKED,
    DISASTER_DIVERGED,
    DISASTER_DISKS_EMPTIED,
    DISASTER_CLOCKS_SET_BACK,
    DISASTER_REPLAYED_AFTER_SWITCHOVER,
    DISASTER_EXPIRED_AFTER_FAILOVER,
    DISASTER_RECREATED,
    // operations
    READ_WROTE_BACK,
    READ_WITH_DIGEST_FETCHED_VALUES,
    WRITE_FORWARDED,
    WRITE_ENDED_UNKNOWN,
    READ_ENDED_UNKNOWN,
    REFUSED_TOO_FEW_REPLICAS,
    REFUSED_WITHOUT_RING,
    REFUSED_WHILE_STARTING,
    REFUSED_DISK_FULL,
    REFUSED_LOCAL_ELSEWHERE,
    REPLICA_CANNOT_SAY,
    CONFLICT_DISCARDED,
    SIBLINGS_RETURNED,
    SIBLINGS_RESOLVED_WITH_CONTEXT,
    DELETE_THEN_ABSENT,
    EXPIRED_THEN_ABSENT,
    DEFAULT_LEVEL_USED,
    MANY_SIBLINGS,
    REFUSED_TOO_MANY_SIBLINGS,
    RESOLVER_MERGED,
    RESOLVER_FAILED,
    // rings
    RING_FROM_OPERATOR,
    RING_FROM_PEER,
    RING_OF_LAST_LIFE,
    STALE_EPOCH_REFUSED,
    REQUEST_WAITED_FOR_RING,
    DEFAULT_LEVEL_CHANGED,
    POLICY_CHANGED,
    STARTED_UNDER_MIXED_POLICIES,
    // repair
    HINT_KEPT,
    HINT_GIVEN,
    HINT_GIVEN_UP,
    EXCHANGE_FOUND_EQUAL,
    EXCHANGE_REPAIRED,
    EXCHANGE_FAILED,
    EQUAL_BY_HINTS_ALONE,
    TOMBSTONE_COLLECTED_UNDER_LOAD,
    TOMBSTONE_COLLECTED,
    WRITE_BELOW_PROMISE,
    SUSPICION_ENDED,
    DAMAGED_RECORD_REPAIRED,
    SEGMENT_COMPACTED,
    // machines
    PROCESS_KILLED,
    POWER_CUT_IN_A_CALL,
    POWER_CUT_IN_RECOVERY,
    BLACKOUT,
    OUTAGE,
    WENT_ON_WITHOUT_ONE,
    STORE_FAILED,
    PAUSED_LONGER_THAN_SUSPICION,
    CLEAN_STOP,
    START_AFTER_CLEAN_STOP,
    TAIL_COPIED,
    TAIL_CUT,
    NEW_INCARNATION,
    SEGMENT_SEALED,
    FSYNC_FAILED,
    SEGMENT_DAMAGED,
    PARTITIONS_SUSPECT,
    DISK_LOST,
    CLOCK_JUMPED_BACK,
    // network
    PARTITIONED_ONE_WAY,
    LINK_BROKEN,
    LINK_SLOW,
    PEER_SEEN_DOWN,
    STORE_THAT_NO_RING_NAMES,
    // moves and healing
    COPIED,
    ARRIVED,
    CANCELLED,
    TURNED_BACK,
    CAME_BACK,
    JOINED,
    DRAINED,
    STAYED_AFTER_ALL,
    FACTOR_CHANGED,
    QUORUMS_CHANGED,
    DISK_LOST_WHILE_MOVING,
    LOST_DISK_REPLACED,
    LOST_DISK_HEALED,
    FAILED_DISK_REPLACED,
    ANOTHER_DISK_LOST_AFTER_HEALING,
    SILENT_GIVEN_UP,
    SILENT_ALIVE_GIVEN_UP,
    BACK_AND_STAYS,
    SILENT_REPLACED_EVERYWHERE,
    GAVE_AWAY_AFTER_ITS_RETURN,
    RETURNED_AND_JOINED_ANEW,
    BRAKE_ONE_AT_A_TIME,
    BRAKE_TOO_FEW_SOUND,
    BRAKE_SO_MANY_AN_HOUR,
    // disasters and recovery
    POWER_LOST_ON_MINORITY,
    POWER_LOST_ON_MAJORITY,
    POWER_LOST_ON_ALL,
    LEADER_DAMAGED,
    LEADER_DAMAGED_WITH_WRITE_ONE,
    FOLLOWER_DAMAGED_WITH_WRITE_ONE,
    SEVERAL_LOGS_DAMAGED,
    DAMAGE_HEALED_WITHOUT_HELP,
    MAJORITY_OF_VOLUMES_LOST,
    VOLUMES_REPLACED_WITHOUT_HELP,
    RECOVERY_ASKED_BY_GROUP,
    RECOVERY_ASKED_FOR_VOLUMES,
    FORCED_RECOVERY_LEADERLESS,
    FORCED_RECOVERY_SINGLE_LEADER,
    EXCLUDED_MEMBERS_RETURNED,
    DELETED_WHILE_ALL_DISKS_FULL,
    QUORUMS_CHANGED_WHILE_MEMBER_DOWN,
    WROTE_WITH_LOWERED_QUORUM,
    RECOVERED_WITH_FACTOR_ONE,
    RECOVERED_WITH_FACTOR_TWO,
    RECOVERED_WITH_FACTOR_FIVE;

    private static final Set<Mark> GROUPS = EnumSet.of(
            REFUSED_VERSION_MISMATCH,
            REFUSED_WITHOUT_LEADER,
            KEY_TAKEN_OVER,
            LEADER_CHANGED,
            SERVED_BY_LEADER,
            WEAKER_LEVEL_SERVED_BY_LEADER,
            RECORDS_INSTEAD_OF_ENTRIES,
            HEARTBEATS_BATCHED,
            ELECTED_WHILE_WARMING_UP,
            ELECTED_WHILE_PEER_WARMS_UP);

    private static final Set<Mark> MODES = EnumSet.range(LED_BY_ONE, COPIES_OF_A_WRITE_CHANGED);

    private static final Set<Mark> FEED = EnumSet.range(WATCH_RESUMED, WATCH_SAW_EXPIRY);
    private static final Set<Mark> MOVES = EnumSet.range(COPIED, BRAKE_SO_MANY_AN_HOUR);

    private static final Set<Mark> RECOVERY = EnumSet.range(POWER_LOST_ON_MINORITY, RECOVERED_WITH_FACTOR_FIVE);

    /** Marks that take thousands of seeds to reach. The few seeds that run in every build may miss them. */
    private static final Set<Mark> RARE = EnumSet.of(
            WATCH_STALLED,
            REPLICA_CANNOT_SAY,
            REFUSED_TOO_MANY_SIBLINGS,
            TOMBSTONE_COLLECTED_UNDER_LOAD,
            SUSPICION_ENDED,
            PARTITIONS_SUSPECT,
            DAMAGED_RECORD_REPAIRED,
            TAIL_CUT,
            FSYNC_FAILED,
            STORE_FAILED,
            FAILED_DISK_REPLACED,
            ANOTHER_DISK_LOST_AFTER_HEALING,
            BRAKE_ONE_AT_A_TIME);

    /** Returns the marks for runs without moves. */
    static Set<Mark> withoutMoves() {
        Set<Mark> still = EnumSet.complementOf(EnumSet.copyOf(MOVES));
        still.removeAll(GROUPS);
        still.removeAll(transactions());
        still.removeAll(MODES);
        still.removeAll(FEED);
        still.removeAll(backup());
        still.removeAll(link());
        still.removeAll(disaster());
        still.removeAll(RECOVERY);
        return still;
    }

    /** Returns the additional marks for runs with Raft groups. */
    static Set<Mark> groups() {
        return EnumSet.copyOf(GROUPS);
    }

    /** Returns the additional marks for runs with transactions. */
    static Set<Mark> transactions() {
        return EnumSet.range(COUNTER_AT_MAXIMUM, TXN_RESTORED);
    }

    /** Returns the additional marks for runs that switch between leaderless and single-leader mode. */
    static Set<Mark> modes() {
        return EnumSet.copyOf(MODES);
    }

    /** Returns the additional marks for runs with moves. */
    static Set<Mark> moves() {
        return EnumSet.copyOf(MOVES);
    }

    /** Returns the additional marks for runs with watches. */
    static Set<Mark> feed() {
        return EnumSet.copyOf(FEED);
    }

    /** Returns the additional marks for runs with an archive. */
    static Set<Mark> backup() {
        return EnumSet.of(
                ARCHIVE_CHAIN_ENDED,
                ARCHIVE_RESTORED_TO_A_TIME,
                ARCHIVE_CUT_CHECKED,
                RESTORED_INTO_A_CLUSTER,
                RESTORED_INTO_SINGLE_LEADER,
                DISK_LOST_WHILE_LOADING);
    }

    /** Returns the additional marks for runs with two linked clusters. */
    static Set<Mark> link() {
        return EnumSet.range(LINK_COPIED_UNDER_FAULTS, LINK_PROMOTED_AFTER_DESTRUCTION);
    }

    /** Returns the marks for runs with a disaster. */
    static Set<Mark> recovery() {
        return EnumSet.copyOf(RECOVERY);
    }

    /** Returns the marks for runs that compare the status with the data. */
    static Set<Mark> disaster() {
        return EnumSet.range(DISASTER_LAG_CHECKED, DISASTER_RECREATED);
    }

    boolean isRare() {
        return RARE.contains(this);
    }
}
