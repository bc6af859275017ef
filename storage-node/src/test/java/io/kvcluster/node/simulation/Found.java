package io.kvcluster.node.simulation;

import java.util.EnumSet;

/**
 * Plans that once exposed a bug. Each is written out in full, so that changes to {@link SimPlan#of} do not affect it.
 */
enum Found {
    /**
     * A read at all returned a value that only one replica held. The next read, at quorum, did not contact that
     * replica.
     */
    READ_AT_ALL_KEPT_BY_ONE_REPLICA(new SimPlan(
            41,
            3,
            1,
            Policy.LAST_WRITER_WINS,
            EnumSet.of(Fault.STOP, Fault.BREAK_LINKS, Fault.SLOW_DISK, Fault.FULL_DISK),
            217,
            1480,
            0,
            0,
            4,
            7,
            120,
            30,
            false,
            SimPlan.RepairPlan.DEFAULT)),
    /**
     * A full disk refused the coordinator's own append after the record had been sent to the other replicas. The
     * coordinator forgot the dot, and the context of its next write to the key covered it. Under Siblings, this lost an
     * acknowledged write.
     */
    WHAT_A_FULL_DISK_REFUSED_WAS_COVERED_BY_THE_NEXT_STAMP(new SimPlan(
            157,
            5,
            1,
            Policy.SIBLINGS,
            EnumSet.of(Fault.SLOW_DISK, Fault.FULL_DISK, Fault.FSYNC_ERROR),
            140,
            457,
            0,
            0,
            3,
            10,
            120,
            30,
            false,
            SimPlan.RepairPlan.DEFAULT)),
    THE_SAME_WITH_THREE_NODES(new SimPlan(
            186,
            3,
            2,
            Policy.SIBLINGS,
            EnumSet.of(Fault.FULL_DISK, Fault.FSYNC_ERROR, Fault.BIT_FLIP),
            153,
            823,
            0,
            0,
            3,
            11,
            120,
            30,
            false,
            SimPlan.RepairPlan.DEFAULT)),
    /**
     * The quorums changed while a suspect replica was being repaired. It forgot its completed repair sessions and
     * started no new one for 10 minutes.
     */
    A_RING_CAME_WHILE_A_REPLICA_WAS_HEALED(new SimPlan(
            893,
            3,
            2,
            Policy.CUSTOM,
            EnumSet.of(Fault.KILL, Fault.PARTITION, Fault.PARTITION_ONE_WAY, Fault.BIT_FLIP),
            69,
            0,
            177,
            0,
            5,
            8,
            120,
            30,
            false,
            new SimPlan.RepairPlan(SimPlan.RepairPlan.LONG_INTERVAL_MILLIS, 1_498, 3 * 3_600_000, 1))),
    /**
     * A damaged record had a sibling that no other replica held, so repair sessions of its partition failed forever.
     */
    NOBODY_COULD_REPLACE_A_DAMAGED_RECORD(new SimPlan(
            307,
            3,
            2,
            Policy.SIBLINGS,
            EnumSet.of(
                    Fault.BLACKOUT, Fault.STOP, Fault.OUTAGE, Fault.PARTITION_ONE_WAY, Fault.FULL_DISK, Fault.BIT_FLIP),
            97,
            1_085,
            448,
            4_431,
            2,
            8,
            120,
            30,
            true,
            new SimPlan.RepairPlan(SimPlan.RepairPlan.LONG_INTERVAL_MILLIS, 556, 3 * 3_600_000, 1))),
    /**
     * The last repair session sent the watermark to only two of three replicas. The third kept an expired key until its
     * next session, 10 minutes later.
     */
    ONE_REPLICA_HEARD_NOTHING_OF_THE_WATERMARK(new SimPlan(
            4637,
            3,
            2,
            Policy.LAST_WRITER_WINS,
            EnumSet.of(Fault.PARTITION, Fault.FULL_DISK),
            222,
            0,
            422,
            0,
            5,
            6,
            120,
            30,
            false,
            new SimPlan.RepairPlan(SimPlan.RepairPlan.LONG_INTERVAL_MILLIS, 669, 3 * 3_600_000, 2))),
    /** A write at local was acknowledged by another replica's disk after the coordinator's own had refused it. */
    LOCAL_WAS_ACKNOWLEDGED_BY_ANOTHER_DISK(new SimPlan(
            702,
            3,
            1,
            Policy.CHANGING,
            EnumSet.of(Fault.KILL, Fault.POWER_CUT, Fault.OUTAGE, Fault.PARTITION, Fault.BREAK_LINKS, Fault.FULL_DISK),
            368,
            1_478,
            0,
            0,
            5,
            11,
            120,
            30,
            false,
            new SimPlan.RepairPlan(109, 286, 1_184, 100))),
    /**
     * The policy changed from Siblings to last-writer-wins. Two replicas reduced a key to a tombstone and collected it.
     * The third kept the siblings, and the other two rejected them during repair.
     */
    ONE_REPLICA_KEPT_WHAT_OTHERS_HAD_SETTLED_AND_COLLECTED(new SimPlan(
            815,
            3,
            1,
            Policy.CHANGING,
            EnumSet.of(Fault.BREAK_LINKS, Fault.CLOCK_JUMP),
            152,
            1_183,
            198,
            4_772,
            3,
            7,
            120,
            30,
            true,
            new SimPlan.RepairPlan(103, 54, 3 * 3_600_000, 100)));

    final SimPlan plan;

    Found(SimPlan plan) {
        this.plan = plan;
    }
}
