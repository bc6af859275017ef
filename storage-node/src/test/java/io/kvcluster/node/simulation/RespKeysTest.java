package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.rpc.resp.MemoryConnection;
import io.kvcluster.node.version.Hlc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unusual names and expiry times, WATCH, and the counts of INFO, on three nodes. */
class RespKeysTest extends RespScript {
    private final MoveScript script = startEmpty();

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void theEmptyNameIsAKey(int database) {
        assertThat(run(
                        script,
                        "SELECT " + database,
                        "EVAL 'return #KEYS' 1 ''",
                        "SET a 1",
                        "MGET a ''",
                        "EXISTS a ''",
                        "SET '' 2",
                        "EVAL \"return redis.call('incr', KEYS[1])\" 1 ''",
                        "KEYS ''",
                        "DEL ''",
                        "DBSIZE"))
                .containsExactly("OK", "1", "OK", "[1, nil]", "1", "OK", "3", "[]", "1", "1");
        assertThat(run(script, "SELECT " + database, "SET '' 2", "KEYS *").getLast())
                .isIn("[, a]", "[a, ]");
    }

    @Test
    void aNameThatIsTooLongIsAbsent() {
        String name = "k".repeat(5_000);
        assertThat(run(
                        script,
                        "SET a 1",
                        "MGET a " + name,
                        "DEL " + name,
                        "TTL " + name,
                        "WATCH " + name,
                        "EVAL \"return redis.call('get', KEYS[1])\" 1 " + name))
                .containsExactly("OK", "[1, nil]", "0", "-2", "OK", "nil");
        assertThat(run(script, "SET " + name + " 1").getFirst()).contains("5000 bytes", "4096");
    }

    @ParameterizedTest
    @ValueSource(longs = {315_576_000, 2_147_483_647, 99_999_999_999L})
    void aDistantExpiryIsKept(long seconds) {
        run(script, "SET owned v NX");
        for (SimMachine node : script.cluster.machines) {
            assertThat(run(
                            script,
                            node,
                            "SET t v EX " + seconds,
                            "SETEX owned " + seconds + " v",
                            "MULTI",
                            "HSET s u 1",
                            "EXPIRE s " + seconds,
                            "EXEC"))
                    .noneMatch(reply -> reply.contains("-"));
            assertThat(run(script, "TTL t", "TTL owned", "TTL s"))
                    .allMatch(ttl -> Math.abs(Long.parseLong(ttl) - seconds) <= 1);
        }
    }

    @Test
    void anExpiryBeyondWhatARecordHoldsIsShortened() {
        assertThat(run(script, "SET t v PXAT 9223372036854775807", "PEXPIRETIME t"))
                .containsExactly("OK", "" + Hlc.MAX_MILLIS);
    }

    /** Returns the reply of an EXEC that follows the commands of another client. */
    private String execAfter(String queued, int waitMillis, String... others) {
        MemoryConnection watcher = connect(script.cluster.machines.get(1)).send("WATCH k");
        script.await("the WATCH", () -> watcher.replies().size() == 1);
        for (String other : others) {
            run(script, other);
        }
        script.cluster.world.runForMillis(waitMillis);
        watcher.send("MULTI", queued, "EXEC");
        script.await("the EXEC", () -> watcher.replies().size() == 4);
        return watcher.replies().getLast();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET z 1", "GET z", "PING"})
    void watchNoticesAKeyThatCameAndWent(String queued) {
        assertThat(execAfter(queued, 0, "SET k 1", "DEL k")).isEqualTo("nil");
        assertThat(execAfter(queued, 0, "SET k 1", "DEL k"))
                .as("after a tombstone")
                .isEqualTo("nil");
        assertThat(execAfter(queued, 100, "SET k 1 PX 20")).isEqualTo("nil");
        assertThat(run(script, "EXISTS z")).containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET z 1", "GET z"})
    void watchIgnoresThePromotionOfAnAbsentKey(String queued) {
        assertThat(execAfter(queued, 0, "DEL k j", "SET k 1 XX")).startsWith("[");
        assertThat(execAfter(queued, 0)).startsWith("[");
    }

    @Test
    @Tag("tier2")
    void watchOutlastsTheLifetimeOfATombstone() {
        assertThat(execAfter("SET z 1", 120_000)).isEqualTo("[OK]");
    }

    @Test
    void infoCountsTheKeysOfEachDatabase() {
        run(script, "SET a 1", "SELECT 2", "SET b 1", "SET c 1 EX 100");
        assertThat(run(script, "INFO keyspace").getFirst())
                .matches("# Keyspace\r\ndb0:keys=1,expires=0,avg_ttl=0\r\ndb2:keys=2,expires=1,avg_ttl=99\\d{3}\r\n");
        assertThat(run(script, "DEL a", "INFO").getLast())
                .doesNotContain("db0")
                .contains("db2:keys=2", "blocked_clients:0", "role:master")
                .containsPattern("used_memory:[1-9]");

        script.othersThan(LinkScript.first(script)).forEach(SimMachine::takeOffline);
        script.cluster.world.runForMillis(61_000);
        assertThat(run(script, "INFO").getFirst()).contains("# Server").doesNotContain("Keyspace");
    }
}
