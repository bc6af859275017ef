package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.proto.ring.MemberState;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests safety rules of moves that matter only in timings that random schedules miss. Each script violates a guarantee
 * without its rule and passes with it.
 */
class MoveRulesTest {
    private static final long A_WHILE_MILLIS = 3_000;

    // --- both replica sets are written until no node reads the source set

    /** @param read the values read after the write, on a node that still reads the source replicas */
    private record Split(MoveScript script, SimMachine writer, Key key, Outcome written, List<String> read) {}

    @Test
    void writesNeedTheSourceReplicasWhileAnyNodeReadsThem() {
        Split split = splitBetweenOldAndNew(MoveFault.NONE);

        assertThat(split.written).isNotInstanceOf(Outcome.Applied.class);
        split.script.heal();
        split.script.awaitSettled();
        assertThat(split.script.put(split.writer, split.key, "later", ConsistencyLevel.ALL))
                .isInstanceOf(Outcome.Applied.class);
        assertThat(split.script.get(split.writer, split.key, ConsistencyLevel.ALL))
                .containsExactly("later");
    }

    @ParameterizedTest
    @EnumSource(names = {"END_WRITE_BOTH_EARLY", "SKIP_BARRIER"})
    void droppingTheSourceReplicasEarlyCausesAStaleRead(MoveFault fault) {
        Split split = splitBetweenOldAndNew(fault);

        assertThat(split.written).isInstanceOf(Outcome.Applied.class);
        assertThat(split.read).isEmpty();
    }

    /**
     * Once every copy is complete, cuts two of the three source replicas, including the leaving one, off from the
     * operator and the other nodes. The third replica and the joining one form a majority of the target set.
     */
    private static Split splitBetweenOldAndNew(MoveFault fault) {
        MoveScript script = new MoveScript(4, 3, fault);
        script.operator.setDesired(5, 3);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        List<SimMachine> stay = move.staying();

        List<SimMachine> parted = List.of(move.leaving(), stay.getFirst());
        List<SimMachine> others = script.cluster.machines.stream()
                .filter(machine -> !parted.contains(machine))
                .toList();
        parted.forEach(machine -> {
            script.cut(machine, others);
            script.operator.setReachable(machine, false);
        });
        script.operator.setPaused(false);
        script.cluster.world.runForMillis(A_WHILE_MILLIS);

        SimMachine writer = stay.getLast();
        Outcome written = script.put(writer, move.key(), "new", ConsistencyLevel.QUORUM);
        List<String> read = script.get(move.leaving(), move.key(), ConsistencyLevel.QUORUM);
        parted.forEach(machine -> script.operator.setReachable(machine, true));
        return new Split(script, writer, move.key(), written, read);
    }

    // --- a joining store counts only after its copy is proven

    @Test
    void aStoreThatCouldNotCopyIsNotRead() {
        assertThat(readOfAStoreThatCouldNotCopy(MoveFault.NONE)).containsExactly("kept");
    }

    @Test
    void countingAnIncompleteCopyLosesAnAcknowledgedWrite() {
        assertThat(readOfAStoreThatCouldNotCopy(MoveFault.COUNT_A_JOINING_STORE))
                .isEmpty();
    }

    /**
     * The joining store can reach only the operator. If its partition has not moved after a while, the network heals.
     */
    private static List<String> readOfAStoreThatCouldNotCopy(MoveFault fault) {
        MoveScript script = new MoveScript(3, 2, fault);
        SimMachine any = script.cluster.machines.getFirst();
        List<Key> keys = IntStream.range(0, SimCluster.PARTITIONS)
                .mapToObj(script::keyOf)
                .toList();
        keys.forEach(key ->
                assertThat(script.put(any, key, "kept", ConsistencyLevel.ALL)).isInstanceOf(Outcome.Applied.class));
        script.operator.setDesired(4, 2);
        script.await("the new machine is there", () -> script.cluster.machines.size() == 4);
        SimMachine joins = script.cluster.machines.getLast();
        script.cut(joins, script.othersThan(joins));
        int partition = script.pauseInCopyPhase();
        assertThat(script.machines(script.ring().target(partition))).contains(joins);

        script.operator.setPaused(false);
        script.cluster.world.runForMillis(A_WHILE_MILLIS);
        if (script.ring().moves(partition)) {
            script.heal();
            script.awaitSettled();
        }
        return script.get(joins, keys.get(partition), ConsistencyLevel.EVENTUAL);
    }

    // --- a member is removed only after it has proved that it is drained

    @Test
    void aLeavingMemberDrainsBeforeItIsRemoved() {
        assertThat(readAfterMemberRemoval(MoveFault.NONE)).containsExactly("kept");
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN_BY_NAME", "UNKNOWN_IS_DRAINED"})
    void removingAnUndrainedMemberLosesAWrite(MoveFault fault) {
        assertThat(readAfterMemberRemoval(fault)).isEmpty();
    }

    /** The member once reported that it owned no partitions, and is unreachable for a while as it begins to leave. */
    private static List<String> readAfterMemberRemoval(MoveFault fault) {
        MoveScript script = new MoveScript(4, 2, fault);
        SimMachine leaves = script.cluster.machines.getLast();
        String storeId =
                Objects.requireNonNull(leaves.core()).store().identity().storeIdText();
        int partition = script.ring().partitionsOf(storeId).iterator().next();
        Key key = script.keyOf(partition);
        assertThat(script.putThatReachesOnly(leaves, key, "kept", ConsistencyLevel.LOCAL))
                .isInstanceOf(Outcome.Applied.class);
        script.cut(leaves, script.othersThan(leaves));
        leaves.boot();
        script.await("the node has restarted", () -> script.ring().equals(leaves.ring()));

        script.operator.setDesired(3, 2);
        script.await(
                "it begins to leave",
                () -> script.ring().member(storeId).orElseThrow().getState() == MemberState.LEAVING);
        script.operator.setReachable(leaves, false);
        script.cluster.world.runForMillis(A_WHILE_MILLIS);
        script.heal();
        script.operator.setReachable(leaves, true);
        script.await("the machine is removed", () -> leaves.removed);
        if (fault == MoveFault.NONE) {
            script.awaitSettled();
        }
        return script.get(script.cluster.machines.getFirst(), key, ConsistencyLevel.EVENTUAL);
    }
}
