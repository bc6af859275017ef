package io.kvcluster.node.simulation;

import java.util.List;

/**
 * The kinds of injected faults. Each seed enables a subset, so that frequent combinations do not crowd out rare ones.
 */
enum Fault {
    KILL,
    POWER_CUT,
    /** All machines lose power simultaneously. */
    BLACKOUT,
    STOP,
    /** A machine is off until the faults stop. */
    OUTAGE,
    PAUSE,
    PARTITION,
    PARTITION_ONE_WAY,
    BREAK_LINKS,
    SLOW_LINK,
    CLOCK_JUMP,
    SLOW_DISK,
    FULL_DISK,
    FSYNC_ERROR,
    BIT_FLIP,
    LOST_DISK;

    /** Faults that destroy durable data. */
    static final List<Fault> DATA_LOSS = List.of(FSYNC_ERROR, BIT_FLIP, LOST_DISK);

    /** Faults that terminate no process and cause no write to be refused. */
    static final List<Fault> GENTLE =
            List.of(PAUSE, PARTITION, PARTITION_ONE_WAY, BREAK_LINKS, SLOW_LINK, CLOCK_JUMP, SLOW_DISK);
}
