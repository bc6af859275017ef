package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Injects the main fault of a {@link RecoverySimulation} while the clients run, and records what it destroys in {@link Losses}. */
final class Disasters {
    private static final long MILLIS = 1_000_000;
    private static final int FILLER_BYTES = 6 << 10;
    private static final int FILLER_SETTLE_MILLIS = 1_500;
    private static final int LAG_MILLIS = 150;
    private static final int MAX_FLIPPED_BITS = 40;

    private final SimCluster cluster;
    private final RecoveryPlan plan;
    private final MovingOperator operator;
    private final Losses losses;
    private final RandomGenerator random;
    private final List<String> fillers;
    private List<SimMachine> victims = List.of();
    private int write;

    Disasters(SimCluster cluster, RecoveryPlan plan, MovingOperator operator, Losses losses) {
        this.cluster = cluster;
        this.plan = plan;
        this.operator = operator;
        this.losses = losses;
        this.random = cluster.world.newRandom("disasters");
        this.fillers = ServiceCheck.keysOfEachPartition(ring(), "filler-");
        this.write = plan.write();
    }

    /**
     * Runs before the clients and the background faults. The reserve of a full disk is sized in segments, which are 32 KiB here, so large
     * values that were still in flight when the disks shrink would exceed it several times.
     */
    void prepare() {
        if (plan.disaster() == RecoveryPlan.Disaster.FULL_DISKS) {
            writeFillers(1 + random.nextInt(3));
            cluster.world.runForMillis(FILLER_SETTLE_MILLIS);
        }
    }

    /** Advances virtual time and injects the fault. */
    void inject() {
        cluster.world.runForMillis(700 + random.nextInt(1_000));
        int nodes = cluster.machines.size();
        switch (plan.disaster()) {
            case POWER_LOSS -> {
                for (int left = 1 + random.nextInt(3); left > 0; left--) {
                    cutPower(choose(1 + random.nextInt(nodes)));
                    cluster.world.runForMillis(50 + random.nextInt(900));
                }
            }
            case LOG_DAMAGE -> damage(choose(random.nextInt(3) == 0 ? 1 : 1 + random.nextInt(nodes)));
            case VOLUME_LOSS -> loseVolumes(choose(1 + random.nextInt(nodes - 1)));
            case CUT_OFF -> cutOff(choose(random.nextInt((nodes + 1) / 2, nodes)));
            case FULL_DISKS -> fillDisks();
            case QUORUM_CHANGE -> changeQuorums(choose(1).getFirst());
        }
    }

    /** The machines that the fault hit last. */
    List<SimMachine> victims() {
        return victims;
    }

    /** The write quorum that the operator wants now. */
    int write() {
        return write;
    }

    /** Keys with large values, which the clients do not use. */
    List<String> fillers() {
        return fillers;
    }

    private List<SimMachine> choose(int count) {
        List<SimMachine> all = new ArrayList<>(cluster.machines);
        Collections.shuffle(all, random);
        victims = List.copyOf(all.subList(0, count));
        return victims;
    }

    /** In half of the runs the other machines lag behind the victims, so that only the victims hold the latest acknowledged writes. */
    private void delayReplication(List<SimMachine> machines) {
        if (random.nextBoolean()) {
            return;
        }
        slowDown(machines, LAG_MILLIS);
        cluster.world.runForMillis(LAG_MILLIS);
        cluster.world.at(LAG_MILLIS * MILLIS, () -> slowDown(machines, 0));
    }

    private void slowDown(List<SimMachine> machines, long millis) {
        for (SimMachine from : machines) {
            cluster.machines.stream()
                    .filter(to -> !machines.contains(to))
                    .forEach(to -> cluster.network.slow(from.name, to.name, millis * MILLIS));
        }
    }

    private void cutPower(List<SimMachine> machines) {
        delayReplication(machines);
        List<SimMachine> running = machines.stream().filter(SimMachine::isUp).toList();
        cluster.reachedIf(
                2 * running.size() < cluster.machines.size() && !running.isEmpty(), Mark.POWER_LOST_ON_MINORITY);
        cluster.reachedIf(2 * running.size() > cluster.machines.size(), Mark.POWER_LOST_ON_MAJORITY);
        cluster.reachedIf(running.size() == cluster.machines.size() && running.size() > 1, Mark.POWER_LOST_ON_ALL);
        for (SimMachine machine : running) {
            losses.lostPower(machine);
            machine.losePower();
        }
    }

    /** Seals the active segments first, because damage in an active segment looks like a torn tail. */
    private void damage(List<SimMachine> machines) {
        delayReplication(machines);
        writeFillers(1);
        int damaged = 0;
        for (SimMachine machine : machines) {
            boolean leads = IntStream.range(0, SimCluster.PARTITIONS).anyMatch(machine::leads);
            for (int bits = 1 + random.nextInt(MAX_FLIPPED_BITS); bits > 0; bits--) {
                machine.flipBit();
            }
            if (machine.damaged) {
                damaged++;
                losses.damaged(machine);
                cluster.reachedIf(leads, Mark.LEADER_DAMAGED);
                cluster.reachedIf(
                        plan.singleLeader() && plan.write() == 1 && plan.factor() > 1,
                        leads ? Mark.LEADER_DAMAGED_WITH_WRITE_ONE : Mark.FOLLOWER_DAMAGED_WITH_WRITE_ONE);
            }
            machine.kill();
            bootSoon(machine);
        }
        cluster.reachedIf(damaged > 1, Mark.SEVERAL_LOGS_DAMAGED);
    }

    /** Each round writes more than a segment to a node that holds all partitions. */
    private void writeFillers(int rounds) {
        for (int i = 0; i < rounds * fillers.size(); i++) {
            String key = fillers.get(i % fillers.size());
            SimMachine machine = cluster.machines.stream()
                    .filter(each -> each.leads(ring().partitionOf(Key.of(key).bytes())))
                    .findFirst()
                    .orElseGet(cluster::anyMachine);
            long deadline = machine.clock.nanos() + 500 * MILLIS;
            machine.submit(
                    new Command.Put(
                            Key.of(key),
                            new byte[FILLER_BYTES],
                            new byte[0],
                            0,
                            RequestContexts.of(ConsistencyLevel.QUORUM, deadline)),
                    _ -> {});
            cluster.world.runForMillis(3);
        }
        cluster.world.runForMillis(20);
    }

    private void loseVolumes(List<SimMachine> machines) {
        delayReplication(machines);
        cluster.reachedIf(2 * machines.size() > cluster.machines.size(), Mark.MAJORITY_OF_VOLUMES_LOST);
        for (SimMachine machine : machines) {
            losses.lostStore(machine);
            machine.loseDisk();
            bootSoon(machine);
        }
    }

    /** The machines keep running and reach each other, so a majority among them goes on serving its clients. */
    private void cutOff(List<SimMachine> machines) {
        for (SimMachine machine : machines) {
            cluster.trace.log(machine.name, () -> "is cut off");
            losses.lostStore(machine);
            operator.setReachable(machine, false);
        }
        cluster.network.isolate(machines.stream().map(machine -> machine.name).toList());
    }

    /** Leaves each disk a little less free space than its reserve, as writes do when they fill it. Never adds space. */
    void fillDisks() {
        for (SimMachine machine : cluster.machines) {
            machine.limitFreeSpace(SimCluster.RESERVE_BYTES - 1 - random.nextInt(SimCluster.SEGMENT_BYTES / 2));
        }
    }

    boolean allDisksAreFull() {
        return cluster.machines.stream().allMatch(machine -> {
            NodeCore core = machine.core();
            return core != null && core.store().report().log().diskFull();
        });
    }

    private void changeQuorums(SimMachine down) {
        down.takeOffline();
        cluster.world.runForMillis(random.nextInt(600));
        boolean lowers = plan.write() == plan.factor() && random.nextBoolean();
        write = lowers ? plan.write() - 1 : 1 + (plan.write() + random.nextInt(plan.factor() - 1)) % plan.factor();
        int read = random.nextBoolean() ? plan.read() : 1 + random.nextInt(plan.factor());
        cluster.trace.log("operator", () -> "wants quorums " + read + "/" + write);
        cluster.reached(Mark.QUORUMS_CHANGED_WHILE_MEMBER_DOWN);
        operator.setDesired(cluster.machines.size(), plan.factor(), read, write);
    }

    private void bootSoon(SimMachine machine) {
        cluster.world.at((10 + random.nextInt(400)) * MILLIS, machine::boot);
    }

    private Ring ring() {
        return Objects.requireNonNull(operator.ring());
    }
}
