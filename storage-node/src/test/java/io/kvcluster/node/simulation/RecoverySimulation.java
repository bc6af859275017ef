package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.simulation.RecoveryPlan.Disaster;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * One seed with a fault that exceeds what the other simulations allow: see {@link Disaster}. The cluster must recover by itself unless
 * acknowledged writes may be gone; then it must ask for a forced recovery, and serve every key after it.
 *
 * <p>The history of a key is checked in full unless {@link #mayHaveLostWrites}. Otherwise it is checked in full up to the first loss, and for
 * invented values after it.
 */
final class RecoverySimulation {
    private static final long MILLIS = 1_000_000;
    private static final long RECOVERY_SECONDS = 40;

    /** By then every request of the clients is applied, or never will be. */
    private static final long LATE_MILLIS = 1_500;

    /** Enough for links to reconnect and for several rounds of repair. */
    private static final long RETURN_MILLIS = 2_000;

    private final RecoveryPlan plan;
    private final SimCluster cluster;
    private final Clients clients;
    private final MovingOperator operator;
    private final Faults faults;

    private RecoverySimulation(RecoveryPlan plan, NodeComponents rules, boolean traced) {
        this.plan = plan;
        this.cluster = new SimCluster(plan.base(), rules, plan.setup(), traced);
        cluster.sharesLogs = SimHandovers.isWantedBy(cluster.plan.seed());
        cluster.machines.forEach(machine -> machine.receivesMoves = true);
        this.clients = new Clients(cluster);
        this.operator = new MovingOperator(cluster, MoveFault.NONE, false);
        this.faults = new Faults(cluster, clients::watch);
    }

    static Simulation.Result run(long seed, boolean traced) {
        RecoverySimulation simulation =
                new RecoverySimulation(RecoveryPlan.of(seed), NodeComponents.PRODUCTION, traced);
        try {
            simulation.run();
        } catch (RuntimeException | AssertionError thrown) {
            simulation.cluster.reportViolation("the run threw", thrown);
        }
        Ring ring = simulation.operator.ring();
        return Simulation.Result.of(simulation.cluster, simulation.clients, true, ring == null ? 0 : ring.epoch());
    }

    private void run() {
        cluster.trace.log("plan", plan::summary);
        start();
        Losses losses = new Losses(cluster, plan, ring());
        Disasters disasters = new Disasters(cluster, plan, operator, losses);
        Administrator administrator = new Administrator(cluster, operator, losses);
        disasters.prepare();
        faults.start();
        clients.start();
        disasters.inject();
        cluster.await("every client is done", clients::finished);
        cluster.loadEnds();
        stopFaults(disasters, administrator);
        administrator.watch();
        awaitConverged();
        readEveryKey();
        if (plan.disaster() == Disaster.FULL_DISKS) {
            deleteWhileFull(disasters);
        }
        if (ring().recoveryEpoch() > 0) {
            deleteAfterRecovery();
        }
        service().readAndWrite(clients.keys());
        awaitConverged();
        checkHistory(losses, administrator);
        markOutcome();
    }

    private void start() {
        operator.setDesired(cluster.machines.size(), plan.factor(), plan.read(), plan.write());
        if (plan.singleLeader()) {
            operator.setSingleLeaderMode(plan.write());
        }
        operator.settle();
        cluster.machines.forEach(SimMachine::boot);
        operator.start();
        awaitConverged();
    }

    /** Full disks stay full, and machines that are cut off stay so. */
    private void stopFaults(Disasters disasters, Administrator administrator) {
        List<SimMachine> victims = disasters.victims();
        switch (plan.disaster()) {
            case POWER_LOSS, LOG_DAMAGE, VOLUME_LOSS -> faults.stop(Optional.empty());
            case FULL_DISKS -> faults.stopWithoutFreeingSpace();
            case CUT_OFF -> {
                faults.stop(Optional.empty());
                victims.forEach(machine -> machine.excluded = true);
                administrator.force();
            }
            case QUORUM_CHANGE -> {
                faults.stop(Optional.of(victims.getFirst()));
                writeWithLoweredQuorum(victims.getFirst(), disasters.write());
                victims.getFirst().bringOnline();
            }
        }
    }

    /** Lowering the write quorum from all replicas to a majority or more must restore writes before the member returns. */
    private void writeWithLoweredQuorum(SimMachine down, int write) {
        if (plan.singleLeader() && plan.write() == plan.factor() && 2 * write > plan.factor()) {
            List<SimMachine> up =
                    cluster.machines.stream().filter(machine -> machine != down).toList();
            IntSupplier left = clients.probe(ServiceCheck.keysOfEachPartition(ring(), "reg-probe-"), up);
            awaitClients("every partition commits with the lowered write quorum", left);
            cluster.reachedIf(cluster.violation().isEmpty(), Mark.WROTE_WITH_LOWERED_QUORUM);
        }
    }

    private void awaitConverged() {
        Convergence convergence = new Convergence(cluster, operator);
        cluster.await(
                "the cluster has recovered",
                RECOVERY_SECONDS,
                () -> convergence.obstacle().or(convergence::unhealthyGroup).isEmpty(),
                () -> convergence.obstacle().or(convergence::unhealthyGroup).orElse(""));
    }

    private void readEveryKey() {
        if (cluster.violation().isEmpty()) {
            IntSupplier left = clients.readAll(ConsistencyLevel.QUORUM, cluster.members(), _ -> {});
            awaitClients("every key was read", left);
        }
    }

    private void awaitClients(String what, IntSupplier left) {
        cluster.await(what, ServiceCheck.BOUND_SECONDS, () -> left.getAsInt() == 0, clients::lastFailure);
    }

    private void deleteWhileFull(Disasters disasters) {
        cluster.await("every node reports a full disk", () -> {
            disasters.fillDisks(); // compaction may have freed space
            return disasters.allDisksAreFull();
        });
        service().readAndDelete(clients.keys());
        cluster.reachedIf(
                cluster.violation().isEmpty() && disasters.allDisksAreFull(), Mark.DELETED_WHILE_ALL_DISKS_FULL);
        service().readAndDelete(disasters.fillers()); // last, because it frees space
        cluster.machines.forEach(machine -> machine.setDiskFull(false));
    }

    /** Keys that are deleted after a forced recovery stay deleted, even if excluded members return after the tombstones are collected. */
    private void deleteAfterRecovery() {
        List<String> deleted = IntStream.range(0, clients.keys().size())
                .filter(i -> i % 2 == 0)
                .mapToObj(clients.keys()::get)
                .toList();
        cluster.world.runForMillis(LATE_MILLIS);
        service().delete(deleted);
        if (plan.disaster() == Disaster.CUT_OFF) {
            cluster.world.runForMillis(plan.base().repairPlan().coverLagMillis());
            repairFor(RETURN_MILLIS);
            returnExcluded();
        }
        repairFor(RETURN_MILLIS);
        service().requireAbsent(deleted);
    }

    private void repairFor(long millis) {
        for (int round = 0; round < 2 && cluster.violation().isEmpty(); round++) {
            cluster.machines.stream()
                    .map(SimMachine::core)
                    .filter(Objects::nonNull)
                    .forEach(core -> core.repair().repairNow(_ -> true, false));
            cluster.world.runForMillis(millis / 2);
        }
    }

    /**
     * Reconnects the excluded members, which must not keep serving as a second cluster. In half of the runs they can
     * learn of the recovery only from their peers.
     */
    private void returnExcluded() {
        List<SimMachine> excluded =
                cluster.machines.stream().filter(machine -> machine.excluded).toList();
        cluster.trace.log("network", () -> "reconnects the excluded members");
        cluster.network.isolate(List.of());
        boolean operatorReaches = cluster.random.nextBoolean();
        excluded.forEach(machine -> operator.setReachable(machine, operatorReaches));
        repairFor(RETURN_MILLIS);
        for (SimMachine machine : excluded) {
            for (String key : ServiceCheck.keysOfEachPartition(ring(), "second-cluster-")) {
                long deadline = machine.clock.nanos() + 500 * MILLIS;
                Command put = new Command.Put(
                        Key.of(key), new byte[1], new byte[0], 0, RequestContexts.of(ConsistencyLevel.ONE, deadline));
                machine.submit(put, outcome -> {
                    if (outcome instanceof Outcome.Applied) {
                        cluster.reportViolation(
                                machine.name + " was excluded and has returned, but acknowledges a write of " + key);
                    }
                });
            }
        }
        cluster.reached(Mark.EXCLUDED_MEMBERS_RETURNED);
    }

    private ServiceCheck service() {
        return new ServiceCheck(cluster, cluster.members(), ring());
    }

    private void checkHistory(Losses losses, Administrator administrator) {
        if (cluster.violation().isPresent()) {
            return;
        }
        List<SimOperation> checked = new ArrayList<>();
        List<SimOperation> lossy = new ArrayList<>();
        for (SimOperation operation : clients.operations) {
            if (!mayHaveLostWrites(operation.key, losses, administrator)) {
                checked.add(operation);
                continue;
            }
            lossy.add(operation);
            if (operation.invoked < losses.firstNanos()) {
                checked.add(operation.completed < losses.firstNanos() ? operation : operation.withoutOutcome());
            }
        }
        long clockSlackNanos = (plan.base().clockSpreadMillis() + Simulation.RESERVED_MILLIS) * MILLIS;
        new Checks(checked, Set.of(), clockSlackNanos)
                .violation()
                .or(() -> Checks.inventedValue(lossy))
                .ifPresent(violation -> cluster.reportViolation(violation + " (" + losses + ")"));
    }

    /** Writes that a Raft group committed may be lost only if the data was destroyed and an administrator accepted the loss. */
    private boolean mayHaveLostWrites(String key, Losses losses, Administrator administrator) {
        int partition = ring().partitionOf(Key.of(key).bytes());
        boolean accepted = losses.mayLoseCommittedWrites(partition) && administrator.acceptedLossOf(partition);
        boolean onlyRaft = plan.singleLeader() || KeyKind.of(key) == KeyKind.RAFT;
        return accepted || (!onlyRaft && losses.mayLoseQuorumWrites(partition));
    }

    /** These marks count only runs that passed every check. */
    private void markOutcome() {
        if (cluster.violation().isPresent()) {
            return;
        }
        boolean forced = ring().recoveryEpoch() > 0;
        cluster.reachedIf(
                forced, plan.singleLeader() ? Mark.FORCED_RECOVERY_SINGLE_LEADER : Mark.FORCED_RECOVERY_LEADERLESS);
        cluster.reachedIf(!forced && plan.disaster() == Disaster.LOG_DAMAGE, Mark.DAMAGE_HEALED_WITHOUT_HELP);
        cluster.reachedIf(!forced && plan.disaster() == Disaster.VOLUME_LOSS, Mark.VOLUMES_REPLACED_WITHOUT_HELP);
        cluster.reachedIf(plan.factor() == 1, Mark.RECOVERED_WITH_FACTOR_ONE);
        cluster.reachedIf(plan.factor() == 2, Mark.RECOVERED_WITH_FACTOR_TWO);
        cluster.reachedIf(plan.factor() == 5, Mark.RECOVERED_WITH_FACTOR_FIVE);
    }

    private Ring ring() {
        return Objects.requireNonNull(operator.ring());
    }
}
