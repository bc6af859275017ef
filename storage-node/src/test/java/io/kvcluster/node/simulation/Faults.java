package io.kvcluster.node.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Injects random faults. Each fault ends after a random time, or at the latest on {@link #stop}. */
final class Faults {
    private static final long MILLIS = 1_000_000;
    /** One more fsync error within an hour makes the store fail permanently. */
    static final int MAX_FSYNC_ERRORS = 2;

    private static final int BITS = 40;
    /** Maximum outage. An outage can be shorter or longer than the replacement of an unreachable member. */
    private static final int OUTAGE_MILLIS = 9_000;

    private final SimCluster cluster;
    private final RandomGenerator random;
    private final List<Fault> kinds;
    private final Consumer<SimMachine> watcher;
    private boolean stopped;
    private boolean scheduled;

    /** @param watcher called with each machine that is about to lose power */
    Faults(SimCluster cluster, Consumer<SimMachine> watcher) {
        this.cluster = cluster;
        this.watcher = watcher;
        this.random = cluster.newRandom("faults");
        this.kinds = new ArrayList<>(cluster.plan.faults());
    }

    /** May be called again after {@link #stop}. */
    void start() {
        stopped = false;
        cluster.warmsUpAfterRestarts = true;
        cluster.network.lossPerMillion(cluster.plan.lossPerMillion());
        for (SimMachine machine : cluster.machines) {
            setClock(machine);
        }
        if (!scheduled) {
            scheduled = true;
            cluster.world.at(nextDelayNanos(), this::next);
        }
    }

    private long nextDelayNanos() {
        return random.nextInt(2 * cluster.plan.faultEveryMillis()) * MILLIS;
    }

    private void next() {
        if (stopped) {
            scheduled = false;
            return;
        }
        inject(kinds.get(random.nextInt(kinds.size())), cluster.machines.get(random.nextInt(cluster.machines.size())));
        cluster.world.at(nextDelayNanos(), this::next);
    }

    private void inject(Fault fault, SimMachine machine) {
        switch (fault) {
            case KILL -> {
                cluster.reachedIf(machine.isUp(), Mark.PROCESS_KILLED);
                machine.kill();
                later(400, machine::boot);
            }
            case POWER_CUT -> {
                watcher.accept(machine);
                if (machine.isUp() && random.nextBoolean()) {
                    machine.cutPowerInACall(random.nextInt(10), random.nextBoolean());
                } else {
                    // lose power during a slow fsync
                    machine.timed.forceNanos((5 + random.nextInt(40)) * MILLIS);
                    machine.losePowerAfter((10 + random.nextInt(100)) * MILLIS);
                }
            }
            case BLACKOUT -> {
                if (random.nextInt(3) == 0) {
                    cluster.reached(Mark.BLACKOUT);
                    cluster.machines.forEach(SimMachine::losePower);
                }
            }
            case STOP -> machine.stop();
            case OUTAGE -> {
                if (machine.ring() != null && cluster.machines.stream().noneMatch(SimMachine::isOffline)) {
                    cluster.reached(Mark.OUTAGE);
                    machine.takeOffline();
                    if (cluster.replacesMembers) {
                        later(OUTAGE_MILLIS, machine::bringOnline);
                    }
                }
            }
            case PAUSE -> pauseFor(machine, 20 + random.nextInt(1_000));
            case PARTITION -> partition(machine, false);
            case PARTITION_ONE_WAY -> partition(machine, true);
            case BREAK_LINKS -> {
                SimMachine other = cluster.machines.get(random.nextInt(cluster.machines.size()));
                cluster.trace.log("network", () -> "breaks links of " + machine.name + " and " + other.name);
                cluster.network.breakLinks(machine.name, other.name);
                cluster.reached(Mark.LINK_BROKEN);
            }
            case SLOW_LINK -> slowLink(machine);
            case CLOCK_JUMP -> {
                cluster.reachedIf(setClock(machine) < 0, Mark.CLOCK_JUMPED_BACK);
            }
            case SLOW_DISK -> {
                cluster.trace.log(machine.name, () -> "has a slow disk");
                machine.timed.forceNanos((5 + random.nextInt(60)) * MILLIS);
                later(500, () -> machine.timed.forceNanos(200_000));
            }
            case FULL_DISK -> {
                machine.setDiskFull(true);
                later(1_500, () -> machine.setDiskFull(false));
            }
            case FSYNC_ERROR -> {
                if (cluster.replacesMembers) {
                    failNextFsync(worstDisk());
                    later(900, () -> failNextFsync(worstDisk()));
                } else {
                    failNextFsync(machine);
                }
            }
            case BIT_FLIP -> {
                if (mayLoseData(machine)) {
                    for (int i = 0; i < BITS; i++) {
                        machine.flipBit();
                    }
                    if (random.nextBoolean()) {
                        machine.kill();
                        later(200, machine::boot);
                    }
                }
            }
            case LOST_DISK -> {
                if (mayLoseData(machine) && !machine.diskLost && machine.starts() > 0 && random.nextInt(4) == 0) {
                    machine.loseDisk();
                    later(300, machine::boot);
                }
            }
        }
    }

    private void failNextFsync(SimMachine machine) {
        if (!stopped && machine.isUp() && (machine.fsyncFailures < MAX_FSYNC_ERRORS || mayLoseData(machine))) {
            machine.fsyncFailures++;
            cluster.trace.log(machine.name, () -> "will fail in its next force of a segment");
            machine.disk.failForce(".seg");
        }
    }

    /**
     * Returns the machine with the most fsync errors, so that one disk keeps failing until it is replaced. Ties go to
     * the fullest disk.
     */
    private SimMachine worstDisk() {
        return Collections.max(
                cluster.machines.stream().filter(machine -> !machine.removed).toList(),
                Comparator.<SimMachine>comparingInt(machine -> machine.fsyncFailures)
                        .thenComparing(machine -> -machine.disk.freeBytes())
                        .thenComparing(machine -> machine.name));
    }

    /**
     * Only one machine may lose data in a run. If lost disks are replaced, another may lose data once the replicas have
     * been restored.
     */
    private boolean mayLoseData(SimMachine machine) {
        return cluster.machines.stream()
                .allMatch(
                        other -> other == machine || !(other.awaitsRestore || other.fsyncFailures > MAX_FSYNC_ERRORS));
    }

    private void later(int atMostMillis, Runnable end) {
        cluster.world.at((10 + random.nextInt(atMostMillis)) * MILLIS, end);
    }

    private void pauseFor(SimMachine machine, int millis) {
        machine.pause();
        cluster.reachedIf(millis > 500, Mark.PAUSED_LONGER_THAN_SUSPICION);
        cluster.world.at(millis * MILLIS, machine::resume);
    }

    /** Partitions the machine from all other machines or from a random subset. */
    private void partition(SimMachine machine, boolean oneWay) {
        boolean outgoing = random.nextBoolean();
        boolean all = random.nextBoolean();
        List<SimMachine> others = cluster.machines.stream()
                .filter(other -> other != machine && (all || random.nextBoolean()))
                .toList();
        cluster.trace.log(
                "network",
                () -> "parts " + machine.name + " from "
                        + others.stream().map(other -> other.name).toList()
                        + (oneWay ? outgoing ? ", what it says" : ", what it hears" : ""));
        for (SimMachine other : others) {
            if (!oneWay || outgoing) {
                cluster.network.partitionOneWay(machine.name, other.name);
            }
            if (!oneWay || !outgoing) {
                cluster.network.partitionOneWay(other.name, machine.name);
            }
        }
        cluster.reachedIf(oneWay && !others.isEmpty(), Mark.PARTITIONED_ONE_WAY);
        later(1_500, () -> {
            cluster.trace.log("network", () -> "heals " + machine.name);
            others.forEach(other -> cluster.network.heal(machine.name, other.name));
        });
    }

    private void slowLink(SimMachine machine) {
        SimMachine other = cluster.machines.get(random.nextInt(cluster.machines.size()));
        long millis = 5 + random.nextInt(120);
        cluster.trace.log(
                "network", () -> "is slow from " + machine.name + " to " + other.name + ", " + millis + " ms");
        cluster.reached(Mark.LINK_SLOW);
        cluster.network.slow(machine.name, other.name, millis * MILLIS);
        later(1_000, () -> cluster.network.slow(machine.name, other.name, 0));
    }

    /** Sets a random clock offset and returns the size of the jump in milliseconds. */
    private long setClock(SimMachine machine) {
        int spread = cluster.plan.clockSpreadMillis();
        long before = machine.clock.offsetMillis();
        long offset = spread == 0 ? 0 : random.nextInt(spread + 1);
        machine.clock.offsetMillis(offset);
        cluster.trace.log(machine.name, () -> "has a clock " + offset + " ms ahead");
        return offset - before;
    }

    /** Ends all active faults and starts every machine that can start, except the given one. */
    void stop(Optional<SimMachine> leftAway) {
        stop(leftAway, true);
    }

    /** As {@link #stop}, but full disks stay full. */
    void stopWithoutFreeingSpace() {
        stop(Optional.empty(), false);
    }

    private void stop(Optional<SimMachine> leftAway, boolean freeSpace) {
        stopped = true;
        cluster.trace.log("faults", () -> "stop");
        cluster.network.lossPerMillion(0);
        for (SimMachine machine : cluster.machines) {
            if (freeSpace) {
                machine.setDiskFull(false);
            }
            machine.disk.cancelForceFailure();
            machine.timed.forceNanos(200_000);
            machine.resume();
            for (SimMachine other : cluster.machines) {
                cluster.network.heal(machine.name, other.name);
                cluster.network.slow(machine.name, other.name, 0);
            }
            if (leftAway.filter(machine::equals).isPresent()) {
                machine.takeOffline();
            } else {
                machine.bringOnline();
            }
        }
    }
}
