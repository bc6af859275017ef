package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A scripted cluster whose Raft groups have leaders, with the steps that tests of their recovery share. */
final class StrongScript {
    static final int PARTITION = 3;

    final MoveScript script;
    final Key key;

    private StrongScript(MoveScript script) {
        this.script = script;
        this.key = script.keyOf(PARTITION);
        script.awaitSettled();
        script.electLeaders();
    }

    static StrongScript leaderless(int replicas, int read, int write, NodeSetup setup) {
        return new StrongScript(new MoveScript(Math.max(3, replicas), replicas, read, write, setup));
    }

    static StrongScript singleLeader(int replicas, int write, NodeSetup setup) {
        MoveScript script = new MoveScript(Math.max(3, replicas), replicas, replicas / 2 + 1, replicas / 2 + 1, setup);
        script.operator.setSingleLeaderMode(write);
        script.awaitSettled();
        script.cluster.world.runForMillis(12_000); // leadership returns to the first replica
        return new StrongScript(script);
    }

    /** @param write 0 for leaderless mode with majorities */
    static StrongScript of(int replicas, int write, NodeSetup setup) {
        return write == 0
                ? leaderless(replicas, replicas / 2 + 1, replicas / 2 + 1, setup)
                : singleLeader(replicas, write, setup);
    }

    SimMachine leader() {
        return script.leader(PARTITION);
    }

    List<SimMachine> replicas() {
        return script.machines(script.ring().replicas(PARTITION));
    }

    List<SimMachine> followers() {
        SimMachine leader = leader();
        return replicas().stream().filter(machine -> !machine.equals(leader)).toList();
    }

    /** Returns distinct keys of the partition. */
    List<Key> keys(int count) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> Key.of("other-" + i))
                .filter(other -> script.ring().partitionOf(other.bytes()) == PARTITION)
                .limit(count)
                .toList();
    }

    /** Writes at strong on the leader and asserts success. */
    void put(Key written, String value) {
        applied(script.put(leader(), written, value, ConsistencyLevel.STRONG));
    }

    List<String> get(Key read) {
        return script.get(leader(), read, ConsistencyLevel.STRONG);
    }

    /** Stops the machine, and waits until the others consider it down. */
    void takeDown(SimMachine machine) {
        machine.takeOffline();
        runForMillis(1_000);
    }

    void runForMillis(int millis) {
        script.cluster.world.runForMillis(millis);
    }

    /** Returns the virtual time until the condition holds. */
    long millisUntil(String what, BooleanSupplier condition) {
        long start = nowMillis();
        script.await(what, condition);
        return nowMillis() - start;
    }

    long nowMillis() {
        return script.cluster.world.nanos() / 1_000_000;
    }

    static void applied(Outcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
    }

    static void refused(Outcome outcome, Reason reason) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.NotApplied.class,
                        refusal -> assertThat(refusal.reason())
                                .as(refusal.message())
                                .isEqualTo(reason));
    }

    static NodeCore core(SimMachine machine) {
        return Objects.requireNonNull(machine.core());
    }
}
