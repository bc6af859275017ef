package io.kvcluster.node.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/**
 * The parameters that {@link RecoverySimulation} derives from a seed.
 *
 * @param base the machines, the clients and the background faults, none of which destroys data
 * @param read,write the quorums of level eventual; with a single leader, {@code write} replicas commit a write
 */
record RecoveryPlan(
        SimPlan base, Disaster disaster, int factor, int read, int write, boolean singleLeader, NodeSetup setup) {
    /** The main fault of a run. */
    enum Disaster {
        /** Up to three times, a subset of the machines loses power. Durability is Periodic. */
        POWER_LOSS,
        /** Bits flip in the logs of a subset of the machines, which then restart. */
        LOG_DAMAGE,
        /** A subset of the machines, but not all, restart with empty volumes. */
        VOLUME_LOSS,
        /** At least half of the machines are cut off. An administrator excludes them, and later they return. */
        CUT_OFF,
        FULL_DISKS,
        /** The quorums change while a member is down. */
        QUORUM_CHANGE
    }

    private static final int[] FACTORS = {1, 2, 3, 3, 3, 5};
    private static final int[] FSYNC_MILLIS = {20, 200, 1_000};
    /** Small enough that Raft groups constantly evict entries and read them back. */
    private static final int SMALL_MEMORY_BYTES = 24_000;

    private static final int KEYS = 6;
    private static final int CLIENTS = 5;
    private static final int OPERATIONS = 40;

    static RecoveryPlan of(long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L + 37);
        Disaster disaster = Disaster.values()[Math.floorMod(seed, Disaster.values().length)];
        int factor = Math.max(FACTORS[random.nextInt(FACTORS.length)], disaster == Disaster.QUORUM_CHANGE ? 2 : 1);
        boolean needsSurvivor = disaster == Disaster.VOLUME_LOSS || disaster == Disaster.CUT_OFF;
        int nodes = factor < 5 && random.nextInt(3) == 0 ? factor + 1 : factor;
        nodes = needsSurvivor ? Math.max(2, nodes) : nodes;
        boolean singleLeader = nodes == factor && random.nextBoolean();
        boolean majorities = random.nextInt(3) == 0;
        int read = majorities ? factor / 2 + 1 : 1 + random.nextInt(factor);
        int write = majorities ? factor / 2 + 1 : 1 + random.nextInt(factor);
        NodeSetup setup = disaster == Disaster.POWER_LOSS || random.nextInt(4) == 0
                ? NodeSetup.DEFAULT.periodic(FSYNC_MILLIS[random.nextInt(FSYNC_MILLIS.length)])
                : NodeSetup.DEFAULT;
        if (singleLeader && random.nextBoolean()) {
            write = switch (disaster) { // the write quorum for which the disaster is hardest
                case POWER_LOSS, LOG_DAMAGE, VOLUME_LOSS, CUT_OFF -> 1;
                case FULL_DISKS, QUORUM_CHANGE -> factor;
            };
        }
        if (seed % 5 == 0) {
            setup = setup.with(setup.groups().withMemory(SMALL_MEMORY_BYTES));
        }
        return new RecoveryPlan(base(seed, nodes, random), disaster, factor, read, write, singleLeader, setup);
    }

    private static SimPlan base(long seed, int nodes, Random random) {
        SimPlan usual = SimPlan.of(seed);
        List<Fault> harmless = new ArrayList<>(Fault.GENTLE);
        harmless.addAll(List.of(Fault.KILL, Fault.STOP));
        Collections.shuffle(harmless, random);
        return new SimPlan(
                seed,
                nodes,
                usual.loops(),
                Policy.RECOVERY,
                EnumSet.copyOf(harmless.subList(0, 1 + random.nextInt(3))),
                400 + 3 * usual.faultEveryMillis(),
                usual.clockSpreadMillis(),
                usual.driftPerMillion(),
                usual.lossPerMillion(),
                KEYS,
                CLIENTS,
                60 + random.nextInt(80),
                OPERATIONS,
                false,
                usual.repairPlan());
    }

    /** The number of replicas that hold a committed Raft entry. */
    int commitQuorum() {
        return singleLeader ? write : factor / 2 + 1;
    }

    String summary() {
        return disaster + ", replication factor " + factor + ", " + (singleLeader ? "single leader" : "leaderless")
                + ", quorums " + read + "/" + write + ", " + setup.durability() + ", " + base.summary();
    }
}
