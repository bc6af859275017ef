package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.command.Outcome;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Runs one seed with fixed members, from starting the machines to the final checks. */
final class Simulation {
    static final long RESERVED_MILLIS = 2_000;

    private final SimPlan plan;
    private final SimCluster cluster;
    private final Clients clients;
    private final SimOperator operator;
    private final Faults faults;

    /**
     * The outcome of one run.
     *
     * @param moves whether the run included moves and healing, as in {@link MovingSimulation}
     * @param violation the first violation; empty if the run passed
     * @param answered number of operations that succeeded
     * @param epochs number of rings created
     */
    record Result(
            SimPlan plan,
            boolean moves,
            Optional<String> violation,
            Set<Mark> marks,
            int operations,
            int answered,
            int unknown,
            long virtualMillis,
            long epochs,
            List<String> trace) {
        static Result of(SimCluster cluster, Clients clients, boolean moves, long epochs) {
            int answered = 0;
            int unknown = 0;
            for (SimOperation operation : clients.operations) {
                answered += operation.acknowledged() || operation.isSuccessfulRead() ? 1 : 0;
                unknown += operation.outcome instanceof Outcome.Unknown ? 1 : 0;
            }
            return new Result(
                    cluster.plan,
                    moves,
                    cluster.violation(),
                    EnumSet.copyOf(cluster.marks.isEmpty() ? EnumSet.noneOf(Mark.class) : cluster.marks),
                    clients.operations.size(),
                    answered,
                    unknown,
                    cluster.world.nanos() / 1_000_000,
                    epochs,
                    cluster.trace.lines());
        }

        String describe() {
            if (plan.policy() == Policy.RECOVERY) {
                return "seed " + plan.seed() + " FAILED ("
                        + RecoveryPlan.of(plan.seed()).summary() + ")\n  " + violation.orElse("")
                        + "\n  replay: make sim RECOVERY=1 SEED=" + plan.seed();
            }
            return "seed " + plan.seed() + " FAILED (" + plan.summary() + ")\n  " + violation.orElse("")
                    + "\n  replay: make sim MOVES=" + (moves ? 1 : 0)
                    + (plan.policy() == Policy.GROUPS ? " RAFT=1" : plan.policy() == Policy.MODES ? " MODES=1" : "")
                    + " SEED=" + plan.seed();
        }
    }

    private Simulation(SimPlan plan, NodeComponents rules, Sabotage sabotage, boolean traced) {
        this.plan = plan;
        this.cluster = new SimCluster(plan, rules, traced);
        this.clients = new Clients(cluster);
        this.operator = new SimOperator(cluster);
        this.faults = new Faults(cluster, clients::watch);
        if (sabotage == Sabotage.NO_FSYNC) {
            cluster.machines.forEach(machine -> machine.disk.ignoreForceOf("log/"));
        } else if (sabotage == Sabotage.SECOND_FSYNC) {
            cluster.machines.forEach(machine -> machine.disk.retryFailedForces());
        }
    }

    /** Faults planted in the simulated disks, to test that the checks detect them. */
    enum Sabotage {
        NOTHING,
        NO_FSYNC,
        /** A failed fsync is retried, and the retry falsely reports success. */
        SECOND_FSYNC
    }

    static Result run(long seed) {
        return run(SimPlan.of(seed), NodeComponents.PRODUCTION, Sabotage.NOTHING, false);
    }

    static Result traced(long seed) {
        return run(SimPlan.of(seed), NodeComponents.PRODUCTION, Sabotage.NOTHING, true);
    }

    static Result run(SimPlan plan, NodeComponents rules, Sabotage sabotage, boolean traced) {
        Simulation simulation = new Simulation(plan, rules, sabotage, traced);
        try {
            simulation.run();
        } catch (RuntimeException | AssertionError thrown) {
            simulation.cluster.reportViolation("the run threw", thrown);
        }
        return Result.of(simulation.cluster, simulation.clients, false, simulation.operator.epoch());
    }

    private void run() {
        cluster.trace.log("plan", plan::summary);
        cluster.machines.forEach(SimMachine::boot);
        operator.start();
        faults.start();
        clients.start();
        cluster.await("every client is done", clients::finished);
        cluster.loadEnds();
        operator.settle();
        new Ending(cluster, operator, clients, faults).run();
        if (cluster.violation().isEmpty()) {
            new Checks(clients.operations, damaged(), clockSlackNanos())
                    .violation()
                    .ifPresent(cluster::reportViolation);
        }
        if (cluster.violation().isEmpty()) {
            new ServiceCheck(cluster, cluster.serving(), operator.ring()).readAndWrite(clients.keys());
        }
    }

    private Set<String> damaged() {
        Set<String> damaged = new TreeSet<>();
        cluster.machines.stream()
                .filter(machine -> machine.lostData || machine.failed || machine.emptied)
                .forEach(machine -> damaged.add(machine.name));
        return damaged;
    }

    /**
     * Allows for clock skew and drift, and for a restarted process starting above the HLC timestamps that its
     * predecessor reserved.
     */
    private long clockSlackNanos() {
        return (plan.clockSpreadMillis() + RESERVED_MILLIS) * 1_000_000L;
    }
}
