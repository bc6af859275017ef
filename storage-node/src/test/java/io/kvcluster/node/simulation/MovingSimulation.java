package io.kvcluster.node.simulation;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.ring.Ring;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Runs one seed like {@link Simulation}, but machines also join, leave and lose their disks, and the production ring
 * state machine moves the partitions.
 *
 * <p>If disks are lost one at a time, every value that was acknowledged or read by at least a write quorum must
 * survive. The next disk may be lost once the cluster has recovered: the lost store has left the ring, and every member
 * is reachable and has no suspect replica.
 *
 * <p>Writes at {@code one} and {@code local} may be lost with a disk, or with a store that was replaced while
 * unreachable. Apart from that, no number of unreachable, stopped, paused or partitioned machines may cause data loss.
 */
final class MovingSimulation {
    private static final long SECONDS = 1_000_000_000L;
    private static final long LIVENESS_SECONDS = 120;
    private static final int OPERATIONS = 70;
    private static final int OPERATIONS_WITH_SLOW_MOVES = 150;

    private final SimCluster cluster;
    private final Clients clients;
    private final MovingOperator operator;
    private final Faults faults;
    private final SimExtension extension;

    private MovingSimulation(SimPlan plan, MoveFault fault, SimExtension extension, boolean traced) {
        this.extension = extension;
        this.cluster = new SimCluster(plan, fault.components(), extension.setup(), traced);
        cluster.sharesLogs = SimHandovers.isWantedBy(plan.seed());
        cluster.replacesMembers = replacesMembers(plan.seed());
        cluster.machines.forEach(machine -> machine.receivesMoves = true);
        this.clients = new Clients(cluster);
        this.operator = new MovingOperator(cluster, fault, hasSlowMoves(plan.seed()));
        this.faults = new Faults(cluster, clients::watch);
    }

    static Simulation.Result run(long seed, MoveFault fault, boolean traced) {
        return run(plan(seed), fault, traced);
    }

    static Simulation.Result run(SimPlan plan, MoveFault fault, boolean traced) {
        return resultOf(new MovingSimulation(plan, fault, SimExtension.NONE, traced));
    }

    static Simulation.Result run(SimPlan plan, SimExtension extension, boolean traced) {
        return resultOf(new MovingSimulation(plan, MoveFault.NONE, extension, traced));
    }

    private static Simulation.Result resultOf(MovingSimulation simulation) {
        try {
            simulation.run();
        } catch (RuntimeException | AssertionError thrown) {
            simulation.cluster.reportViolation("the run threw", thrown);
        }
        Ring ring = simulation.operator.ring();
        return Simulation.Result.of(simulation.cluster, simulation.clients, true, ring == null ? 0 : ring.epoch());
    }

    /** Runs are longer and slower than those without moves, because each move takes several seconds. */
    static SimPlan plan(long seed) {
        SimPlan base = SimPlan.of(seed);
        EnumSet<Fault> faults = EnumSet.copyOf(base.faults());
        if (!replacesMembers(seed)) {
            faults.remove(Fault.FSYNC_ERROR); // without healing, a permanently failed store would never be replaced
        } else if (seed % 2 == 0) {
            faults.add(Fault.OUTAGE);
        }
        if (seed % 3 == 0) {
            faults.add(Fault.LOST_DISK);
        }
        if (faults.isEmpty()) {
            faults.add(Fault.KILL);
        }
        boolean lingers = hasSlowMoves(seed);
        if (lingers) {
            faults.add(Fault.SLOW_LINK);
            faults.add(Fault.PARTITION_ONE_WAY);
        }
        return new SimPlan(
                seed,
                3 + (int) (seed / 4 % (replacesMembers(seed) ? 3 : 2)),
                base.loops(),
                lingers ? Policy.LAST_WRITER_WINS : base.policy(),
                faults,
                lingers ? 200 : 200 + 2 * base.faultEveryMillis(),
                base.clockSpreadMillis(),
                base.driftPerMillion(),
                base.lossPerMillion(),
                lingers ? 2 : base.keys(),
                6,
                lingers ? 40 : 60 + base.thinkMillis() * 2,
                lingers ? OPERATIONS_WITH_SLOW_MOVES : OPERATIONS,
                false,
                base.repairPlan());
    }

    /**
     * Whether moves are slow, as in one of four runs. The operator then reconciles rarely and mostly changes the
     * replication factor, while many clients contend for two keys over slow links. A read result needs to be on only
     * one of two replicas, but on two of three. Reads therefore find values that one replica set holds and the other
     * does not.
     */
    private static boolean hasSlowMoves(long seed) {
        return seed % 4 == 1;
    }

    /** Whether unreachable members are replaced. */
    private static boolean replacesMembers(long seed) {
        return !hasSlowMoves(seed);
    }

    private void run() {
        cluster.trace.log("plan", cluster.plan::summary);
        cluster.machines.forEach(SimMachine::boot);
        operator.start();
        await(
                "every machine has a ring",
                LIVENESS_SECONDS,
                () -> cluster.machines.stream().allMatch(machine -> machine.ring() != null));
        faults.start();
        extension.start(cluster, clients);
        clients.start();
        await("every client is done", 5 * LIVENESS_SECONDS, clients::finished);
        faults.stop(Optional.empty());
        operator.settle();
        Convergence convergence = new Convergence(cluster, operator);
        await(
                "every move has finished and the replicas match the ring",
                LIVENESS_SECONDS,
                () -> convergence.obstacle().isEmpty());
        readEverything();
        if (cluster.violation().isEmpty()) {
            new Checks(clients.operations, damaged(), clockSlackNanos())
                    .violation()
                    .ifPresent(cluster::reportViolation);
        }
        if (cluster.violation().isEmpty()) {
            extension.finish(
                    cluster.members(), history -> new Checks(history, damaged(), clockSlackNanos()).violation());
        }
        if (cluster.violation().isEmpty()) {
            new ServiceCheck(cluster, cluster.members(), Objects.requireNonNull(operator.ring()))
                    .readAndWrite(clients.keys());
        }
    }

    /**
     * Moves transfer writes that only one disk held to other machines. After any disk loss, every machine therefore
     * counts as damaged.
     */
    private Set<String> damaged() {
        Set<String> damaged = new TreeSet<>();
        cluster.machines.stream()
                .filter(machine -> machine.emptied || machine.replacedWhileUnreachable || !noDataLost())
                .forEach(machine -> damaged.add(machine.name));
        return damaged;
    }

    /** As in {@link Simulation}. */
    private long clockSlackNanos() {
        return (cluster.plan.clockSpreadMillis() + Simulation.RESERVED_MILLIS) * 1_000_000L;
    }

    private boolean noDataLost() {
        return cluster.machines.stream().noneMatch(machine -> machine.lostData || machine.failed);
    }

    private void readEverything() {
        if (cluster.violation().isPresent()) {
            return;
        }
        ConsistencyLevel level = noDataLost() ? ConsistencyLevel.ALL : ConsistencyLevel.QUORUM;
        IntSupplier left = clients.readAll(level, cluster.members(), _ -> {});
        await("every key was read at " + level, LIVENESS_SECONDS, () -> left.getAsInt() == 0);
    }

    private void await(String what, long seconds, BooleanSupplier condition) {
        if (cluster.violation().isPresent()) {
            return;
        }
        long until = cluster.world.nanos() + seconds * SECONDS;
        while (cluster.violation().isEmpty() && !condition.getAsBoolean()) {
            if (cluster.world.nanos() >= until) {
                cluster.reportViolation("no progress: after " + seconds + " s without it: " + what);
                return;
            }
            cluster.world.runFor(20_000_000);
        }
    }
}
