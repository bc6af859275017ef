package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.NodeCore;
import io.kvcluster.node.coordinator.OperationSettings;
import io.kvcluster.node.link.LinkSettings;
import io.kvcluster.node.link.RemoteCluster;
import io.kvcluster.node.membership.Membership;
import io.kvcluster.node.peer.PeerConfig;
import io.kvcluster.node.peer.PeerReport;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.repair.RepairConfig;
import io.kvcluster.node.seams.SimEnvironment;
import io.kvcluster.node.seams.SimNetwork;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.StoreConfig;
import io.kvcluster.node.storage.hints.HintBounds;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The simulated machines and network, with the marks and the first violation of the run. */
final class SimCluster {
    static final int PARTITIONS = 8;
    /** With a quorum alive, the cluster must make progress within this time. */
    private static final long LIVENESS_SECONDS = 60;

    private static final long STEP_NANOS = 20_000_000;
    static final long DISK_BYTES = 4L << 20;
    static final int SEGMENT_BYTES = 32 << 10;

    private static final long INDEX_RESERVE_BYTES = 2 * SEGMENT_BYTES;

    /** A disk with less free space counts as full. */
    static final long RESERVE_BYTES = 2 * SEGMENT_BYTES + INDEX_RESERVE_BYTES;

    final SimPlan plan;
    final NodeComponents components;
    final NodeSetup setup;
    final SimWorld world;

    /** By machine, for its current process. */
    final Map<String, ScriptThreads> scripts = new HashMap<>();

    /** Applies to the processes that start afterwards. */
    boolean runsScripts;

    Function<SimEnvironment, ScriptThreads> scriptThreads = ScriptThreads::start;

    final RandomGenerator random;
    final SimNetwork<PeerFrame> network;
    final Trace trace;
    final List<SimMachine> machines = new ArrayList<>();
    final Set<Mark> marks;
    final PossibleLeaders possibleLeaders = new PossibleLeaders();
    final SimRun run;
    private final FrameObserver wire;
    private final RandomGenerator resolverRandom;
    /** Whether unreachable members and failed disks are replaced. A replaced member that returns joins again. */
    boolean replacesMembers;

    /** See {@link SimHandovers}. */
    boolean sharesLogs;

    /** Whether some of the processes that start from now on warm up for a random time. */
    boolean warmsUpAfterRestarts;

    private boolean underLoad = true;

    SimCluster(SimPlan plan, NodeComponents components, boolean traced) {
        this(plan, components, NodeSetup.DEFAULT, traced);
    }

    SimCluster(SimPlan plan, NodeComponents components, NodeSetup setup, boolean traced) {
        this.setup = setup;
        this.plan = plan;
        this.components = components;
        this.run = setup.site().map(site -> site.wan().run).orElseGet(() -> new SimRun(plan.seed(), traced));
        this.world = run.world;
        this.trace = run.trace;
        this.marks = run.marks;
        this.random = newRandom("happenings");
        this.network = new SimNetwork<>(world);
        this.wire = new FrameObserver(this);
        this.resolverRandom = newRandom("resolver");
        network.lossPerMillion(plan.lossPerMillion());
        network.watch(wire::onFrame);
        for (int i = 0; i < plan.nodes(); i++) {
            machines.add(new SimMachine(this, machineName(i)));
        }
        setup.site().ifPresent(site -> site.wan().attach(site.address(), this));
    }

    /** Returns a generator that is independent of other purposes and of other clusters. */
    RandomGenerator newRandom(String purpose) {
        return world.newRandom(setup.site().map(Site::name).orElse("") + purpose);
    }

    String machineName(int ordinal) {
        return setup.site().map(Site::name).orElse("node") + "-" + ordinal;
    }

    static int ordinal(String machineName) {
        return Integer.parseInt(machineName.substring(machineName.indexOf('-') + 1));
    }

    /** Copies all volumes. The result kills all processes, puts the copies in place and starts the machines. */
    Runnable snapshotVolumes() {
        List<SimulatedDisk> snapshots =
                machines.stream().map(machine -> machine.disk.snapshot()).toList();
        return () -> {
            IntStream.range(0, snapshots.size())
                    .forEach(i -> machines.get(i).rollBackTo(snapshots.get(i).snapshot()));
            machines.forEach(SimMachine::boot);
        };
    }

    SimMachine anyMachine() {
        return machines.get(random.nextInt(machines.size()));
    }

    SimMachine machine(String name) {
        return machines.get(ordinal(name));
    }

    // --- node dependencies and settings

    /** Returns the simulated dependencies of a node. */
    NodeCore.Dependencies dependencies(String machine, SimEnvironment environment, Consumer<Runnable> door) {
        return new NodeCore.Dependencies(
                environment,
                IndexFactory.of((4L << 10) * run.sizeFactor, 64 << 20),
                network.join(machine, door),
                Map.of(UnionResolver.NAME, new UnionResolver(resolverRandom)),
                setup.backup(),
                setup.restore().map(RestoreScript.Source::archive),
                setup.site().map(site -> site.wan().client(machine(machine))).orElse(RemoteCluster.NONE),
                scripts.compute(machine, (_, _) -> runsScripts ? scriptThreads.apply(environment) : ScriptThreads.OFF));
    }

    /**
     * Returns the production settings with shorter times and smaller sizes, so that short runs reach slow background
     * work.
     */
    NodeCore.Settings settings(String name) {
        return new NodeCore.Settings(
                name,
                name,
                machine(name).loops,
                new StoreConfig(
                        setup.partitions(),
                        setup.durability(),
                        SEGMENT_BYTES * run.sizeFactor,
                        16 << 10,
                        1_024,
                        1 << 20,
                        0,
                        INDEX_RESERVE_BYTES,
                        1,
                        256,
                        new HintBounds(
                                plan.repairPlan().hints(),
                                64 << 10,
                                2 * plan.repairPlan().hints(),
                                128 << 10),
                        StoreConfig.of(PARTITIONS, setup.durability(), 0).compaction()),
                run.productionIntervals ? PeerConfig.defaults() : peerConfig(),
                OperationSettings.DEFAULT,
                run.productionIntervals ? RepairConfig.defaults() : repairConfig(),
                setup.groups(),
                setup.feed(),
                setup.site().map(site -> site.wan().settings).orElse(LinkSettings.DEFAULT));
    }

    private RepairConfig repairConfig() {
        SimPlan.RepairPlan upkeep = plan.repairPlan();
        return new RepairConfig(
                Duration.ofMillis(100),
                Duration.ofMillis(upkeep.repairIntervalMillis()),
                Duration.ofMillis(500),
                Duration.ofMillis(200),
                Duration.ofSeconds(2),
                Duration.ofMillis(upkeep.coverLagMillis()),
                Duration.ofSeconds(1),
                RepairConfig.defaults().bytesPerSecond(),
                RepairConfig.defaults().scrubBytesPerSecond(),
                4,
                3,
                Duration.ofMillis(upkeep.hintWindowMillis()),
                4);
    }

    private static PeerConfig peerConfig() {
        PeerConfig production = PeerConfig.defaults();
        return new PeerConfig(
                Duration.ofMillis(100),
                Duration.ofMillis(400),
                Duration.ofMillis(800),
                Duration.ofMillis(1_000),
                Duration.ofMillis(10),
                Duration.ofMillis(200),
                production.frameBytes(),
                production.bulkFrameBytes(),
                production.queueMessages(),
                production.queueBytes(),
                production.maxPendingRequestsPerLoop());
    }

    NodeCore.Listeners listeners(SimMachine machine) {
        SimNodeListener hears = new SimNodeListener(this, machine);
        return new NodeCore.Listeners(
                hears, hears, hears, hears, hears, membership -> onMembershipChange(machine, membership));
    }

    private void onMembershipChange(SimMachine machine, Membership membership) {
        trace.log(machine.name, () -> "stands: " + membership);
        switch (membership) {
            case Membership.Waiting _ -> {}
            case Membership.Member _ -> reachedIf(machine.starts() > 1, Mark.RING_OF_LAST_LIFE);
            case Membership.NotInRing _ -> reached(Mark.STORE_THAT_NO_RING_NAMES);
            case Membership.Forked forked -> reportViolation(machine.name + " sees a fork: " + forked.reason());
        }
    }

    // --- state of the run

    /** Whether the clients are still running. */
    boolean isUnderLoad() {
        return underLoad;
    }

    void loadEnds() {
        underLoad = false;
    }

    /** Rings with different policies are in use. */
    boolean isUnderMixedPolicies() {
        return plan.policy() == Policy.CHANGING
                && machines.stream()
                                .flatMap(machine -> Stream.ofNullable(machine.ring()))
                                .map(ring -> ring.defaults().getConflictResolution())
                                .distinct()
                                .count()
                        > 1;
    }

    /** Whether no process has exited yet. Until then, coordinators know of every write that a replica missed. */
    boolean noProcessHasExited() {
        return machines.stream().allMatch(machine -> machine.starts() == 1 && machine.isUp());
    }

    void reached(Mark mark) {
        marks.add(mark);
    }

    void reachedIf(boolean condition, Mark mark) {
        if (condition) {
            marks.add(mark);
        }
    }

    /** Discards the marks that the action reaches: a mark shows what happens under faults, not in a final check. */
    void withoutMarks(Runnable action) {
        Set<Mark> before = Set.copyOf(marks);
        action.run();
        marks.retainAll(before);
    }

    /** Records a violation. Only the first is kept, because later ones are usually its consequences. */
    void reportViolation(String what) {
        if (run.violation.isEmpty()) {
            run.violation = Optional.of(what);
            machines.forEach(SimMachine::traceStorage);
            trace.log("VIOLATION", () -> what);
        }
    }

    void reportViolation(String what, Throwable thrown) {
        reportViolation(what + " " + thrown
                + Stream.of(thrown.getStackTrace())
                        .filter(frame -> frame.getClassName().startsWith("io.kvcluster."))
                        .findFirst()
                        .map(frame -> " at " + frame)
                        .orElse(""));
    }

    Optional<String> violation() {
        return run.violation;
    }

    void await(String what, BooleanSupplier condition) {
        await(what, condition, () -> "");
    }

    /**
     * Advances virtual time until the condition holds. Records a violation after a virtual minute.
     *
     * @param details describes why the condition does not hold
     */
    void await(String what, BooleanSupplier condition, Supplier<String> details) {
        await(what, LIVENESS_SECONDS, condition, details);
    }

    void await(String what, long seconds, BooleanSupplier condition, Supplier<String> details) {
        if (run.violation.isPresent()) {
            return;
        }
        long until = world.nanos() + seconds * 1_000_000_000L;
        while (run.violation.isEmpty() && !condition.getAsBoolean()) {
            if (world.nanos() >= until) {
                reportViolation("no progress within " + seconds + " s: " + what + "; " + details.get());
                return;
            }
            world.runFor(STEP_NANOS);
            pollMarks();
        }
        trace.log("world", () -> what);
    }

    /** Whether every machine that can serve uses the ring of this epoch and has links to all the others. */
    boolean converged(long epoch) {
        for (SimMachine machine : serving()) {
            NodeCore core = machine.core();
            Ring ring = machine.ring();
            if (core == null
                    || ring == null
                    || ring.epoch() != epoch
                    || !(core.keeper().membership() instanceof Membership.Member)
                    || !core.store().report().indexReady()) {
                return false;
            }
            long linked = core.peers().reports().stream().filter(PeerReport::up).count();
            if (linked < serving().size() - 1) {
                return false;
            }
        }
        return true;
    }

    /** Records the marks that can be detected only by polling. */
    void pollMarks() {
        machines.forEach(SimMachine::pollMarks);
    }

    /** Machines that were neither removed nor excluded. */
    List<SimMachine> members() {
        return machines.stream()
                .filter(machine -> !machine.removed && !machine.excluded)
                .toList();
    }

    /** Returns the machines whose store has neither failed nor been lost. */
    List<SimMachine> serving() {
        return machines.stream()
                .filter(machine -> !machine.failed && !machine.diskLost)
                .toList();
    }
}
