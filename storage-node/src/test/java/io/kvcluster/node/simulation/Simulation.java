package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.proto.peer.PeerFrame;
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
    private final SimExtension extension;

    /**
     * The outcome of one run.
     *
     * @param moves whether the run included moves and healing, as in {@link MovingSimulation}
     * @param violation the first violation; empty if the run passed
     * @param answered number of operations that succeeded
     * @param epochs number of rings created
     * @param replay the variables of {@code make sim} that select the simulation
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
            List<String> trace,
            String replay) {
        static Result of(SimCluster cluster, Clients clients, boolean moves, long epochs) {
            return of(cluster, clients.operations, moves, epochs);
        }

        static Result of(SimCluster cluster, List<SimOperation> operations, boolean moves, long epochs) {
            int answered = 0;
            int unknown = 0;
            for (SimOperation operation : operations) {
                answered += operation.acknowledged() || operation.isSuccessfulRead() ? 1 : 0;
                unknown += operation.outcome instanceof Outcome.Unknown ? 1 : 0;
            }
            return new Result(
                    cluster.plan,
                    moves,
                    cluster.violation(),
                    EnumSet.copyOf(cluster.marks.isEmpty() ? EnumSet.noneOf(Mark.class) : cluster.marks),
                    operations.size(),
                    answered,
                    unknown,
                    cluster.world.nanos() / 1_000_000,
                    epochs,
                    cluster.trace.lines(),
                    replayOf(cluster.plan.policy(), moves));
        }

        private static String replayOf(Policy policy, boolean moves) {
            return switch (policy) {
                case RECOVERY -> "KIND=RECOVERY";
                case MODES -> "KIND=MODES";
                case GROUPS -> moves ? "KIND=MOVING_GROUPS" : "KIND=GROUPS";
                default -> moves ? "KIND=MOVING" : "KIND=STILL";
            };
        }

        Result withReplay(String variables) {
            return new Result(
                    plan,
                    moves,
                    violation,
                    marks,
                    operations,
                    answered,
                    unknown,
                    virtualMillis,
                    epochs,
                    trace,
                    variables);
        }

        String describe() {
            String summary = replay.equals(LinkSimulation.REPLAY)
                    ? LinkPlan.of(plan.seed()).summary()
                    : plan.policy() == Policy.RECOVERY
                            ? RecoveryPlan.of(plan.seed()).summary()
                            : plan.summary();
            return "seed " + plan.seed() + " FAILED (" + summary + ")\n  " + violation.orElse("")
                    + "\n  replay: make sim " + replay + " SEED=" + plan.seed();
        }
    }

    private Simulation(SimPlan plan, NodeComponents rules, Sabotage sabotage, SimExtension extension, boolean traced) {
        this.plan = plan;
        this.extension = extension;
        this.cluster = new SimCluster(plan, rules, extension.setup(), traced);
        cluster.sharesLogs = SimHandovers.isWantedBy(plan.seed());
        this.clients = new Clients(cluster);
        this.operator = new SimOperator(cluster);
        this.faults = new Faults(cluster, clients::watch);
        if (sabotage == Sabotage.NO_FSYNC) {
            cluster.machines.forEach(machine -> machine.disk.ignoreForceOf("log/"));
        } else if (sabotage == Sabotage.SECOND_FSYNC) {
            cluster.machines.forEach(machine -> machine.disk.retryFailedForces());
        } else if (sabotage == Sabotage.LOST_WRITES) {
            cluster.network.edit((_, _, frame) -> clients.finished() ? frame : withoutSomeWrites(frame));
        }
    }

    private static PeerFrame withoutSomeWrites(PeerFrame frame) {
        return frame.toBuilder()
                .clearMessages()
                .addAllMessages(frame.getMessagesList().stream()
                        .filter(message -> !message.hasWriteRequest() || message.getId() % 2 == 0)
                        .toList())
                .build();
    }

    /** Faults planted in the simulated disks and network, to test that the checks detect them. */
    enum Sabotage {
        NOTHING,
        NO_FSYNC,
        /** A failed fsync is retried, and the retry falsely reports success. */
        SECOND_FSYNC,
        /** Half of the writes to other replicas never arrive. This alone violates no guarantee. */
        LOST_WRITES
    }

    static Result run(long seed) {
        return run(SimPlan.of(seed), NodeComponents.PRODUCTION, Sabotage.NOTHING, false);
    }

    static Result traced(long seed) {
        return run(SimPlan.of(seed), NodeComponents.PRODUCTION, Sabotage.NOTHING, true);
    }

    static Result run(SimPlan plan, NodeComponents rules, Sabotage sabotage, boolean traced) {
        return resultOf(new Simulation(plan, rules, sabotage, SimExtension.NONE, traced));
    }

    static Result run(SimPlan plan, SimExtension extension, boolean traced) {
        return resultOf(new Simulation(plan, NodeComponents.PRODUCTION, Sabotage.NOTHING, extension, traced));
    }

    private static Result resultOf(Simulation simulation) {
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
        extension.start(cluster, clients);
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
            extension.finish(
                    cluster.serving(), history -> new Checks(history, damaged(), clockSlackNanos()).violation());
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
