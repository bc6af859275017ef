package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.replica.RepairableReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A scripted cluster of complete nodes with the real ring state machine. It injects no random faults, so tests can act
 * at an exact point of a move.
 */
final class MoveScript {
    private static final long MILLIS = 1_000_000;
    private static final long TIMEOUT_MILLIS = 60_000;

    /** The event loops per node, if there are several. */
    static final ScopedValue<Integer> LOOPS = ScopedValue.newInstance();

    final SimCluster cluster;
    final MovingOperator operator;
    private Runnable watch = () -> {};

    /**
     * Starts a cluster with the given replication factor, in which a write at eventual needs all replicas. Returns when
     * every machine has the ring.
     */
    MoveScript(int machines, int replicas, MoveFault fault) {
        this(machines, replicas, 1, replicas, fault);
    }

    /** @param reads,writes the quorums of level eventual */
    MoveScript(int machines, int replicas, int reads, int writes, MoveFault fault) {
        this(machines, replicas, reads, writes, SimPlan.RepairPlan.DEFAULT, fault);
    }

    MoveScript(int machines, int replicas, int reads, int writes, SimPlan.RepairPlan upkeep, MoveFault fault) {
        this(machines, replicas, reads, writes, upkeep, fault, NodeSetup.DEFAULT);
    }

    /** @param setup for example {@code NodeSetup.USUAL.periodic(1_000)} */
    MoveScript(int machines, int replicas, int reads, int writes, NodeSetup setup) {
        this(machines, replicas, reads, writes, SimPlan.RepairPlan.DEFAULT, MoveFault.NONE, setup);
    }

    MoveScript(
            int machines,
            int replicas,
            int reads,
            int writes,
            SimPlan.RepairPlan upkeep,
            MoveFault fault,
            NodeSetup setup) {
        this(machines, replicas, reads, writes, upkeep, fault, setup, fault.components());
    }

    /** Three replicas with majorities. */
    MoveScript(NodeComponents components) {
        this(3, 3, 2, 2, SimPlan.RepairPlan.DEFAULT, MoveFault.NONE, NodeSetup.DEFAULT, components);
    }

    private MoveScript(
            int machines,
            int replicas,
            int reads,
            int writes,
            SimPlan.RepairPlan upkeep,
            MoveFault fault,
            NodeSetup setup,
            NodeComponents components) {
        SimPlan plan = new SimPlan(
                setup.site().map(site -> site.wan().run.world.seed()).orElse(1L),
                machines,
                LOOPS.orElse(1),
                Policy.LAST_WRITER_WINS,
                EnumSet.of(Fault.KILL),
                1,
                0,
                0,
                0,
                1,
                1,
                1,
                1,
                false,
                upkeep);
        cluster = new SimCluster(plan, components, setup, false);
        cluster.machines.forEach(machine -> machine.receivesMoves = true);
        operator = new MovingOperator(cluster, fault, false);
        operator.setDesired(machines, replicas, reads, writes);
        operator.settle();
        cluster.machines.forEach(SimMachine::boot);
        operator.start();
        await("the first ring is in use", () -> operator.settled() && allNodesUse(ring()));
    }

    /** Returns the operator's current ring. */
    Ring ring() {
        return Objects.requireNonNull(operator.ring());
    }

    boolean allNodesUse(@Nullable Ring ring) {
        return ring != null
                && cluster.machines.stream().allMatch(machine -> machine.removed || ring.equals(machine.ring()));
    }

    boolean allOtherNodesUse(Ring ring, SimMachine but) {
        return othersThan(but).stream().allMatch(machine -> machine.removed || ring.equals(machine.ring()));
    }

    /**
     * Waits for the next move to begin, pauses the operator and waits until every node has the ring. Returns the moving
     * partition.
     */
    int pauseInCopyPhase() {
        await("a partition moves", () -> moving().isPresent());
        operator.setPaused(true);
        await("every node has the ring", () -> allNodesUse(ring()));
        return moving().orElseThrow();
    }

    /**
     * A move that is paused in its copy phase.
     *
     * @param sources the source replicas
     * @param targets the target replicas
     * @param leaving the first source replica that is not a target
     * @param key a key of the partition
     */
    record PausedMove(int partition, List<SimMachine> sources, List<SimMachine> targets, SimMachine leaving, Key key) {
        SimMachine joining() {
            return firstNotIn(targets, sources);
        }

        List<SimMachine> staying() {
            return sources.stream().filter(targets::contains).toList();
        }
    }

    /** Like {@link #pauseInCopyPhase}, but returns the details of the move. */
    PausedMove pauseNextMove() {
        int partition = pauseInCopyPhase();
        List<SimMachine> old = machines(ring().replicas(partition));
        List<SimMachine> targets = machines(ring().target(partition));
        return new PausedMove(partition, old, targets, firstNotIn(old, targets), keyOf(partition));
    }

    /** Pauses the next move and waits until every target replica has a complete copy. */
    PausedMove pauseAfterCopy() {
        PausedMove held = pauseNextMove();
        held.targets().forEach(machine -> awaitCopied(machine, held.partition()));
        return held;
    }

    /** Resumes the operator and waits until the leaving store has the ring in which the move is complete. */
    void awaitLeft(PausedMove move) {
        operator.setPaused(false);
        await(
                "the store has left",
                () -> !ring().moves(move.partition())
                        && ring().equals(move.leaving().ring()));
    }

    /**
     * Resumes the operator until reads use the target replicas, pauses it again and waits until every node has the
     * ring.
     */
    void pauseInReadNewPhase(int partition) {
        operator.setPaused(false);
        await("reads use the target replicas", () -> ring().move(partition).getPhase() == MovePhase.READ_NEW);
        operator.setPaused(true);
        await("every node has the ring", () -> allNodesUse(ring()));
    }

    /**
     * Waits for the next move to begin and pauses the operator without publishing the ring. Returns the moving
     * partition.
     */
    int pauseBeforePublishing() {
        operator.suspendPublishing(true);
        await("a partition moves", () -> moving().isPresent());
        operator.setPaused(true);
        return moving().orElseThrow();
    }

    private Optional<Integer> moving() {
        Ring ring = ring();
        return IntStream.range(0, ring.partitions())
                .filter(ring::moves)
                .filter(p -> ring.move(p).getPhase() == MovePhase.COPY)
                .boxed()
                .findFirst();
    }

    /** Returns the first machine of the first list that is not in the second. */
    static SimMachine firstNotIn(List<SimMachine> one, List<SimMachine> notInOther) {
        return one.stream()
                .filter(machine -> !notInOther.contains(machine))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Stores a write on its coordinator only, then kills the coordinator before any peer responds, so that no hint is
     * stored.
     */
    void putThatReachesOnly(SimMachine coordinator, Key key, String value) {
        putThatReachesOnly(coordinator, key, value, ConsistencyLevel.QUORUM);
    }

    /** @return the outcome that the client received before the coordinator was killed, or null if there was none */
    @Nullable Outcome putThatReachesOnly(SimMachine coordinator, Key key, String value, ConsistencyLevel level) {
        List<SimMachine> others = othersThan(coordinator);
        others.forEach(other -> cluster.network.slow(coordinator.name, other.name, 100 * MILLIS));
        Outcome[] told = new Outcome[1];
        coordinator.submit(putOf(coordinator, key, value, level, 1_000), outcome -> told[0] = outcome);
        awaitStored(coordinator, key, true);
        cluster.world.runForMillis(10);
        coordinator.kill();
        others.forEach(other -> cluster.network.slow(coordinator.name, other.name, 0));
        return told[0];
    }

    List<SimMachine> othersThan(SimMachine machine) {
        return cluster.machines.stream().filter(other -> other != machine).toList();
    }

    /** Blocks traffic in both directions between the machine and the others. */
    void cut(SimMachine one, List<SimMachine> others) {
        others.forEach(other -> cluster.network.partition(one.name, other.name));
    }

    void heal() {
        for (SimMachine machine : cluster.machines) {
            for (SimMachine other : cluster.machines) {
                cluster.network.heal(machine.name, other.name);
                cluster.network.slow(machine.name, other.name, 0);
            }
        }
    }

    /**
     * Discards the replica's data and marks it suspect, as a store does that was absent while tombstones were
     * collected.
     */
    void discardReplica(SimMachine machine, int partition) {
        RepairableReplica side =
                Objects.requireNonNull(machine.core()).replicas().get(partition).repair();
        boolean[] done = new boolean[1];
        side.loop().post(() -> side.empty(() -> done[0] = true));
        await(machine.name + " is emptied", () -> done[0]);
    }

    /** Marks the replica suspect, as a store does that finds log damage at startup. */
    void markSuspect(SimMachine machine, int partition) {
        NodeCore core = Objects.requireNonNull(machine.core());
        Loop loop = core.replicas().get(partition).repair().loop();
        boolean[] done = new boolean[1];
        loop.post(() -> core.store().markSuspect(partition, loop, () -> done[0] = true));
        await(machine.name + " has marked its replica suspect", () -> done[0]);
    }

    /** Triggers repair sessions between the machine and each other replica of the partition. */
    void triggerRepair(SimMachine machine, int partition) {
        Objects.requireNonNull(machine.core()).repair().repairNow(p -> p == partition, false);
    }

    /** Whether the first machine's latest report lists a repair session of the partition with the other machine. */
    boolean isRepairingWith(SimMachine one, int partition, SimMachine other) {
        String with = Objects.requireNonNull(other.core()).store().identity().storeIdText();
        return Objects.requireNonNull(one.core()).repair().report().running().stream()
                .anyMatch(running ->
                        running.partition() == partition && running.storeId().equals(with));
    }

    long repairedUpToMillis(SimMachine machine, int partition) {
        return Hlc.millis(Objects.requireNonNull(machine.core()).store().repairedUpTo(partition));
    }

    /** Corrupts every occurrence of the value in the machine's log. */
    void damage(SimMachine machine, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        int found = 0;
        for (String file : machine.disk.list("log")) {
            byte[] content = machine.disk.content("log/" + file);
            for (int at = 0; at + bytes.length <= content.length; at++) {
                if (Arrays.equals(content, at, at + bytes.length, bytes, 0, bytes.length)) {
                    machine.disk.flipBit("log/" + file, at, 0);
                    found++;
                }
            }
        }
        assertThat(found).as("the value is in the log").isPositive();
        machine.lostData = true;
    }

    void awaitCopied(SimMachine machine, int partition) {
        await(
                machine.name + " has a copy of partition " + partition,
                () -> Objects.requireNonNull(machine.core()).moves().copies().stream()
                        .anyMatch(copy -> copy.getPartition() == partition && copy.getComplete()));
    }

    /** Waits until no partition is moving and no replica is suspect or draining. */
    void awaitSettled() {
        await(
                "the cluster has settled",
                () -> operator.settled()
                        && allNodesUse(ring())
                        && cluster.machines.stream()
                                .filter(machine -> !machine.removed)
                                .map(machine -> Objects.requireNonNull(machine.core()))
                                .allMatch(core -> core.store().report().suspectPartitions() == 0
                                        && core.repair().report().suspects() == 0
                                        && core.repair().report().drainingReplicas() == 0));
    }

    /** Returns the machines of the given members. */
    List<SimMachine> machines(List<Member> members) {
        return members.stream().map(member -> cluster.machine(member.getName())).toList();
    }

    /** Writes enough keys at strong to start every Raft group. A group has no leader before its first such write. */
    void electLeaders() {
        for (int i = 0; i < 10 * SimCluster.PARTITIONS; i++) {
            put(cluster.machines.getFirst(), Key.of("elects-" + i), "a leader", ConsistencyLevel.STRONG);
        }
    }

    /** Waits until the partition's Raft group has a leader, and returns it. */
    SimMachine leader(int partition) {
        await("the group has a leader", () -> cluster.machines.stream().anyMatch(each -> each.leads(partition)));
        return cluster.machines.stream()
                .filter(each -> each.leads(partition))
                .findFirst()
                .orElseThrow();
    }

    Key keyOf(int partition) {
        return IntStream.range(0, 100 * ring().partitions())
                .mapToObj(i -> "key-" + i)
                .filter(key -> ring().partitionOf(key.getBytes(StandardCharsets.UTF_8)) == partition)
                .map(Key::of)
                .findFirst()
                .orElseThrow();
    }

    /** Submits a write at eventual and ignores its outcome. */
    void send(SimMachine machine, Key key, String value) {
        machine.submit(putOf(machine, key, value, ConsistencyLevel.EVENTUAL, 1_000), _ -> {});
    }

    /**
     * Submits a write without waiting for it.
     *
     * @return a reference that is set when the write completes
     */
    AtomicReference<Outcome> putAsync(SimMachine machine, Key key, String value, ConsistencyLevel level) {
        AtomicReference<Outcome> told = new AtomicReference<>();
        machine.submit(putOf(machine, key, value, level, 30_000), told::set);
        return told;
    }

    Outcome put(SimMachine machine, Key key, String value, ConsistencyLevel level) {
        return outcome(machine, putOf(machine, key, value, level, 2_000));
    }

    /** A compare-and-set. @param version the expected version; 0 if the key must have no value */
    Outcome putIfVersion(SimMachine machine, Key key, String value, long version) {
        return outcome(machine, conditionalPut(machine, key, value, version));
    }

    static Command conditionalPut(SimMachine machine, Key key, String value, long version) {
        RequestContext request = request(machine, ConsistencyLevel.STRONG)
                .withCondition(new RequestContext.Condition.IfVersion(version));
        return new Command.Put(key, value.getBytes(StandardCharsets.UTF_8), new byte[0], 0, request);
    }

    Outcome delete(SimMachine machine, Key key, ConsistencyLevel level) {
        return outcome(machine, new Command.Delete(key, new byte[0], request(machine, level)));
    }

    private static RequestContext request(SimMachine machine, ConsistencyLevel level) {
        return RequestContexts.of(level, machine.clock.nanos() + 2_000 * MILLIS);
    }

    private static Command putOf(SimMachine machine, Key key, String value, ConsistencyLevel level, int budgetMillis) {
        return new Command.Put(
                key,
                value.getBytes(StandardCharsets.UTF_8),
                new byte[0],
                0,
                RequestContexts.of(level, machine.clock.nanos() + budgetMillis * MILLIS));
    }

    /** Reads the key's values, retrying until a read succeeds. */
    List<String> get(SimMachine machine, Key key, ConsistencyLevel level) {
        for (int tries = 0; tries < 100; tries++) {
            Outcome outcome = read(machine, key, level);
            if (outcome instanceof Outcome.Read read) {
                return read.siblings().stream()
                        .map(sibling -> new String(sibling.value(), StandardCharsets.UTF_8))
                        .toList();
            }
            cluster.world.runForMillis(20);
        }
        throw new AssertionError("no read of " + key + " at " + machine.name + " is answered");
    }

    /** Reads once, with a deadline of one second. */
    Outcome read(SimMachine machine, Key key, ConsistencyLevel level) {
        return outcome(
                machine, new Command.Get(key, RequestContexts.of(level, machine.clock.nanos() + 1_000 * MILLIS)));
    }

    /** Submits the command and waits for its outcome. */
    Outcome outcome(SimMachine machine, Command command) {
        Outcome[] heard = new Outcome[1];
        machine.submit(command, outcome -> heard[0] = outcome);
        await("an answer", () -> heard[0] != null);
        return heard[0];
    }

    /** Waits until the machine's store has a durable record of the key or, if {@code expected} is false, has none. */
    void awaitStored(SimMachine machine, Key key, boolean expected) {
        int partition = ring().partitionOf(key.bytes());
        boolean[] asExpected = new boolean[1];
        await(machine.name + (expected ? " holds " : " does not hold ") + key, () -> {
            NodeCore core = Objects.requireNonNull(machine.core());
            RepairableReplica side = core.replicas().get(partition).repair();
            side.loop().post(() -> asExpected[0] = side.digest(key) != 0 == expected);
            return asExpected[0];
        });
    }

    /** Sets a callback that runs every virtual millisecond during {@link #await}. */
    void watch(Runnable look) {
        watch = look;
    }

    /** Advances virtual time until the condition holds, checking it every millisecond. */
    void await(String what, BooleanSupplier condition) {
        for (long millis = 0; !condition.getAsBoolean(); millis++) {
            if (millis > TIMEOUT_MILLIS || cluster.violation().isPresent()) {
                throw new AssertionError(
                        "not in a minute: " + what + "; " + cluster.violation().orElse("no bug seen"));
            }
            cluster.world.runFor(MILLIS);
            watch.run();
        }
    }
}
