package io.kvcluster.node.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * The parameters of a run, derived from its seed.
 *
 * @param nodes number of machines; every key has three replicas, or fewer if there are fewer machines
 * @param loops event loops per node
 * @param faults the kinds of faults to inject
 * @param faultEveryMillis mean time between two faults
 * @param clockSpreadMillis maximum skew between wall clocks
 * @param driftPerMillion maximum clock drift
 * @param lossPerMillion rate of frames that need a retransmission
 * @param keys number of keys; fewer keys mean more contention
 * @param thinkMillis maximum pause between two operations of a client
 * @param leaveOneOffline whether one machine stays down for a while after the faults, during which the others must make
 *     progress
 */
record SimPlan(
        long seed,
        int nodes,
        int loops,
        Policy policy,
        Set<Fault> faults,
        int faultEveryMillis,
        int clockSpreadMillis,
        int driftPerMillion,
        int lossPerMillion,
        int keys,
        int clients,
        int thinkMillis,
        int operationsPerClient,
        boolean leaveOneOffline,
        RepairPlan repairPlan) {
    /** Maximum simulated clock skew. A cluster is guaranteed to work with up to 2 s. */
    static final int MAX_CLOCK_SPREAD_MILLIS = 1_500;

    private static final int[] THINK_MILLIS = {3, 10, 40, 120};

    /**
     * Settings of anti-entropy repair and hinted handoff.
     *
     * @param repairIntervalMillis interval between periodic repair sessions
     * @param coverLagMillis repair covers only records older than this
     * @param hintWindowMillis hints older than this are discarded
     * @param hints maximum number of hints per target machine
     */
    record RepairPlan(int repairIntervalMillis, int coverLagMillis, int hintWindowMillis, int hints) {
        /** An interval long enough that a run has only triggered repair sessions, as with the production setting. */
        static final int LONG_INTERVAL_MILLIS = 600_000;

        static final RepairPlan DEFAULT = new RepairPlan(LONG_INTERVAL_MILLIS, 64_000, 3 * 3_600_000, 100);

        /**
         * Draws random settings. As in production, the cover lag is at least the longest deadline plus twice the clock
         * skew, so repair covers no record that a request in flight may have seen. Otherwise a read could be stale if
         * its first response is old and its second follows a tombstone collection.
         */
        static RepairPlan of(Random random, int clockSpreadMillis) {
            int least = LONGEST_DEADLINE_MILLIS + 2 * clockSpreadMillis;
            boolean eager = random.nextInt(3) == 0;
            return new RepairPlan(
                    eager
                            ? 50 + random.nextInt(200)
                            : random.nextBoolean() ? LONG_INTERVAL_MILLIS : 100 + random.nextInt(2_000),
                    least + random.nextInt(eager ? 50 : 500),
                    random.nextInt(3) == 0 ? 500 + random.nextInt(1_000) : 3 * 3_600_000,
                    random.nextInt(3) == 0 ? 1 + random.nextInt(4) : 100);
        }
    }

    /** The longest deadline of a client request, including the latency to the node. */
    static final int LONGEST_DEADLINE_MILLIS = 700;

    static SimPlan of(long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L + 7);
        boolean gentle = random.nextInt(4) == 0;
        List<Fault> all = new ArrayList<>(gentle ? Fault.GENTLE : List.of(Fault.values()));
        Collections.shuffle(all, random);
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        faults.addAll(all.subList(0, 2 + random.nextInt(5)));
        int nodes = random.nextInt(4) == 0 ? 5 : 3;
        int loops = 1 + random.nextInt(2);
        Policy policy = policy(random.nextInt(10));
        int faultEveryMillis = 60 + random.nextInt(400);
        int clockSpreadMillis = random.nextInt(3) == 0 ? 0 : random.nextInt(MAX_CLOCK_SPREAD_MILLIS + 1);
        return new SimPlan(
                seed,
                nodes,
                loops,
                policy,
                faults,
                faultEveryMillis,
                clockSpreadMillis,
                random.nextInt(3) == 0 ? 0 : random.nextInt(500),
                random.nextInt(3) == 0 ? 0 : random.nextInt(20_000),
                1 + random.nextInt(6),
                6 + random.nextInt(6),
                THINK_MILLIS[random.nextInt(THINK_MILLIS.length)],
                30,
                random.nextInt(4) == 0,
                RepairPlan.of(random, clockSpreadMillis));
    }

    /** Returns this plan with a different policy. */
    SimPlan withPolicy(Policy other) {
        return new SimPlan(
                seed,
                nodes,
                loops,
                other,
                faults,
                faultEveryMillis,
                clockSpreadMillis,
                driftPerMillion,
                lossPerMillion,
                keys,
                clients,
                thinkMillis,
                operationsPerClient,
                leaveOneOffline,
                repairPlan);
    }

    private static Policy policy(int dice) {
        return switch (dice) {
            case 0, 1 -> Policy.SIBLINGS;
            case 2 -> Policy.CUSTOM;
            case 3, 4 -> Policy.CHANGING;
            default -> Policy.LAST_WRITER_WINS;
        };
    }

    String summary() {
        return nodes + " nodes, " + loops + " loops, " + policy + ", clocks " + clockSpreadMillis + " ms apart, drift "
                + driftPerMillion + " ppm, loss " + lossPerMillion + " ppm, " + clients + " clients on " + keys
                + " keys with pauses up to " + thinkMillis + " ms, faults " + faults + " every " + faultEveryMillis
                + " ms" + (leaveOneOffline ? ", one away at the end" : "") + ", exchanges every "
                + repairPlan.repairIntervalMillis() + " ms, cover lag " + repairPlan.coverLagMillis()
                + " ms, hint window "
                + repairPlan.hintWindowMillis() + " ms, " + repairPlan.hints() + " hints";
    }
}
