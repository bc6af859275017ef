package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rebuild after a forced recovery, for losses that leave a partition without replicas or interrupt a move. */
class RebuildSimTest {
    @Test
    void aPartitionWithoutASurvivorRestartsEmptyAndTheOthersKeepTheirKeys() {
        MoveScript script = new MoveScript(3, 1, 1, 1, MoveFault.NONE);
        List<Key> keys = IntStream.range(0, SimCluster.PARTITIONS)
                .mapToObj(script::keyOf)
                .toList();
        keys.forEach(key -> write(script, key, "before"));
        SimMachine lost = script.cluster.machines.getLast();
        List<Integer> emptied = script.ring().partitionsOf(storeId(script, lost));
        assertThat(emptied).isNotEmpty();

        recover(script, List.of(lost));

        for (int p = 0; p < keys.size(); p++) {
            assertThat(read(script, keys.get(p))).isEqualTo(emptied.contains(p) ? List.of() : List.of("before"));
            write(script, keys.get(p), "after");
        }
    }

    @Test
    void aKeySurvivesOnTheJoiningReplicaAlone() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.electLeaders();
        script.operator.setDesired(4, 3, 2, 2);
        MoveScript.PausedMove move = script.pauseAfterCopy();
        write(script, move.key(), "before");
        // The joining replica does not vote, so it receives the entry after the commit.
        script.cluster.world.runForMillis(2_000);

        recover(script, move.sources());

        assertThat(read(script, move.key())).containsExactly("before");
        write(script, move.key(), "after");
    }

    @Test
    void aWriteOnTheJoiningReplicaAloneSurvivesARollback() {
        MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
        script.electLeaders();
        script.operator.setDesired(4, 3, 2, 2);
        MoveScript.PausedMove move = script.pauseNextMove();
        script.pauseInReadNewPhase(move.partition());
        write(script, move.key(), "old");
        script.cut(move.leaving(), script.othersThan(move.leaving()));
        write(script, move.key(), "new");
        script.awaitStored(move.joining(), move.key(), true);
        script.cluster.world.runForMillis(2_000);
        move.staying().forEach(SimMachine::kill);
        script.heal();

        recover(script, move.staying());

        assertThat(read(script, move.key())).containsExactly("new");
    }

    private static void recover(MoveScript script, List<SimMachine> lost) {
        Set<String> stores =
                lost.stream().map(machine -> storeId(script, machine)).collect(Collectors.toSet());
        lost.forEach(SimMachine::loseDisk);
        script.operator.forceRecoveryWithout(stores);
        lost.forEach(SimMachine::boot);
        script.operator.setPaused(false);
        script.await(
                "the lost stores have left the ring",
                () -> stores.stream()
                        .allMatch(store -> script.ring().member(store).isEmpty()));
        script.awaitSettled();
    }

    private static String storeId(MoveScript script, SimMachine machine) {
        return script.ring().members().stream()
                .filter(member -> member.getName().equals(machine.name))
                .findFirst()
                .orElseThrow()
                .getStoreId();
    }

    private static void write(MoveScript script, Key key, String value) {
        script.await(
                key + " is written",
                () -> script.cluster.machines.stream()
                        .anyMatch(machine ->
                                script.put(machine, key, value, ConsistencyLevel.STRONG) instanceof Outcome.Applied));
    }

    private static List<String> read(MoveScript script, Key key) {
        return script.get(script.cluster.machines.getFirst(), key, ConsistencyLevel.STRONG);
    }
}
