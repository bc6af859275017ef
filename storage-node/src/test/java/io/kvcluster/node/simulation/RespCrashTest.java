package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.rpc.resp.MemoryConnection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node other than the connected one is killed while plain writes are in flight. */
class RespCrashTest extends RespScript {
    private static final int KEYS = 40;

    /** With five nodes, the connected one is no replica of some keys. Under the strict order, the writes share a transaction. */
    @ParameterizedTest
    @CsvSource({"3,true,false", "5,true,false", "5,false,false", "5,false,true"})
    void noSetFails(int nodes, boolean owned, boolean strictOrder) {
        settings = new RedisSettings(strictOrder, false, false, false);
        for (int delayMillis = 0; delayMillis < 6; delayMillis += 2) {
            MoveScript script = start(nodes, NodeSetup.DEFAULT);
            run(script, each(KEYS / 2, i -> "SET k" + i + " old" + (owned ? " NX" : "")));

            assertThat(killDuring(script, delayMillis, each(KEYS, i -> "SET k" + i + " new EX 600")))
                    .containsOnly("OK");
            assertThat(run(script, each(KEYS, i -> "GET k" + i))).containsOnly("new");
        }
    }

    @ParameterizedTest
    @CsvSource({"3,true", "5,false"})
    void noFlushFails(int nodes, boolean owned) {
        settings = new RedisSettings(false, true, false, false);
        for (int delayMillis = 2; delayMillis < 14; delayMillis += 2) {
            MoveScript script = start(nodes, NodeSetup.DEFAULT);
            run(script, each(KEYS, i -> "SET k" + i + " v" + (owned ? " NX" : "")));

            assertThat(killDuring(script, delayMillis, "FLUSHDB")).containsExactly("OK");
            assertThat(run(script, "DBSIZE")).containsExactly("0");
        }
    }

    /** The delays above mostly hit the listing. Here, the coordinator of a forwarded delete crashes before it responds. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aFlushRepeatsADeleteWhoseResponseIsLost(int victim) {
        settings = new RedisSettings(false, true, false, false);
        MoveScript script = start(5, NodeSetup.DEFAULT);
        Key key = script.keyOf(0);
        List<SimMachine> replicas = script.machines(script.ring().replicas(0));
        SimMachine connected = script.cluster.machines.stream()
                .filter(each -> !replicas.contains(each))
                .findFirst()
                .orElseThrow();
        run(script, "SET " + key + " v");
        script.cluster.world.runForMillis(1_000);

        // The coordinator then waits for its quorum after it has stored the delete.
        replicas.forEach(from -> replicas.forEach(to -> script.cluster.network.slow(from.name, to.name, 20_000_000)));
        MemoryConnection client = connect(connected).send("FLUSHDB");
        ReplicaProbe probe = new ReplicaProbe(script, replicas.get(victim), 0);
        while (!probe.record(key).siblings().getFirst().tombstone()) {
            assertThat(client.replies()).as("before the delete").isEmpty();
            script.cluster.world.runFor(100_000);
        }
        assertThat(client.replies()).as("before the crash").isEmpty();
        replicas.get(victim).kill();

        script.await("the reply", () -> !client.replies().isEmpty());
        assertThat(client.replies()).containsExactly("OK");
        assertThat(run(script, connected, "DBSIZE")).containsExactly("0");
    }

    private List<String> killDuring(MoveScript script, int delayMillis, String... commands) {
        MemoryConnection client = connect(LinkScript.first(script)).send(commands);
        script.cluster.world.runForMillis(delayMillis);
        script.cluster
                .machines
                .get(1 + delayMillis / 2 % (script.cluster.machines.size() - 1))
                .kill();
        script.await("the replies", () -> client.replies().size() == commands.length);
        return client.replies();
    }

    /** The leader's response is lost, and another client overwrites the key before the repetition. */
    @Test
    void aRepeatedSetAppliesOnce() {
        MoveScript script = start(3, NodeSetup.DEFAULT);
        SimMachine leader = script.leader(0);
        List<SimMachine> others = script.othersThan(leader);
        String key = script.keyOf(0).toString();
        run(script, "SET " + key + " 0 NX");
        MemoryConnection client = connect(others.getFirst()).send("SET " + key + " 1");
        script.cluster.network.partitionOneWay(leader.name, others.getFirst().name);
        script.cluster.world.runForMillis(100);
        assertThat(run(script, leader, "GETSET " + key + " 2")).containsExactly("1");

        leader.kill();
        script.await("the reply", () -> !client.replies().isEmpty());

        assertThat(client.replies()).containsExactly("OK");
        assertThat(run(script, others.getLast(), "GET " + key)).containsExactly("2");
    }
}
