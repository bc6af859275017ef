package io.kvcluster.node.simulation;

import java.util.List;
import java.util.random.RandomGenerator;

/** Interrupts the link at random: in one direction or both, or by pausing it. Outages outlast journals and repair intervals. */
final class LinkFaults {
    private static final long MILLIS = 1_000_000;
    private static final int MAX_OUTAGE_MILLIS = 7_000;

    private final LinkPlan plan;
    private final SimWan wan;
    private final List<LinkedCluster> clusters;
    private final RandomGenerator random;

    /** Counts the calls of {@link #stop}, which cancels the faults that are scheduled. */
    private int generation;

    LinkFaults(LinkPlan plan, SimWan wan, List<LinkedCluster> clusters) {
        this.plan = plan;
        this.wan = wan;
        this.clusters = clusters;
        this.random = wan.run.world.newRandom("link faults");
    }

    void start() {
        wan.setFaultPercent(plan.wanFaultPercent());
        after(random.nextInt(3_000), this::inject);
    }

    void stop() {
        generation++;
        wan.setFaultPercent(0);
        heal();
    }

    private void inject() {
        LinkedCluster one = clusters.get(random.nextInt(clusters.size()));
        switch (random.nextInt(6)) {
            case 0, 1 -> wan.cut();
            case 2, 3 -> wan.mute(one.cluster);
            case 4 -> wan.setLatencyMillis(50 + random.nextInt(400));
            default -> {
                one.cluster.reached(Mark.LINK_PAUSED);
                one.link.setPaused(true);
            }
        }
        after(random.nextInt(random.nextBoolean() ? 600 : MAX_OUTAGE_MILLIS), () -> {
            heal();
            after(random.nextInt(3_000), this::inject);
        });
    }

    private void heal() {
        wan.heal();
        wan.setLatencyMillis(plan.latencyMillis());
        clusters.forEach(each -> each.link.setPaused(false));
    }

    private void after(int millis, Runnable step) {
        int scheduled = generation;
        wan.run.world.at(millis * MILLIS, () -> {
            if (scheduled == generation) {
                step.run();
            }
        });
    }
}
