package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.membership.Membership;
import io.kvcluster.node.membership.Readiness;
import io.kvcluster.node.peer.PeerReport;
import io.kvcluster.node.seams.PowerCut;
import io.kvcluster.node.seams.ProcessHalted;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimEnvironment;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.seams.TimedDisk;
import io.kvcluster.node.storage.RecoveryReport;
import io.kvcluster.node.storage.StorageReport;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.proto.admin.PartitionHealth;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulated machine with its disk, its clock and its current process, if any. */
final class SimMachine {
    /** Free bytes on a full disk. This is below the reserve, so writes are refused, but small files still fit. */
    private static final long FULL = 40 << 10;

    static final String CONNECTION_REFUSED = "connection refused";

    final SimCluster cluster;
    final String name;
    final SimClock clock;
    SimulatedDisk disk;
    TimedDisk timed;
    private int boots;
    private int disks;
    private int starts;
    private boolean powerIsOff;
    private boolean offline;

    /** The store refuses to start after repeated disk errors. The operator would replace it. */
    boolean failed;

    /** Number of fsync failures injected, including pending ones. */
    int fsyncFailures;

    /** The operations that the metrics count as not applied. */
    int countedRefusals;

    /** Durable data was lost on this machine at some point. */
    boolean lostData;

    /** Data was lost and has not been restored yet. No other disk may be lost until it is. */
    boolean awaitsRestore;

    /** How many times the cluster has recovered from a lost disk of this machine. */
    int restoredDisks;

    /** The disk was replaced by an earlier copy at some point. */
    boolean rolledBack;

    /** The current disk has flipped bits. */
    boolean damaged;

    /** The store was replaced while unreachable, so writes that only it held may be lost. */
    boolean replacedWhileUnreachable;

    /** The machine has a new store that is not in the ring. */
    boolean diskLost;

    /** A replica on this machine was discarded at some point because it had missed collected deletes. */
    boolean emptied;

    /** The machine was drained and removed, with its disk. */
    boolean removed;

    /** It keeps running with a store that a forced recovery excluded; another machine takes its place. */
    boolean excluded;

    /** The machine may receive partitions by moves, so suspect replicas are expected. */
    boolean receivesMoves;

    /** Writes that lost to an older value because a Raft group owned the key. */
    int discardedWrites;

    /** Applies to the processes that start afterwards. */
    int loops;

    /** While this is set, every process of the machine reports that it warms up. */
    boolean staysCold;

    private long warmAtNanos;
    private boolean suspected;

    private @Nullable NodeProcess process;

    /** One process, from start to exit. */
    private static final class NodeProcess {
        final SimEnvironment environment;
        final SimLoop frontendLoop;

        @Nullable NodeCore core;

        boolean stopping;
        boolean paused;

        NodeProcess(SimEnvironment environment) {
            this.environment = environment;
            this.frontendLoop = environment.newLoop("door", Integer.MAX_VALUE);
        }
    }

    SimMachine(SimCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
        this.loops = cluster.plan.loops();
        this.clock = new SimClock(cluster.world);
        clock.offsetMillis(
                cluster.setup.restore().map(RestoreScript.Source::clockMillis).orElse(SimClock.START_MILLIS)
                        - SimClock.START_MILLIS);
        int drift = cluster.plan.driftPerMillion();
        clock.driftPerMillion(drift == 0 ? 0 : cluster.random.nextInt(-drift, drift + 1));
        this.disk = new SimulatedDisk(cluster.world.newRandom(name + " disk"));
        disk.capacity(SimCluster.DISK_BYTES);
        this.timed = timedDisk();
    }

    private TimedDisk timedDisk() {
        return new TimedDisk(cluster.world, cluster.world.newRandom(name + " disk times " + boots), disk);
    }

    // --- process lifecycle

    boolean isUp() {
        return process != null;
    }

    /** Whether a process is running, has opened its store and is not paused. */
    boolean isResponsive() {
        return process != null && process.core != null && !process.paused;
    }

    boolean isWarmingUp() {
        return staysCold || cluster.world.nanos() < warmAtNanos;
    }

    /** Returns the number of processes started on this machine. */
    int starts() {
        return starts;
    }

    /** Null while no process runs, or its store is being opened. */
    @Nullable NodeCore core() {
        return process == null ? null : process.core;
    }

    void boot() {
        if (process != null || failed || offline || removed) {
            return;
        }
        powerIsOff = false;
        starts++;
        if (cluster.warmsUpAfterRestarts) {
            int millis = cluster.newRandom(name + " warm-up " + starts).nextInt(-1_000, 3_000);
            warmAtNanos = cluster.world.nanos() + millis * 1_000_000L;
        }
        NodeProcess mine = new NodeProcess(new SimEnvironment(
                cluster.world, clock, timed, name + "#" + starts, name + " boot " + boots, this::died));
        process = mine;
        mine.environment.newLoop("main", 1).post(() -> start(mine));
    }

    private void start(NodeProcess mine) {
        cluster.trace.log(name, () -> "starts, life " + starts);
        try {
            NodeCore core = new NodeCore(
                    cluster.dependencies(name, mine.environment, mine.frontendLoop::post),
                    cluster.settings(name),
                    new TracingComponents(cluster.components, this),
                    cluster.listeners(this),
                    readiness(mine));
            mine.core = core;
            recovered(core.store().recovery(), core);
            core.start();
        } catch (StoreException refused) {
            refusedToStart(refused);
        } catch (IOException unreadable) {
            cluster.reportViolation(name + " cannot start: " + unreadable);
        }
    }

    private Readiness readiness(NodeProcess mine) {
        return new Readiness() {
            @Override
            public boolean ready() {
                return mine.core != null && mine.core.keeper().membership() instanceof Membership.Member;
            }

            @Override
            public boolean warmingUp() {
                return isWarmingUp();
            }
        };
    }

    private void recovered(RecoveryReport report, NodeCore core) {
        cluster.trace.log(
                name,
                () -> "has opened store " + core.store().identity().storeIdText() + " incarnation "
                        + core.store().identity().incarnation() + ": "
                        + (report.clean() ? "clean" : "after an unclean end") + ", " + report.lastLsn()
                        + " records" + (report.tailRecords() > 0 ? ", tail of " + report.tailRecords() + " copied" : "")
                        + (report.tailLost() ? ", torn tail cut" : "")
                        + (report.suspectPartitions() > 0 ? ", suspect partitions " + report.suspectPartitions() : ""));
        cluster.reachedIf(report.tailRecords() > 0, Mark.TAIL_COPIED);
        cluster.reachedIf(report.tailLost(), Mark.TAIL_CUT);
        cluster.reachedIf(report.clean() && starts > 1, Mark.START_AFTER_CLEAN_STOP);
        cluster.reachedIf(core.store().identity().incarnation() > 1, Mark.NEW_INCARNATION);
        cluster.reachedIf(report.suspectPartitions() > 0 && lostData, Mark.PARTITIONS_SUSPECT);
        if (report.suspectPartitions() > 0 && !lostData && !emptied && !receivesMoves) {
            cluster.reportViolation(name + " has suspect partitions although nothing was damaged: " + report);
        }
    }

    private void refusedToStart(StoreException refused) {
        cluster.trace.log(name, () -> "refuses to start: " + refused.getMessage());
        end();
        disk.onProcessExit();
        switch (refused.kind()) {
            case FAILED -> {
                failed = true;
                cluster.reached(Mark.STORE_FAILED);
                if (cluster.replacesMembers) {
                    cluster.world.at((100 + cluster.random.nextInt(2_000)) * 1_000_000L, this::replaceFailedDisk);
                }
            }
            case IO -> cluster.world.at(200_000_000, this::boot);
            case LOCKED, NEWER_FORMAT, DAMAGED ->
                cluster.reportViolation(name + " refuses to start: " + refused.getMessage());
        }
    }

    /** Handles a throwable that terminated the process: a power loss during a disk call, a deliberate halt or a bug. */
    private void died(Throwable how) {
        switch (how) {
            case PowerCut _ -> {
                cluster.reached(
                        process != null && process.core == null
                                ? Mark.POWER_CUT_IN_RECOVERY
                                : Mark.POWER_CUT_IN_A_CALL);
                cutPower();
                bootAfter(300);
            }
            case ProcessHalted halted -> {
                cluster.trace.log(name, () -> "ends itself, " + halted.getMessage());
                cluster.reached(Mark.FSYNC_FAILED);
                processGone();
                bootAfter(100);
            }
            default -> cluster.reportViolation(name + ": a task threw", how);
        }
    }

    private void bootAfter(int millis) {
        cluster.world.at((50 + cluster.random.nextInt(millis)) * 1_000_000L, this::boot);
    }

    /** Simulates kill -9. The machine keeps running, so data in the page cache survives. */
    void kill() {
        if (process != null) {
            cluster.trace.log(name, () -> "is killed");
            processGone();
        }
    }

    private void processGone() {
        end();
        cluster.network.kill(name);
        disk.onProcessExit();
    }

    /**
     * Cuts the power during the given disk call from now, or after 150 ms if the disk is idle.
     *
     * @param torn whether to cut it instead when a multi-page fsync begins
     */
    void cutPowerInACall(int call, boolean torn) {
        int mine = starts;
        if (torn) {
            disk.cutAtTornWrite(1);
        } else {
            disk.cutAfter(call);
        }
        cluster.world.at(150_000_000, () -> {
            if (process != null && starts == mine && !powerIsOff) {
                cutPower();
                bootAfter(300);
            }
        });
    }

    /** Cuts the power after the delay. Data in an unfinished fsync may or may not survive. */
    void losePowerAfter(long nanos) {
        TimedDisk mine = timed;
        mine.schedulePowerCut(nanos);
        cluster.world.at(nanos, () -> {
            mine.cancelPowerCut();
            losePower();
        });
    }

    void losePower() {
        if (process != null) {
            cutPower();
            bootAfter(300);
        }
    }

    private void cutPower() {
        cluster.trace.log(name, () -> "loses power");
        powerIsOff = true;
        end();
        cluster.network.vanish(name);
        boots++;
        disk = disk.afterPowerCut();
        timed = timedDisk();
        if (cluster.random.nextInt(4) == 0) {
            disk.cutAfter(cluster.random.nextInt(30));
        }
    }

    /** Removes the machine and its disk. */
    void remove() {
        kill();
        cluster.trace.log(name, () -> "is taken away");
        removed = true;
        diskLost = false;
    }

    /** Starts a new machine with the same name and an empty disk. */
    void recreate() {
        removed = false;
        failed = false;
        fsyncFailures = 0;
        damaged = false;
        disk = new SimulatedDisk(cluster.world.newRandom(name + " disk " + starts));
        disk.capacity(SimCluster.DISK_BYTES);
        timed = timedDisk();
        boot();
    }

    private void replaceFailedDisk() {
        failed = false;
        fsyncFailures = 0;
        cluster.reached(Mark.FAILED_DISK_REPLACED);
        loseDisk();
        boot();
    }

    /** Kills the process and replaces the disk with an empty one. */
    void loseDisk() {
        kill();
        cluster.trace.log(name, () -> "has a new, empty disk");
        cluster.reached(Mark.DISK_LOST);
        cluster.reachedIf(
                cluster.machines.stream().anyMatch(machine -> machine.restoredDisks > 0),
                Mark.ANOTHER_DISK_LOST_AFTER_HEALING);
        lostData = true;
        awaitsRestore = true;
        damaged = false;
        diskLost = true;
        disk = new SimulatedDisk(cluster.world.newRandom(name + " next disk" + (disks++ == 0 ? "" : " " + disks)));
        disk.capacity(SimCluster.DISK_BYTES);
        timed = timedDisk();
    }

    /** Kills the process and puts an earlier copy in place of the disk. */
    void rollBackTo(SimulatedDisk snapshot) {
        kill();
        disk = snapshot;
        rolledBack = true;
        timed = timedDisk();
    }

    private void end() {
        NodeProcess ended = process;
        process = null;
        if (ended != null) {
            ended.environment.kill();
        }
    }

    /** Kills the process and prevents restarts until {@link #bringOnline}. */
    void takeOffline() {
        cluster.trace.log(name, () -> "goes away");
        offline = true;
        kill();
    }

    /** Returns the node's current ring, or null without a ring or a process. */
    @Nullable Ring ring() {
        NodeCore core = core();
        return core == null ? null : core.keeper().current();
    }

    boolean isOffline() {
        return offline;
    }

    void bringOnline() {
        offline = false;
        boot();
    }

    void pause() {
        if (process != null) {
            cluster.trace.log(name, () -> "is paused");
            process.paused = true;
            process.environment.pause();
        }
    }

    void resume() {
        if (process != null) {
            cluster.trace.log(name, () -> "goes on");
            process.paused = false;
            process.environment.resume();
        }
    }

    /** Simulates SIGTERM: a graceful shutdown, followed by a restart. */
    void stop() {
        NodeProcess mine = process;
        if (mine == null || mine.core == null || mine.stopping) {
            return;
        }
        mine.stopping = true;
        cluster.trace.log(name, () -> "stops in order");
        NodeCore core = mine.core;
        mine.frontendLoop.post(() -> core.prepareShutdown(() -> mine.frontendLoop.post(() -> {
            core.stopServing();
            core.close(() -> cluster.world.at(0, () -> {
                if (process == mine) {
                    cluster.reached(Mark.CLEAN_STOP);
                    cluster.trace.log(name, () -> "has stopped");
                    processGone();
                    bootAfter(600);
                }
            }));
        })));
    }

    void setDiskFull(boolean full) {
        cluster.trace.log(name, () -> full ? "has a full disk" : "has space again");
        disk.capacity(SimCluster.DISK_BYTES);
        if (full) {
            disk.capacity(SimCluster.DISK_BYTES - disk.freeBytes() + FULL);
        }
    }

    /** Shrinks the disk until at most {@code bytes} are free. */
    void limitFreeSpace(long bytes) {
        disk.capacity(disk.totalBytes() - Math.max(0, disk.freeBytes() - bytes));
    }

    /** Flips one bit in a sealed segment or its index file. Does nothing if there is none yet. */
    void flipBit() {
        List<String> files = disk.list("log").stream()
                .filter(file -> file.endsWith(".seg") || file.endsWith(".hints"))
                .sorted()
                .toList();
        if (files.size() < 2) {
            return;
        }
        // Skip the active segment, where damage may be mistaken for a torn tail.
        String file = "log/" + files.get(cluster.random.nextInt(files.size() - 1));
        int offset = cluster.random.nextInt(disk.content(file).length);
        cluster.trace.log(name, () -> "bit " + offset + " of " + file + " turns");
        cluster.reached(Mark.SEGMENT_DAMAGED);
        lostData = true;
        awaitsRestore = true;
        damaged = true;
        disk.flipBit(file, offset, cluster.random.nextInt(8));
    }

    // --- inspection

    boolean leads(int partition) {
        NodeCore core = core();
        return core != null && core.groups().led().stream().anyMatch(group -> group.partition() == partition);
    }

    /** As the node reports it to the operator; empty without a process or a ring. */
    PartitionHealth health() {
        NodeCore core = core();
        Ring ring = ring();
        return core == null || ring == null
                ? PartitionHealth.getDefaultInstance()
                : core.moves().health(ring);
    }

    void traceStorage() {
        NodeCore core = core();
        if (core != null) {
            cluster.trace.log(name, () -> {
                StorageReport report = core.store().report();
                return "has " + disk.freeBytes() + " bytes free, "
                        + core.store().spareBytes() + " spare, "
                        + report.log().logBytes() + " in its log, live "
                        + new TreeMap<>(report.liveBytes()) + ", " + report.suspectPartitions()
                        + " suspect partition(s), " + report.compaction();
            });
        }
    }

    /** Records the marks for which the node emits no event. */
    void pollMarks() {
        NodeCore core = core();
        if (core == null) {
            return;
        }
        boolean suspect =
                core.replicas().stream().anyMatch(replica -> replica.repair().suspect());
        cluster.reachedIf(suspected && !suspect, Mark.SUSPICION_ENDED);
        suspected |= suspect;
        cluster.reachedIf(
                core.keeper().current() != null
                        && !core.peers().reports().stream().allMatch(PeerReport::up),
                Mark.PEER_SEEN_DOWN);
        cluster.reachedIf(disk.exists("log/00000002.seg"), Mark.SEGMENT_SEALED);
        cluster.reachedIf(core.store().report().compaction().rounds() > 0, Mark.SEGMENT_COMPACTED);
    }

    // --- requests

    /** Runs the task on the process's front-end thread. Returns false if no process serves requests. */
    boolean post(Consumer<NodeCore> task) {
        NodeProcess mine = process;
        if (mine == null || mine.core == null) {
            return false;
        }
        NodeCore core = mine.core;
        mine.frontendLoop.post(() -> task.accept(core));
        return true;
    }

    /** Submits a prefix search, like {@link #submit}. The process must be running. */
    void find(KeyFinder.Query question, Consumer<KeyFinder.Result> done) {
        NodeProcess mine = Objects.requireNonNull(process);
        NodeCore core = Objects.requireNonNull(mine.core);
        mine.frontendLoop.post(() ->
                core.clients().find(question, answer -> cluster.world.at(0, () -> done.accept(answer))));
    }

    /** Submits a client command to the process. The response is lost if the process exits. */
    void submit(Command command, Consumer<Outcome> done) {
        NodeProcess mine = process;
        if (mine == null || mine.core == null) {
            done.accept(new Outcome.NotApplied(Reason.STARTING, true, CONNECTION_REFUSED));
            return;
        }
        NodeCore core = mine.core;
        mine.frontendLoop.post(() -> core.clients()
                .handle(
                        command,
                        outcome -> cluster.world.at(0, () -> {
                            if (process == mine) {
                                done.accept(outcome);
                            }
                        })));
    }
}
