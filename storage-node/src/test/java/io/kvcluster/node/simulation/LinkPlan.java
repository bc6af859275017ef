package io.kvcluster.node.simulation;

import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.ring.change.DesiredLink;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The parameters of a {@link LinkSimulation}, derived from its seed.
 *
 * @param prefixes the multi-writer prefixes
 * @param synchronousPercent the share of writes that request synchronous replication
 * @param synchronousDefault whether the ring's default for writes is synchronous
 * @param copiesUnderFaults whether the faults start before the link is created
 * @param wanFaultPercent see {@link SimWan#setFaultPercent}
 */
record LinkPlan(
        Side primary,
        Side secondary,
        List<String> prefixes,
        int synchronousPercent,
        boolean synchronousDefault,
        boolean copiesUnderFaults,
        int latencyMillis,
        int wanFaultPercent,
        End end) {
    /** Follows the kind's prefix in the name of a multi-writer key. */
    static final String MULTI = "multi-";

    private static final List<Policy> POLICIES = List.of(
            Policy.LAST_WRITER_WINS,
            Policy.LAST_WRITER_WINS,
            Policy.LAST_WRITER_WINS,
            Policy.GROUPS,
            Policy.GROUPS,
            Policy.GROUPS,
            Policy.MODES,
            Policy.SIBLINGS,
            Policy.SIBLINGS,
            Policy.CUSTOM);

    enum End {
        /** The link stays, and both clusters become equal. */
        CONVERGENCE,
        /** The secondary is promoted without the primary, which keeps accepting writes or returns later. */
        FAILOVER,
        /** The secondary is promoted as soon as the read-only primary reports that it is drained. */
        SWITCHOVER
    }

    /**
     * @param moves whether the members, the replication factor and the quorums change
     * @param heals whether unreachable members and failed disks are replaced
     */
    record Side(SimPlan plan, int factor, boolean moves, boolean heals, FeedSettings feed) {
        private static Side of(long seed, Random random, Policy policy, int clockSpreadMillis, int clients) {
            SimPlan base = SimPlan.of(random.nextLong());
            boolean moves = policy == Policy.MODES || random.nextInt(5) < 2;
            boolean heals = moves && random.nextBoolean();
            int factor = moves ? 3 : List.of(1, 2, 2, 3, 3, 3, 3, 5).get(random.nextInt(8));
            Set<Fault> faults = EnumSet.of(Fault.KILL);
            faults.addAll(base.faults());
            if (random.nextInt(3) == 0) {
                faults.add(Fault.LOST_DISK);
            }
            if (!heals) {
                faults.remove(Fault.FSYNC_ERROR); // a failed store would never be replaced
            }
            if (factor == 1) {
                faults.removeAll(Fault.DATA_LOSS);
            }
            int nodes = Math.max(factor, (moves ? 3 : factor) + random.nextInt(2) - factor / 5);
            SimPlan plan = new SimPlan(
                    seed,
                    nodes,
                    base.loops(),
                    policy,
                    faults,
                    300 + 3 * base.faultEveryMillis(),
                    clockSpreadMillis,
                    base.driftPerMillion(),
                    base.lossPerMillion(),
                    base.keys(),
                    clients,
                    120 + base.thinkMillis(),
                    30,
                    false,
                    SimPlan.RepairPlan.of(random, clockSpreadMillis));
            return new Side(plan, factor, moves, heals, FeedSimulation.settings(random));
        }

        String summary() {
            return "factor " + factor + (moves ? ", moves" : "") + (heals ? ", healing" : "") + ", " + plan.summary();
        }
    }

    static LinkPlan of(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Policy policy = POLICIES.get(random.nextInt(POLICIES.size()));
        int clockSpreadMillis = random.nextInt(3) == 0 ? 0 : random.nextInt(SimPlan.MAX_CLOCK_SPREAD_MILLIS + 1);
        return new LinkPlan(
                Side.of(seed, random, policy, clockSpreadMillis, 4),
                Side.of(seed, random, policy.hasGroups() ? Policy.LAST_WRITER_WINS : policy, clockSpreadMillis, 3),
                prefixes(policy, random.nextInt(8)),
                List.of(0, 20, 50).get(random.nextInt(3)),
                random.nextInt(6) == 0,
                random.nextBoolean(),
                1 + random.nextInt(30),
                random.nextInt(3) == 0 ? 0 : random.nextInt(10),
                List.of(End.CONVERGENCE, End.FAILOVER, End.CONVERGENCE, End.SWITCHOVER)
                        .get((int) (seed % 4)));
    }

    private static List<String> prefixes(Policy policy, int dice) {
        if (policy == Policy.MODES || dice < 4) {
            return List.of();
        }
        return dice == 4 && !policy.hasGroups()
                ? List.of("")
                : Stream.of(KeyKind.values()).map(kind -> kind.key(MULTI)).toList();
    }

    Policy policy() {
        return primary.plan().policy();
    }

    boolean isMultiWriter(String key) {
        return prefixes.stream().anyMatch(key::startsWith);
    }

    DesiredLink linkTo(String site) {
        DesiredLink link = Site.linkTo(site, prefixes);
        return new DesiredLink(link.address(), prefixes, synchronousDefault, link.bytesPerSecond(), false);
    }

    String summary() {
        return end + ", " + (prefixes.isEmpty() ? "no" : prefixes.size() == 1 ? "only" : "some")
                + " multi-writer keys, "
                + synchronousPercent + "% synchronous" + (synchronousDefault ? " and by default" : "")
                + (copiesUnderFaults ? ", copy under faults" : "") + ", latency " + latencyMillis + " ms, "
                + wanFaultPercent
                + "% lost or repeated; primary: " + primary.summary() + "; secondary: " + secondary.summary();
    }
}
