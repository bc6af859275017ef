package io.kvcluster.node.rpc.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ClientRequest;
import io.kvcluster.node.command.ClusterState;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.TxnEvaluator;
import io.kvcluster.node.redis.Database;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.version.Hlc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for order, failures, memory and draining, against a backend whose responses the test scripts. */
class RespConnectionTest {
    private static final Outcome.ServingInfo SERVED = new Outcome.ServingInfo("demo-0", ConsistencyLevel.QUORUM, 2, 1);
    private static final Outcome APPLIED = new Outcome.Applied(1, new byte[0], SERVED);
    private static final Outcome UNKNOWN = new Outcome.Unknown(Reason.TIMEOUT, "late");
    private static final Outcome NO_LEADER = new Outcome.NotApplied(Reason.NO_LEADER, true, "none");

    private final SimWorld world = new SimWorld(1);
    private final Clock clock = new Clock() {
        @Override
        public long wallMillis() {
            return 1_000_000;
        }

        @Override
        public long nanos() {
            return world.nanos();
        }
    };
    private final MemoryBudget memory = new MemoryBudget(200 << 20, 75 << 20, clock);
    private final List<ClientRequest> pending = new ArrayList<>();
    private final ClusterState cluster = new ClusterState() {
        @Override
        public long hlc() {
            return Hlc.of(clock.wallMillis(), 0);
        }

        @Override
        public long nowMillis() {
            return clock.wallMillis();
        }

        @Override
        public long latestHlc(Outcome.Read read) {
            return 0;
        }

        @Override
        public boolean isSecondary() {
            return false;
        }

        @Override
        public Outcome.NotApplied writeRestriction(byte[] key) {
            return null;
        }
    };
    private MemoryConnection.Port port = port(new RedisSettings(false, false, false, false));

    private MemoryConnection.Port port(RedisSettings settings) {
        return new MemoryConnection.Port(
                pending::add,
                memory,
                clock,
                new RespServer.Setup(settings, ScriptThreads.OFF, null, cluster, world.newRandom("resp"), () -> {}));
    }

    private MemoryConnection connect() {
        return port.connect(world::at);
    }

    private List<String> pendingKeys() {
        world.runForMillis(1);
        return pending.stream()
                .map(request -> command(request).key().toString())
                .toList();
    }

    private static Command command(ClientRequest request) {
        return ((ClientRequest.Execute) request).command();
    }

    private Command respond(int index, Outcome outcome) {
        ClientRequest.Execute request = (ClientRequest.Execute) pending.remove(index);
        request.done().accept(outcome);
        world.runForMillis(1);
        return request.command();
    }

    /** Runs the first pending transaction on absent keys. */
    private void evaluate() {
        Transaction txn = ((Command.Txn) command(pending.getFirst())).transaction();
        respond(
                0,
                new Outcome.Committed(
                        1,
                        ((TxnEvaluator.Succeeded) TxnEvaluator.evaluate(txn, Map.of(), _ -> 0, 1, 0)).results(),
                        SERVED,
                        false));
    }

    private void respondUntilTheDeadline(Outcome outcome) {
        for (int i = 0; i < 600; i++) {
            if (!pending.isEmpty()) {
                respond(0, outcome);
            }
            world.runForMillis(10);
        }
    }

    private static Outcome found(String value) {
        return new Outcome.Read(List.of(new Outcome.Version(7, value.getBytes(UTF_8), false)), new byte[0], SERVED);
    }

    private static List<String> prefixes(MemoryConnection client) {
        return client.replies().stream().map(reply -> reply.split(" ", 2)[0]).toList();
    }

    @Test
    void differentKeysRunConcurrentlyAndRepliesKeepTheirOrder() {
        MemoryConnection client = connect().send("GET a", "SET b 1", "PING");
        assertThat(pendingKeys()).containsExactly("a", "b");
        assertThat(respond(1, APPLIED).request())
                .matches(request -> request.level() == ConsistencyLevel.QUORUM && request.forwardToLeader());
        assertThat(client.replies()).isEmpty();
        respond(0, found("x"));
        assertThat(client.replies()).containsExactly("x", "OK", "PONG");
    }

    @Test
    void commandsOnOneKeyWaitAndThenFormOneTransaction() {
        MemoryConnection client = connect().send("SET a 1").send("INCR a", "INCR a", "GET a");
        assertThat(pendingKeys()).containsExactly("a");
        respond(0, APPLIED);
        evaluate();
        assertThat(client.replies()).containsExactly("OK", "1", "2", "2");
    }

    @Test
    void aRefusedBatchRunsOneCommandAtATime() {
        MemoryConnection client = connect().send("SET a 1", "GET a");
        respond(0, new Outcome.NotApplied(Reason.MULTI_WRITER_KEY, false, "linked"));
        assertThat(respond(0, APPLIED)).isInstanceOf(Command.Put.class);
        respond(0, found("1"));
        assertThat(client.replies()).containsExactly("OK", "1");
    }

    @Test
    void aBatchThatIsTooLargeIsHalved() {
        MemoryConnection client =
                connect().send(Collections.nCopies(200, "HINCRBY h n 1").toArray(String[]::new));
        respond(0, new Outcome.NotApplied(Reason.TXN_TOO_LARGE, false, "large"));
        evaluate();
        evaluate();
        assertThat(client.replies()).hasSize(200);
    }

    @Test
    void aFlushStopsWhenItsClientLeaves() {
        MemoryConnection client = connect().send("SELECT 1", "FLUSHDB");
        List<Key> keys = IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("kvcluster.db.1/" + i))
                .toList();
        ((ClientRequest.Find) pending.removeFirst())
                .done()
                .accept(new KeyFinder.Result.Page(keys, Optional.of(keys.getLast()), 1));
        int started = pendingKeys().size();
        respond(0, NO_LEADER);

        client.connection.onInputEnded();
        for (int i = 1; i < started; i++) {
            respond(0, i % 2 == 0 ? APPLIED : NO_LEADER);
            assertThat(pending).hasSize(started - 1 - i);
        }
        world.runForMillis(1_000);

        assertThat(started).isLessThan(keys.size());
        assertThat(pending).isEmpty();
        assertThat(prefixes(client)).containsExactly("OK", "-UNKNOWN");
    }

    @Test
    void eachKindOfRefusalIsCountedWithTheFieldThatWouldAllowIt() {
        connect()
                .send(
                        "FLUSHDB",
                        "flushdb",
                        "EVAL 'return 1' 0",
                        largeMset(),
                        "MULTI",
                        largeMset(),
                        "EXEC",
                        "LPUSH l a",
                        "CONFIG SET a b",
                        "SET " + "k".repeat(5_000) + " v",
                        "CLIENT MAINT_NOTIFICATIONS on",
                        "SLOWLOG GET",
                        "GET",
                        "x9 secret");
        world.runForMillis(1);

        assertThat(port.services.stats().refusals.recent(world.nanos()))
                .map(kind -> kind.command() + " " + kind.cause().label + " " + kind.count())
                .containsExactlyInAnyOrder(
                        "flushdb allowFlushAll 2",
                        "eval scripts 1",
                        "mset splitLargeTransactions 1",
                        "exec splitLargeTransactions 1",
                        "lpush unsupported 1",
                        "config set unsupported 1",
                        "set limit 1",
                        "other unsupported 1");
        world.runForMillis(3_600_001);
        assertThat(port.services.stats().refusals.recent(world.nanos())).isEmpty();
    }

    @Test
    void aLostPutThatAnotherWriteMayHaveReplacedStaysUnknown() {
        MemoryConnection client = connect().send("SET a 1");
        Command first = respond(0, new Outcome.Unknown(Reason.PEER_LOST, "lost"));
        Transaction second = ((Command.Txn) respond(
                        0,
                        Outcome.NotApplied.at(
                                new Outcome.FailedItem(0, null, 0), Reason.CONDITION_FAILED, "changed", 7)))
                .transaction();
        respond(0, found("2"));

        assertThat(second.idempotency()).isNotNull().isEqualTo(first.request().receipt());
        assertThat(prefixes(client)).containsExactly("-UNKNOWN");
    }

    private MemoryConnection connectStrictly() {
        port = port.services.settings().strictOrder() ? port : port(new RedisSettings(true, false, false, false));
        return connect();
    }

    private static String[] each(int count, String format) {
        return IntStream.range(0, count).mapToObj(format::formatted).toArray(String[]::new);
    }

    /** Responds to the pending requests, but not to those that follow from them. */
    private void respondToPass(Function<String, Outcome> byKey) {
        List<ClientRequest> pass = List.copyOf(pending);
        pending.clear();
        pass.forEach(request -> ((ClientRequest.Execute) request)
                .done()
                .accept(byKey.apply(command(request).key().toString())));
        world.runForMillis(1);
    }

    private static Outcome version(long version) {
        return new Outcome.Read(
                List.of(new Outcome.Version(version, ("v" + version).getBytes(UTF_8), false)), new byte[0], SERVED);
    }

    @Test
    void aFewWritesRunInSequenceAndNoneOvertakesAFailedOne() {
        MemoryConnection client = connectStrictly().send("SET a 1", "SET b 1", "SET c 1", "GET d");
        assertThat(pendingKeys()).containsExactly("a");
        assertThat(respond(0, APPLIED)).isInstanceOf(Command.Put.class);
        assertThat(pendingKeys()).containsExactly("b");
        respond(0, UNKNOWN);
        assertThat(pendingKeys()).isEmpty();
        assertThat(prefixes(client)).containsExactly("OK", "-UNKNOWN", "-TRYAGAIN", "-TRYAGAIN");
    }

    @Test
    void manyWritesFormTransactionsUnlessManyConnectionsWrite() {
        List<MemoryConnection> clients = Stream.generate(() -> connectStrictly().send(each(200, "SET k%d 1")))
                .limit(9)
                .toList();
        respondToPass(_ -> APPLIED);
        assertThat(pending).hasSize(9).allMatch(request -> command(request) instanceof Command.Put);

        clients.subList(1, 9).forEach(MemoryConnection::abort);
        world.runForMillis(1);
        respondToPass(_ -> APPLIED);
        assertThat(command(pending.getFirst())).as("shortly afterwards").isInstanceOf(Command.Put.class);
        world.runForMillis(1_000);
        respond(0, APPLIED);
        assertThat(((Command.Txn) command(pending.getFirst())).transaction().keys())
                .hasSize(128);
        evaluate();
        evaluate();
        assertThat(clients.getFirst().replies()).hasSize(200).containsOnly("OK");
        assertThat(memory.account(MemoryUse.REQUESTS).used()).isZero();
    }

    @Test
    void theSlowEndsOfManyPipelinesStillCountAsManyWriters() {
        Stream.generate(this::connectStrictly).limit(9).forEach(client -> client.send(each(9, "SET k%d 1")));
        for (int i = 0; i < 3; i++) {
            respondToPass(_ -> APPLIED);
        }
        world.runForMillis(1_100);
        pending.clear();

        connectStrictly().send(each(16, "SET k%d 1"));
        respondToPass(_ -> APPLIED);

        assertThat(command(pending.getFirst())).isInstanceOf(Command.Put.class);
    }

    @Test
    void aForbiddenWriteDoesNotFailTheOthersOfItsBatch() {
        Outcome forbidden = new Outcome.NotApplied(Reason.FORBIDDEN, false, "no");
        MemoryConnection client = connectStrictly().send(each(9, "SET k%d 1"));
        respond(0, APPLIED);
        assertThat(respond(0, forbidden)).isInstanceOf(Command.Txn.class);
        for (int i = 1; i < 9; i++) {
            assertThat(pendingKeys()).containsExactly("k" + i);
            respond(0, i == 1 ? forbidden : APPLIED);
        }
        assertThat(prefixes(client)).containsExactly("OK", "-NOPERM", "OK", "OK", "OK", "OK", "OK", "OK", "OK");
    }

    @Test
    void readsBehindAKeyThatChangedBetweenThePassesRunAgain() {
        MemoryConnection client = connectStrictly().send("GET a", "GET b", "GET c", "GET d", "GET e");
        assertThat(pendingKeys()).containsExactly("a", "b", "c", "d");
        respondToPass(_ -> version(1));
        assertThat(pendingKeys()).containsExactly("b", "c", "d", "e");
        respondToPass(key -> version(key.equals("c") ? 2 : 1));
        assertThat(client.replies()).containsExactly("v1", "v1", "v2");

        assertThat(pendingKeys()).containsExactly("d");
        respondToPass(_ -> version(2));
        respondToPass(_ -> version(3));
        assertThat(client.replies()).containsExactly("v1", "v1", "v2", "v2", "v3");
    }

    @Test
    void eachPipelinedReadHasItsOwnError() {
        Map<String, Outcome> errors = Map.of(
                "b", new Outcome.NotApplied(Reason.FORBIDDEN, false, "no"),
                "d", new Outcome.NotApplied(Reason.LOADING, true, "later"));
        MemoryConnection client = connectStrictly().send("GET a", "GET b", "GET c", "GET b", "GET d", "GET e", "GET f");
        respondToPass(key -> errors.getOrDefault(key, version(1)));
        assertThat(pendingKeys()).containsExactly("c");
        respondToPass(_ -> version(1));
        assertThat(prefixes(client))
                .containsExactly("v1", "-NOPERM", "v1", "-NOPERM", "-LOADING", "-TRYAGAIN", "-TRYAGAIN");
    }

    private static String large(String command) {
        return command + String.join("", each(200, " k%d"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL", "UNLINK"})
    void aLargeDeleteRunsOnlyIfItMayBeSplit(String command) {
        String delete = command + String.join("", each(4_200, " k%d"));
        MemoryConnection client = connect().send(delete);
        assertThat(pendingKeys()).isEmpty();
        assertThat(client.replies().getFirst()).startsWith("-ERR").contains("4200 keys", "splitLargeTransactions");

        port = port(new RedisSettings(true, false, true, false));
        client = connect().send(delete);
        while (!pending.isEmpty()) {
            respondToPass(_ -> new Outcome.Read(List.of(), new byte[0], SERVED));
        }
        assertThat(client.replies()).containsExactly("0");
    }

    @ParameterizedTest
    @CsvSource({"false,-TRYAGAIN .*kept changing.*splitLargeTransactions.*", "true,200"})
    void aLargeReadOfKeysThatAllKeepChangingFailsUnlessItMayBeSplit(boolean split, String reply) {
        port = port(new RedisSettings(true, false, split, false));
        MemoryConnection client = connect().send(large("EXISTS"));
        while (!pending.isEmpty()) {
            if (command(pending.getFirst()) instanceof Command.Txn) {
                respond(0, new Outcome.NotApplied(Reason.TXN_TOO_LARGE, false, "large"));
            }
            respondToPass(_ -> version(1 + world.nanos()));
            world.runForMillis(100);
        }
        assertThat(client.replies().getFirst()).matches(reply);
        assertThat(memory.account(MemoryUse.REQUESTS).used()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 0", "AUTH x", "HELLO 2", "MULTI\r\nEXEC", "RESET"})
    void aBarrierHoldsBackLaterCommands(String barrier) {
        connect().send("SET a 1", barrier, "SET b 1");
        assertThat(pendingKeys()).containsExactly("a");
        respond(0, APPLIED);
        assertThat(pendingKeys()).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"WATCH w", "DBSIZE", "KEYS *", "SCAN 0"})
    void aBarrierThatReadsRunsAlone(String barrier) {
        connect().send("SET a 1", barrier, "SET b 1");
        assertThat(pendingKeys()).containsExactly("a");
        respond(0, APPLIED);
        assertThat(pending)
                .singleElement()
                .matches(request -> request instanceof ClientRequest.Find
                        || command(request).isRead());
    }

    @Test
    void anUnknownExecIsNotANullReply() {
        MemoryConnection client = connect().send("WATCH a", "MULTI", "INCR a", "EXEC");
        respond(0, found("1"));
        respondUntilTheDeadline(UNKNOWN);
        assertThat(prefixes(client)).containsExactly("OK", "OK", "QUEUED", "-UNKNOWN");
    }

    @Test
    void anUnknownPutIsNotRepeatedDuringAnUpgradeAndFailsTheCommandsBehindIt() {
        MemoryConnection client = connect().send("SET a 1").send("MSET a 2 b 2", "SET b 3", "SELECT 1", "SET c 1");
        respond(0, UNKNOWN);
        assertThat(pendingKeys()).containsExactly("kvcluster.db.1/c");
        respond(0, APPLIED);
        assertThat(prefixes(client)).containsExactly("-UNKNOWN", "-TRYAGAIN", "-TRYAGAIN", "OK", "OK");

        client.send("SELECT 0", "SET a 4");
        assertThat(pendingKeys()).as("a command that arrives afterwards").containsExactly("a");
    }

    @Test
    void commandsBeyondTheWindowDoNotOvertakeAFailedOne() {
        MemoryConnection client = connect()
                .send("SET a 1")
                .send(Collections.nCopies(600, "APPEND a x").toArray(String[]::new));
        respond(0, UNKNOWN);
        assertThat(pendingKeys()).isEmpty();
        assertThat(prefixes(client).subList(1, 601)).containsOnly("-TRYAGAIN");
    }

    @Test
    void anUnknownTransactionIsRepeatedUnderItsReceiptAndARefusalDoesNotSettleIt() {
        MemoryConnection client = connect().send("INCR a");
        Command first = respond(0, UNKNOWN);
        world.runForMillis(50);
        assertThat(((Command.Txn) command(pending.getFirst())).transaction().idempotency())
                .isNotNull()
                .isEqualTo(((Command.Txn) first).transaction().idempotency());
        respondUntilTheDeadline(NO_LEADER);
        assertThat(prefixes(client)).containsExactly("-UNKNOWN");
        assertThat(client.aborted || client.finished).isFalse();
    }

    @Test
    void aRefusalIsRetriedUntilTheDeadline() {
        MemoryConnection client = connect().send("SET a 1");
        respond(0, NO_LEADER);
        world.runForMillis(50);
        respond(0, APPLIED);
        client.send("GET a");
        respondUntilTheDeadline(UNKNOWN);
        assertThat(prefixes(client)).containsExactly("OK", "-TRYAGAIN");
    }

    @ParameterizedTest
    @CsvSource({
        "READ_ONLY,false,-READONLY,why",
        "DISK_FULL,true,-OOM,why",
        "LOADING,true,-LOADING,why",
        "FORBIDDEN,false,-NOPERM,why",
        "UNAUTHENTICATED,false,-NOAUTH,why",
        "NOT_BUILT,true,-TRYAGAIN,why; nothing was applied",
        "MULTI_WRITER_KEY,false,-ERR,why; nothing was applied"
    })
    void eachRefusalHasItsPrefix(Reason reason, boolean retryable, String prefix, String text) {
        MemoryConnection client = connect().send("SET a 1");
        respond(0, new Outcome.NotApplied(reason, retryable, "why"));
        assertThat(client.replies()).containsExactly(prefix + " " + reason + ": " + text);
    }

    @Test
    void execDoesNotRunAfterAFailedWatch() {
        MemoryConnection client = connect().send("WATCH a");
        respondUntilTheDeadline(NO_LEADER);
        client.send("MULTI", "SET a 1", "EXEC");
        assertThat(pendingKeys()).isEmpty();
        assertThat(prefixes(client)).containsExactly("-TRYAGAIN", "OK", "QUEUED", "-EXECABORT");
    }

    @Test
    void aDeleteOfAnAbsentKeyOnlyReads() {
        MemoryConnection client = connect().send("DEL a");
        assertThat(respond(0, new Outcome.Read(List.of(), new byte[0], SERVED))).isInstanceOf(Command.Get.class);
        assertThat(client.replies()).containsExactly("0");
    }

    private static String largeMset() {
        return IntStream.range(0, 4_200).mapToObj(i -> " k" + i + " v").collect(Collectors.joining("", "MSET", ""));
    }

    @Test
    void anOversizedTransactionFailsWithoutEffect() {
        MemoryConnection client = connect().send(largeMset(), "MULTI", largeMset(), "EXEC");
        assertThat(pendingKeys()).isEmpty();
        assertThat(List.of(client.replies().getFirst(), client.replies().getLast()))
                .allMatch(reply -> reply.contains("4200 keys") && reply.contains("splitLargeTransactions"));
    }

    @Test
    void aPartlyAppliedCommandIsUnknown() {
        port = port(new RedisSettings(false, false, true, false));
        MemoryConnection client = connect().send(largeMset().replace("MSET", "MSETNX"), largeMset());
        world.runForMillis(1);
        evaluate();
        respond(0, new Outcome.NotApplied(Reason.DISK_FULL, true, "full"));
        assertThat(prefixes(client)).containsExactly("-ERR", "-UNKNOWN");
    }

    @Test
    void aWatchedExecIsNeverSplit() {
        port = port(new RedisSettings(false, false, true, false));
        MemoryConnection client = connect().send("WATCH a", "MULTI", largeMset(), "EXEC");
        respond(0, found("1"));
        assertThat(pendingKeys()).isEmpty();
        assertThat(client.replies().getLast()).startsWith("-ERR TXN_TOO_LARGE");
    }

    @Test
    void aPartlyAppliedFlushIsUnknown() {
        port = port(new RedisSettings(false, true, false, false));
        MemoryConnection client = connect().send("FLUSHALL");
        ((ClientRequest.Find) pending.removeFirst())
                .done()
                .accept(new KeyFinder.Result.Page(List.of(Key.of("a"), Key.of("b")), Optional.empty(), 1));
        assertThat(pendingKeys()).containsExactly("a", "b");
        respond(0, APPLIED);
        respondUntilTheDeadline(NO_LEADER);
        assertThat(prefixes(client)).containsExactly("-UNKNOWN");
    }

    @Test
    void aFlushRepliesAfterItsLastDeleteAndDatabase0SeeksPastTheOthers() {
        port = port(new RedisSettings(false, true, false, false));
        MemoryConnection client = connect().send("FLUSHDB ASYNC");
        Key other = Key.of("kvcluster.db.3/x");
        ((ClientRequest.Find) pending.removeFirst())
                .done()
                .accept(new KeyFinder.Result.Page(List.of(Key.of("a"), other), Optional.of(other), 1));
        assertThat(pendingKeys()).containsExactly("a");
        assertThat(client.replies()).isEmpty();
        respond(0, APPLIED);

        ClientRequest.Find next = (ClientRequest.Find) pending.removeFirst();
        assertThat(next.query().after()).contains(Database.of(3).lastKey());
        next.done().accept(new KeyFinder.Result.Page(List.of(), Optional.empty(), 1));
        world.runForMillis(1);
        assertThat(client.replies()).containsExactly("OK");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "FLUSHALL|allowFlushAll",
                "FLUSHDB|allowFlushAll",
                "GET kvcluster.db.2/a|SELECT 2",
                "EVAL 'return 1' 0|spec.resp.scripts",
                "SUBSCRIBE a|docs/reference/redis.md",
                "CONFIG SET a b|docs/reference/redis.md",
                "CLIENT MAINT_NOTIFICATIONS on|unknown subcommand",
                "SET kvcluster.db.0/ b|reserved for the empty name",
                "MEMORY STATS|unknown subcommand",
                "READONLY|ERR This instance has cluster support disabled"
            })
    void aRefusedCommandNamesItsRuleAndKeepsTheConnection(String command, String rule) {
        MemoryConnection client = connect().send(command, "PING");
        assertThat(pendingKeys()).isEmpty();
        assertThat(client.replies().getFirst()).startsWith("-ERR").contains(rule);
        assertThat(client.replies().getLast()).isEqualTo("PONG");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST / HTTP/1.1",
                "GET / HTTP/1.1\r\nHost: localhost",
                "DEL /a HTTP/1.1\r\nHost: localhost",
                "SET /a HTTP/1.1"
            })
    void anHttpRequestEndsTheConnectionBeforeItsBody(String head) {
        MemoryConnection client = connect().send(head, "", "SET a 1");
        assertThat(pendingKeys()).isEmpty();
        assertThat(client.finished).isTrue();
    }

    @Test
    void drainingWaitsForTransactionsAndSendsEveryReply() {
        MemoryConnection idle = connect();
        MemoryConnection queueing = connect().send("MULTI");
        MemoryConnection busy = connect().send("SET a 1");
        world.runForMillis(1);
        Stream.of(idle, queueing, busy).forEach(client -> client.connection.drain(1_000_000_000));
        assertThat(Stream.of(idle, queueing, busy).map(client -> client.finished))
                .containsExactly(true, false, false);

        world.runForMillis(1_001);
        busy.send("SET b 1");
        assertThat(pendingKeys()).containsExactly("a");
        assertThat(List.of(queueing.finished, busy.finished)).containsExactly(true, false);
        respond(0, APPLIED);
        assertThat(busy.replies()).containsExactly("OK");
        assertThat(List.of(busy.finished, busy.aborted)).containsExactly(true, false);
    }

    /** Sends a PING after each of the pauses. */
    private void ping(MemoryConnection client, int times, int pauseMillis) {
        for (int i = 0; i < times; i++) {
            world.runForMillis(pauseMillis);
            client.send("PING");
        }
    }

    @Test
    void aDrainingNodeClosesEarlyInThePauseAfterTheNextReply() {
        for (int pause : List.of(10, 50, 133, 3_000)) {
            MemoryConnection client = connect();
            ping(client, 100, pause);
            world.runForMillis(pause - 1);
            client.draining = true;
            ping(client, 1, 1);
            world.runForMillis(pause / 2);

            assertThat(client.replies()).hasSize(101);
            assertThat(List.of(client.finished, client.aborted)).containsExactly(true, false);
        }
    }

    @Test
    void aDrainingNodeDoesNotCloseWithinABurstOrATransaction() {
        MemoryConnection client = connect();
        ping(client, 2, 1_000);
        client.draining = true;
        ping(client, 5, 2);
        client.send("MULTI");
        world.runForMillis(2_000);
        assertThat(client.finished).isFalse();

        client.send("DISCARD");
        world.runForMillis(100);
        assertThat(client.replies()).hasSize(9);
        assertThat(client.finished).isTrue();
    }

    @Test
    void aClientWithoutPausesGetsItsLastReplyTogetherWithTheClose() {
        MemoryConnection client = connect();
        ping(client, 1_000, 1);
        world.runForMillis(1);
        client.draining = true;
        client.send("SET a 1");
        assertThat(pendingKeys()).containsExactly("a");
        assertThat(client.corkedAt).isNegative();

        respond(0, APPLIED);
        client.send("SET b 1");
        assertThat(client.corkedAt).isEqualTo(1_000 * "+PONG\r\n".length());
        assertThat(client.replies()).hasSize(1_001).endsWith("OK");
        assertThat(pendingKeys()).doesNotContain("b");
        assertThat(client.finished).isTrue();
    }

    @Test
    void aDrainingNodeLetsANewConnectionFinishItsHandshake() {
        MemoryConnection client = connect();
        client.draining = true;
        ping(client, 3, 200);
        world.runForMillis(200);
        assertThat(client.finished).isFalse();

        ping(client, 1, 200);
        world.runForMillis(100);
        assertThat(client.replies()).hasSize(4);
        assertThat(client.finished).isTrue();
    }

    @Test
    void aDeclaredLengthTakesNoMemory() {
        connect().sendRaw("*131072\r\n$8000000\r\nabc");
        assertThat(memory.account(MemoryUse.REQUESTS).used()).isZero();
    }

    @Test
    void stalledUploadsLoseTheirMemoryToOthers() {
        String half = "x".repeat(500_000);
        List<MemoryConnection> stalled = Stream.generate(
                        () -> connect().sendRaw("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1000000\r\n" + half))
                .limit(40)
                .toList();
        assertThat(memory.account(MemoryUse.REQUESTS).used())
                .isBetween(8L << 20, memory.account(MemoryUse.REQUESTS).max());
        MemoryConnection small = connect().send("PING");
        world.runForMillis(1);
        assertThat(small.replies()).containsExactly("PONG");
        world.runForMillis(30_000);

        stalled.getFirst().sendRaw(half + "\r\n").send("PING");
        assertThat(pendingKeys()).isEmpty();
        assertThat(prefixes(stalled.getFirst())).containsExactly("-TRYAGAIN", "PONG");
        stalled.forEach(MemoryConnection::abort);
        world.runForMillis(1);
        assertThat(memory.account(MemoryUse.REQUESTS).used()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largeRepliesWaitForAClientThatDoesNotRead(boolean strictOrder) {
        port = port(new RedisSettings(strictOrder, false, false, false));
        Outcome large = found("v".repeat(1 << 20));
        MemoryConnection client = connect();
        client.stopReading();
        client.send(IntStream.range(0, 60).mapToObj(i -> "GET k" + i).toArray(String[]::new));
        while (!pending.isEmpty()) {
            respond(pending.size() - 1, large);
        }
        assertThat(memory.account(MemoryUse.RESPONSES).used())
                .isBetween(1L << 20, memory.account(MemoryUse.RESPONSES).max());

        client.resumeReading();
        for (world.runForMillis(1); !pending.isEmpty(); ) {
            respond(0, large);
        }
        assertThat(client.replies()).hasSize(60).allMatch(reply -> reply.length() == 1 << 20);
        assertThat(memory.account(MemoryUse.RESPONSES).used()).isZero();
    }

    @Test
    void aClientThatNeverReadsIsPausedAndThenDisconnected() {
        MemoryConnection client = connect();
        client.stopReading();
        for (int i = 0; i < 5_000 && client.reading; i++) {
            client.send("ECHO " + "x".repeat(10_000));
        }
        assertThat(client.reading).isFalse();
        world.runForMillis(59_000);
        assertThat(client.aborted).isFalse();
        world.runForMillis(3_000);
        assertThat(client.aborted).isTrue();
        assertThat(memory.account(MemoryUse.RESPONSES).used()
                        + memory.account(MemoryUse.REQUESTS).used())
                .isZero();
    }
}
