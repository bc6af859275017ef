package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.rpc.resp.MemoryConnection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of pipelines and the atomicity of large reads with the default settings, as clients of other nodes see them. */
class RespOrderTest extends RespScript {
    /** A connection that sends its next pipeline when the previous one has all replies. */
    private final class Caller {
        private final MemoryConnection connection;
        private final IntFunction<String[]> pipeline;
        private final Consumer<List<String>> check;
        private int first;
        private int sent;
        int rounds;

        Caller(SimMachine machine, IntFunction<String[]> pipeline, Consumer<List<String>> check) {
            this.connection = connect(machine);
            this.pipeline = pipeline;
            this.check = check;
        }

        void step() {
            List<String> replies = connection.replies();
            if (replies.size() == sent) {
                if (sent > 0) {
                    check.accept(replies.subList(first, sent));
                }
                String[] commands = pipeline.apply(++rounds);
                first = sent;
                sent += commands.length;
                connection.send(commands);
            }
        }
    }

    private static void runRounds(MoveScript script, int rounds, Caller... callers) {
        script.await("the rounds", () -> {
            Stream.of(callers).forEach(Caller::step);
            return Stream.of(callers).allMatch(caller -> caller.rounds > rounds);
        });
    }

    private Caller writer(SimMachine machine, IntFunction<String[]> pipeline) {
        return new Caller(machine, pipeline, replies -> assertThat(replies).containsOnly("OK"));
    }

    /** Reads the keys of a writer from its last to its first, so no round may be lower than the one before. */
    private Caller backwardReader(SimMachine machine, int keys) {
        return new Caller(
                machine,
                _ -> each(keys, i -> "GET k" + (keys - 1 - i)),
                replies -> assertThat(replies)
                        .map(reply -> Integer.parseInt(reply.replace("nil", "0")))
                        .isSortedAccordingTo(Comparator.naturalOrder()));
    }

    /** Short pipelines run in sequence, and long ones as transactions. */
    @ParameterizedTest
    @ValueSource(ints = {2, 6, 20, 150})
    @Tag("tier2")
    void aReaderSeesPipelinedWritesInTheirOrder(int keys) {
        MoveScript script = start(5, NodeSetup.DEFAULT);
        List<SimMachine> nodes = script.cluster.machines;
        script.cluster.network.slow(nodes.get(0).name, nodes.get(3).name, 3_000_000);
        script.cluster.network.slow(nodes.get(1).name, nodes.get(4).name, 5_000_000);

        runRounds(
                script,
                keys < 100 ? 30 : 5,
                writer(nodes.get(0), round -> each(keys, i -> "SET k" + i + " " + round)),
                backwardReader(nodes.get(1), keys),
                backwardReader(nodes.get(2), keys));
    }

    @ParameterizedTest
    @CsvSource({"6,3", "6,9", "20,3", "20,12", "20,18", "20,24"})
    @Tag("tier2")
    void aCrashOfTheConnectedNodeLeavesTheFirstWritesOfAPipeline(int keys, int delayMillis) {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        SimMachine connected = script.cluster.machines.getLast();
        connect(connected).send(each(keys, i -> "SET k" + i + " 1"));
        script.cluster.world.runForMillis(delayMillis);
        connected.kill();
        connected.boot();
        script.cluster.world.runForMillis(10_000);

        assertThat(run(script, each(keys, i -> "EXISTS k" + i))).isSortedAccordingTo(Comparator.reverseOrder());
        assertThat(run(script, each(keys, i -> "SET k" + i + " 2"))).containsOnly("OK");
    }

    @Test
    void eachCommandOfABatchHasItsOwnReply() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        List<String> commands = new ArrayList<>(List.of("SET a x", "INCR a", "SET b 1 EX 0", "GET b", "MSET c 1 d 2"));
        commands.addAll(List.of(each(8, i -> "INCRBY n" + i + " 3")));
        commands.addAll(List.of("GET a", "HGET a f", "GET " + "k".repeat(5_000), "STRLEN c", "TTL e", "GET d"));

        assertThat(run(script, commands.toArray(String[]::new)))
                .map(reply -> reply.split(" ", 2)[0])
                .containsExactly("OK -ERR -ERR nil OK 3 3 3 3 3 3 3 3 x -WRONGTYPE nil 1 -2 2".split(" ", -1));
    }

    @Test
    void fullDisksRefuseOnlyTheCommandsOfABatchThatStoreValues() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        run(script, "SET a 1", "SET b 1 NX");
        script.cluster.machines.forEach(machine -> machine.setDiskFull(true));
        script.cluster.world.runForMillis(3_000);

        assertThat(run(script, each(12, i -> i == 3 ? "GET a" : i == 5 ? "DEL b" : "SET k" + i + " v")))
                .map(reply -> reply.split(" ", 2)[0])
                .containsExactly("-OOM -OOM -OOM 1 -OOM 1 -OOM -OOM -OOM -OOM -OOM -OOM".split(" ", -1));
    }

    private static String names(String prefix, int count) {
        return String.join(" ", each(count, i -> prefix + i));
    }

    @ParameterizedTest
    @CsvSource({"2,127", "40,600"})
    void aLargeMgetIsAtomicWhileSomeKeysKeepChanging(int changing, int others) {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        List<SimMachine> nodes = script.cluster.machines;
        String mget = "MGET last " + names("other", others) + " " + names("k", changing - 1);
        Caller writer = writer(nodes.get(0), round -> new String[] {
            "MSET last " + round + " " + String.join(" ", each(changing - 1, i -> "k" + i + " " + round))
        });
        Caller reader = new Caller(nodes.get(1), _ -> new String[] {mget}, replies -> {
            List<String> values =
                    List.of(replies.getFirst().replaceAll("[\\[\\]]", "").split(", ", -1));
            assertThat(values).hasSize(changing + others);
            assertThat(values.subList(others + 1, values.size())).containsOnly(values.getFirst());
        });

        runRounds(script, 8, writer, reader);
    }

    @Test
    void aLargeExistsCountsARenamedKeyOnce() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        List<SimMachine> nodes = script.cluster.machines;
        run(script, "SET k1 v");

        runRounds(
                script,
                15,
                writer(nodes.get(0), round -> new String[] {"RENAME k" + round % 2 + " k" + (round + 1) % 2}),
                new Caller(
                        nodes.get(1),
                        round ->
                                new String[] {(round % 2 == 0 ? "EXISTS" : "TOUCH") + " k0 " + names("x", 300) + " k1"},
                        replies -> assertThat(replies).containsExactly("1")));
    }

    @Test
    void multiWriterKeysKeepTheirOrderWithoutTransactions() {
        MoveScript script = LinkScript.linked(3, 1, List.of("k")).east;
        List<SimMachine> nodes = script.cluster.machines;
        script.cluster.network.slow(nodes.get(1).name, nodes.get(2).name, 5_000_000);

        runRounds(
                script,
                8,
                writer(nodes.get(0), round -> each(10, i -> "SET k" + i + " " + round)),
                backwardReader(nodes.get(1), 10),
                new Caller(nodes.get(2), _ -> new String[] {"MGET k9 k0"}, replies -> {
                    String[] values = replies.getFirst().replace("nil", "0").split("\\D+", -1);
                    assertThat(Integer.parseInt(values[1])).isLessThanOrEqualTo(Integer.parseInt(values[2]));
                }));
    }
}
