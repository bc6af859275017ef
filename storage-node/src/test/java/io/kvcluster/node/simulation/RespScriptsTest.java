package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.rpc.resp.MemoryConnection;
import io.kvcluster.node.seams.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts that compute or list their keys, on three nodes. */
class RespScriptsTest extends RespScript {
    private static final String INVALIDATE =
            "EVAL \"local n = 0 for _, k in ipairs(redis.call('smembers', KEYS[1])) do n = n + select(2, pcall(redis.call, 'del', k)) end redis.call('del', KEYS[1]) return n\" 1 tag";

    private final MoveScript script = startEmpty();

    @Test
    void laterCommandsOfAPipelineFollowAScriptsComputedKey() {
        String set = "EVAL \"return redis.call('set', KEYS[1] .. ':n', 'old')\" 1 x";
        assertThat(run(script, "SET x:n first", set, "GET x:n", set, "SET x:n new", "GET x:n"))
                .containsExactly("OK", "OK", "old", "OK", "OK", "new");
    }

    @Test
    void aScriptsOwnErrorCancelsNoLaterCommand() {
        assertThat(run(
                        script,
                        "EVAL \"return redis.error_reply('UNKNOWN user')\" 2 a b",
                        "SET a 1",
                        "EVAL \"return {err = 'TRYAGAIN x'}\" 1 a",
                        "GET a"))
                .containsExactly("-UNKNOWN user", "OK", "-TRYAGAIN x", "1");
    }

    /** The last member has no value. */
    private void tag(int members) {
        run(script, each(members - 1, i -> "SET e" + i + " v"));
        run(script, "SADD tag " + String.join(" ", each(members, i -> "e" + i)), "SET other v");
    }

    @Test
    void aScriptComputesAsManyKeysAsATransactionHolds() {
        tag(127);
        assertThat(run(script, INVALIDATE, "KEYS *")).containsExactly("126", "[other]");
    }

    @Test
    void deletingMoreKeysFailsWithoutEffectAndNamesTheField() {
        tag(128);
        assertThat(run(script, INVALIDATE).getFirst())
                .startsWith("-ERR TXN_TOO_LARGE")
                .contains("129 keys", "splitLargeTransactions");
        assertThat(run(script, "DBSIZE")).containsExactly("129");
        assertThat(refusals(LinkScript.first(script))).containsExactly("eval splitLargeTransactions");
    }

    @Test
    void aClientOfAnotherProtocolIsNotReportedAsAnApplication() {
        assertThat(run(script, "PRI * HTTP/2.0", "SM", "PUT /kv/a HTTP/1.1"))
                .allMatch(reply -> reply.startsWith("-ERR"));
        assertThat(refusals(LinkScript.first(script))).isEmpty();
    }

    @Test
    void withThatFieldTheFurtherKeysAreDeletedBeforeTheReply() {
        settings = new RedisSettings(true, false, true, true);
        tag(200);
        assertThat(run(script, INVALIDATE, "KEYS *")).containsExactly("199", "[other]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void declaredKeysAreDeletedLikeComputedOnes(boolean split) {
        settings = new RedisSettings(true, false, split, true);
        tag(200);
        List<String> replies = run(
                script,
                "EVAL \"return redis.call('del', unpack(KEYS))\" 200 " + String.join(" ", each(200, i -> "e" + i)),
                "DBSIZE");

        assertThat(replies.getFirst())
                .matches(split ? "199" : "-ERR TXN_TOO_LARGE.*200 keys.*splitLargeTransactions.*");
        assertThat(replies.getLast()).isEqualTo(split ? "2" : "201");
    }

    @Test
    void aScriptThatStoresTooManyKeysIsNeverSplit() {
        settings = new RedisSettings(true, false, true, true);
        assertThat(run(script, "EVAL \"for i = 1, 129 do redis.call('set', 'k' .. i, 1) end\" 0")
                        .getFirst())
                .contains("more than 128 keys that a script reads or changes");
        assertThat(run(script, "DBSIZE")).containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"table.concat(redis.call('time'))", "math.random(1e9)", "redis.call('spop', KEYS[1])"})
    void aKeyNameCanDependOnTimeAndRandomNumbers(String name) {
        run(script, "SADD s " + String.join(" ", each(200, i -> "m" + i)));
        String key = run(script, "EVAL \"local k = 'k' .. " + name + " redis.call('set', k, 'v') return k\" 1 s")
                .getFirst();
        assertThat(run(script, "KEYS k*")).containsExactly("[" + key + "]");
    }

    @Test
    void aScriptFollowsAChainOfKeysAndIgnoresWhatItNamedInVain() {
        run(script, each(20, i -> "SET c" + i + " c" + (i + 1)));
        assertThat(run(
                        script,
                        "EVAL \"local k = 'c0' while redis.call('exists', k) == 1 do k = redis.call('get', k) end return k\" 0",
                        "EVAL \"local i = 0 while not redis.call('get', 'c' .. i) do i = i + 1 end return i\" 0"))
                .containsExactly("c20", "0");
    }

    @Test
    void clientsThatTakeKeyNamesFromOneCounterAllSucceed() {
        String order =
                "EVAL \"local id = redis.call('incr', KEYS[1]) redis.call('set', 'order:' .. id, 1) return id\" 1 next";
        List<MemoryConnection> clients = IntStream.range(0, 24)
                .mapToObj(i -> connect(script.cluster.machines.get(i % 3)).send(order, order))
                .toList();
        script.await(
                "the replies",
                () -> clients.stream().allMatch(client -> client.replies().size() == 2));

        assertThat(clients.stream().flatMap(client -> client.replies().stream()))
                .containsExactlyInAnyOrder(each(48, i -> "" + (i + 1)));
        assertThat(run(script, "DBSIZE")).containsExactly("49");
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis.call('keys', 'n:*')", "redis.call('scan', 0, 'match', 'n:*', 'count', 10)[2]"})
    void aScriptListsKeysAndDeletesThem(String listing) {
        run(script, "MSET n:1 v n:2 v other v");
        assertThat(run(
                        script,
                        "EVAL \"local all = " + listing + " redis.call('del', unpack(all)) return {all, " + listing
                                + "}\" 0",
                        "KEYS *"))
                .containsExactly("[[n:1, n:2], []]", "[other]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LPUSH queue job",
                "MEMORY DOCTOR queue",
                "SETRANGE queue 2000000 x",
                "EVAL \"return redis.pcall('lpush', KEYS[1], 'job')\" 1 queue"
            })
    void aRefusedCommandDiscardsItsWholeTransaction(String refused) {
        assertThat(run(script, "MULTI", "SET before 1", refused, "SET after 1", "EXEC")
                        .getLast())
                .matches("-EXECABORT.*|-ERR.*nothing was applied");
        assertThat(run(script, "DBSIZE", "INCR before")).containsExactly("0", "1");
    }

    /** Threads that start no task until they are released. */
    private static final class BusyThreads implements Environment.Worker {
        private final List<Runnable> waiting = new ArrayList<>();
        private boolean released;

        @Override
        public boolean offer(Runnable task) {
            waiting.add(task);
            if (released) {
                waiting.forEach(Runnable::run);
                waiting.clear();
            }
            return true;
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"EVAL \"return redis.call('incr', KEYS[1])\" 1 n", "EVAL 'return 1' 0"})
    void aScriptThatWaitsForBusyThreadsNamesThem(String eval) {
        BusyThreads busy = new BusyThreads();
        script.cluster.scriptThreads = _ -> new ScriptThreads(busy, () -> true);
        restart(script);
        for (int i = 0; i < ScriptThreads.THREADS; i++) {
            script.cluster.scripts.values().forEach(threads -> threads.offer(_ -> "other", _ -> {}));
        }

        for (SimMachine node : script.cluster.machines) {
            assertThat(run(script, node, eval).getFirst())
                    .startsWith("-TRYAGAIN TIMEOUT")
                    .contains("script threads, which other scripts kept busy");
        }
        busy.released = true;
        assertThat(run(script, eval)).containsExactly("1");
    }

    /** Two such semaphores could both count no holder. */
    @Test
    void aScriptThatListsKeysStoresNoValue() {
        assertThat(run(
                                script,
                                "EVAL \"if #redis.call('keys', 'held:*') == 0 then redis.call('set', KEYS[1], 1) end\" 1 held:a")
                        .getFirst())
                .contains("may therefore only read and delete");
        assertThat(run(script, "DBSIZE")).containsExactly("0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            redis.pcall('zadd', KEYS[1], 1, 'a')        | zadd unsupported
            redis.pcall('flushdb')                      | flushdb in script unsupported
            redis.pcall('scan', 0, 'type', 'set')       | scan type in script unsupported
            redis.pcall('set', ('k'):rep(5000), 1)      | eval limit
            redis.pcall('setrange', KEYS[1], 2e6, 'a')  | eval limit
            pcall(redis.setresp, 3)                     | eval limit
            """)
    void aRefusalIsCountedAndLeavesNoWriteEvenIfTheScriptHidesTheError(String call, String refusal) {
        List<String> replies =
                run(script, "EVAL \"redis.call('set', 'computed', 1) " + call + " return 1\" 1 z", "DBSIZE");
        assertThat(replies.getFirst()).startsWith("-ERR").endsWith("nothing was applied");
        assertThat(replies.getLast()).isEqualTo("0");
        assertThat(refusals(LinkScript.first(script))).containsExactly(refusal);
    }
}
