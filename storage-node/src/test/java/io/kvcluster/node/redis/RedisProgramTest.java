package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.TxnEvaluator;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The command table and the sandbox of scripts. The differential test compares their replies with those of Redis. */
class RedisProgramTest {
    private static final Database DATABASE = Database.of(0);
    private static final long NOW = 1_800_000_000_000L;

    private final Map<Key, TxnEvaluator.Value> stored = new HashMap<>();

    private static Invocation call(String... arguments) {
        return Invocation.of(
                DATABASE,
                Stream.of(arguments).map(each -> each.getBytes(ISO_8859_1)).toList());
    }

    /** Runs on a stack like that of a script thread. */
    private TxnEvaluator.Evaluation evaluate(BooleanSupplier cancelled, Invocation... commands) {
        RedisProgram program = new RedisProgram(DATABASE, false, List.of(commands), Discovery.of(1));
        Executor executor = program.hasScripts()
                ? task -> Thread.ofPlatform().stackSize(16 << 20).start(task)
                : Runnable::run;
        TxnEvaluator.Evaluation evaluation = CompletableFuture.supplyAsync(
                        () -> program.run(stored, NOW, cancelled), executor)
                .join();
        if (evaluation instanceof TxnEvaluator.Succeeded succeeded) {
            assertThat(succeeded.writes().keySet())
                    .allMatch(key -> program.uses().get(key).writes());
            succeeded.writes().forEach((key, value) -> stored.compute(key, (_, _) -> value.orElse(null)));
        }
        return evaluation;
    }

    private String run(String... arguments) {
        return switch (evaluate(() -> false, call(arguments))) {
            case TxnEvaluator.Succeeded succeeded ->
                new String(succeeded.results().getFirst().value(), ISO_8859_1)
                        .replace("\r\n", " ")
                        .strip();
            case TxnEvaluator.Failed failed ->
                failed.error().reason() + " " + failed.error().message();
        };
    }

    private String eval(String script) {
        return run("eval", script, "1", "k");
    }

    @Test
    void aScriptReturnsTheTypesOfResp3() {
        assertThat(eval("return {{double = 1.5}, {map = {a = {7}}}, {set = {b = true}}, {big_number = '12'},"
                        + " {verbatim_string = {format = 'txt', string = 'c'}}, {map = {[2] = 3}}}"))
                .isEqualTo("*6 $3 1.5 *2 $1 a *1 :7 *1 $1 b $2 12 $1 c *2 :2 :3");
        assertThat(eval("local t = {} t.map = {t} return t")).contains("reached lua stack limit");
    }

    @Test
    void aShebangLineSetsFlags() {
        assertThat(eval("#!lua flags=allow-oom\nredis.setresp(2) return redis.call('incr', KEYS[1])"))
                .isEqualTo(":1");
        assertThat(eval("#!lua flags=allow-stale,no-writes\nredis.call('incr', KEYS[1])"))
                .contains("not allowed from read-only scripts", "user_script:2");
        assertThat(eval("#!lua\nreturn redis.call('get', KEYS[1]) -- no-writes"))
                .isEqualTo("$1 1");
        assertThat(eval("#!lua flags=fast\nreturn 1")).contains("unexpected flag in script shebang: fast");
        assertThat(eval("#!js\nreturn 1")).contains("the shebang must be");
    }

    @Test
    void randomCommandsHaveRepliesAndAnErrorChangesNothing() {
        List<String> words = List.of(
                "a",
                "b",
                "c",
                "",
                "0",
                "1",
                "-1",
                "2",
                "1.5",
                "inf",
                "1e4000",
                "1e-99999999",
                "1048576",
                "9223372036854775807",
                "-9223372036854775808",
                "nx",
                "xx",
                "gt",
                "get",
                "ex",
                "pxat",
                "keepttl",
                "persist",
                "match",
                "count",
                "*[",
                "\377");
        List<RedisCommand> commands = CommandTable.all().stream()
                .filter(each -> each.isPure() && !each.isScript())
                .toList();
        RandomGenerator random = new SplittableRandom(1);
        Set<RedisCommand> succeeded = new HashSet<>();
        for (int i = 0; i < 60_000; i++) {
            RedisCommand command = commands.get(random.nextInt(commands.size()));
            int size = Math.abs(command.arity()) + (command.arity() < 0 ? random.nextInt(3) : 0);
            String[] arguments = IntStream.range(0, size)
                    .mapToObj(at -> at == 0
                            ? command.name()
                            : at == 1 && command.name().equals("memory")
                                    ? "usage"
                                    : words.get(random.nextInt(at == 1 ? 3 : words.size())))
                    .toArray(String[]::new);
            Map<Key, TxnEvaluator.Value> before = new HashMap<>(stored);
            String reply;
            try {
                reply = run(arguments);
            } catch (ReplyException invalid) {
                continue;
            }
            assertThat(reply).as(Arrays.toString(arguments)).doesNotStartWith("INTERNAL");
            if (reply.startsWith("-")) {
                assertThat(stored).as(Arrays.toString(arguments)).isEqualTo(before);
            } else {
                succeeded.add(command);
            }
        }
        assertThat(succeeded).containsAll(commands);
    }

    @Test
    void aValueBeyondTheLimitIsRefused() {
        assertThat(run("setrange", "s", "1048575", "x")).isEqualTo(":1048576");
        assertThat(run("append", "s", "x")).contains("1048577 bytes");
        assertThat(run("hset", "h", "f", "v".repeat(1 << 20))).contains("hash exceeds maximum allowed size");
        assertThat(stored).containsOnlyKeys(Key.of("s"));
    }

    @Test
    void globsAgreeWithRegularExpressions() {
        Map<String, String> elements = new TreeMap<>(Map.of(
                "a", "a", "b", "b", "*", ".*", "?", ".", "[ab]", "[ab]", "[^a]", "[^a]", "[c-a]", "[a-c]", "\\*",
                "\\*"));
        List<String> names = List.copyOf(elements.keySet());
        RandomGenerator random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            String prefix = "x".repeat(random.nextInt(3) * 31);
            List<String> pattern = Stream.generate(() -> names.get(random.nextInt(names.size())))
                    .limit(random.nextInt(5))
                    .toList();
            String text = prefix
                    + Stream.generate(() -> "" + "abc*".charAt(random.nextInt(4)))
                            .limit(random.nextInt(5))
                            .collect(Collectors.joining());
            Glob glob = new Glob((prefix + String.join("", pattern)).getBytes(UTF_8));
            boolean expected =
                    text.matches(prefix + pattern.stream().map(elements::get).collect(Collectors.joining()));
            assertThat(glob.matches(text.getBytes(UTF_8)))
                    .as("%s on %s", pattern, text)
                    .isEqualTo(expected);
            assertThat(!expected || text.startsWith(new String(glob.literalPrefix(), UTF_8)))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        return {1, 'a\\0b', false, {ok='fine'}, 2.9, nil, 7} | `*5 :1 $3 a\0b $-1 +fine :2`
        redis.call('set', KEYS[1], 1798500000.125) return redis.call('get', KEYS[1]) | $14 1798500000.125
        return redis.pcall('hget', KEYS[1]).err ~= nil | :1
        local t = {} for i = 1, 7991 do t[i] = KEYS[1] end return redis.call('exists', unpack(t)) | :0
        return redis.sha1hex('') | $40 da39a3ee5e6b4b0d3255bfef95601890afd80709
        return cjson.encode(cjson.decode('{"a":[1.5,null,"\\\\u00e9\\255/"]}')) | `$24 {"a":[1.5,null,"\303\251\377\\/"]}`
        return select(2, pcall(error, {err='X y'})) | $3 X y
        return select(2, xpcall(function() error('a', 0) end, function(e) return e .. 'b' end)) | $2 ab
        return {bit.band(0xff0f, '0x1ff'), bit.bor(1, 2, 2^32 + 4), bit.bnot(0), bit.lshift(1, 31), bit.rshift(-1, 28), bit.arshift(-256, 4)} | *6 :271 :7 :-1 :-2147483648 :15 :-16
        return {bit.tohex(bit.bswap(0x12345678)), bit.tohex(bit.rol(0x12345678, 12), -4), bit.tobit(2.5)} | *3 $8 78563412 $4 8123 :2
        return {struct.pack('>I2sc2', 0x4142, 'x', 'yzz'):byte(1, -1)} | *6 :65 :66 :120 :0 :121 :122
        return {struct.unpack('<hBc0d', struct.pack('<hBc0d', -2, 2, 'ab', 1e6))} | *4 :-2 $2 ab :1000000 :14
        return struct.size('!4bixl') | :20
        return {cmsgpack.pack({1, -33, 'a', {b = true}}, 0.5):byte(1, -1)} | *15 :148 :1 :208 :223 :161 :97 :129 :161 :98 :195 :202 :63 :0 :0 :0
        local a, b, c = cmsgpack.unpack(cmsgpack.pack(-2^40, nil, {x = {70000}})) return {a, type(b), c.x} | *3 :-1099511627776 $3 nil *1 :70000
        return {cmsgpack.unpack_one(cmsgpack.pack(1, 300, 2), 1)} | *2 :4 :300
        math.randomseed(0) return {math.random(1000), math.random(1000), math.random(5, 5)} | *3 :171 :750 :5
        return redis.error_reply('bad\\r\\n+OK') | -ERR bad  +OK""")
    void scriptsConvertValuesAsRedisDoes(String script, String reply) {
        assertThat(eval(script).replace("  ", " ")).isEqualTo(reply.replace("  ", " "));
    }

    @Test
    void aLuaErrorKeepsEarlierWrites() {
        assertThat(eval("redis.call('set', KEYS[1], 'v')\nredis.call('incr', KEYS[1])"))
                .startsWith("-ERR value is not an integer")
                .endsWith("on @user_script:2.");
        assertThat(run("get", "k")).isEqualTo("$1 v");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        while true do end | instructions
        for i = 1, 1.01e7 do end | instructions
        while true do pcall(function() while true do end end) end | instructions
        xpcall(function() while true do end end, function() while true do end end) | instructions
        local function f() pcall(f) pcall(f) end f() | more than the limit
        pcall(string.match, (','):rep(3000), '^(.*),(.*),(.*),(.*),(.*);$') | steps
        return ('a'):rep(40):find(('a?'):rep(40) .. 'b') | steps
        for _ in ('a'):rep(1e5):gmatch('.-b') do end | steps
        return ('('):rep(1e5):gsub('%b()', '') | steps
        return ('a'):rep(1e5):gsub('[' .. ('b'):rep(1e5) .. ']', {}) | steps
        return ('a'):rep(2e6):find(('a'):rep(1e6) .. 'b', 1, true) | steps
        return ('a'):rep(1e5):gsub('(b*)', ('%1'):rep(1e5)) | steps
        return ('a'):rep(1e5):gsub('', ('b'):rep(1e5)) | passes more
        return ('a'):rep(3e5):find(('a?'):rep(3e5)) | limit of 4096 captures and repetitions
        table.insert({}, -2 ^ 31 + 1, 1) | steps
        table.insert({}, 2 ^ 31 + 1, 1) | steps
        local t = {} for i = 1, 1e5 do t[i] = i end while true do table.insert(t, table.remove(t, 1)) end | steps
        local t = {} for i = 1, 1e5 do t[i] = i end while true do table.sort(t) end | steps
        local t = {} for i = 1, 1e5 do t[i] = i end while true do table.sort(t, rawequal) end | steps
        local t = {} for i = 1, 1e5 do t[i] = i end while true do table.foreach(t, math.randomseed) end | steps
        local s, t = (' '):rep(1e6) .. 1, {} for i = 1, 7000 do t[i] = s end math.max(unpack(t)) | steps
        local s, t = (' '):rep(1e6) .. 1, {} for i = 1, 7000 do t[i] = s end string.char(unpack(t)) | steps
        local s, t = (' '):rep(1e6) .. 1, {} for i = 1, 7000 do t[i] = s end ('%d'):rep(7000):format(unpack(t)) | steps
        local s, t = (' '):rep(1e6) .. 1, {} for i = 1, 7000 do t[i] = s end bit.bor(unpack(t)) | steps
        local s = ('x'):rep(1e5) for i = 1, 1e6 do local longer = s .. i end | steps
        local s = ('x'):rep(1e6) while true do s:upper() end | steps
        local s = ('x'):rep(1e6) while true do table.concat({s, s}) end | steps
        local s = ('x'):rep(5e6) while true do collectgarbage() end | steps
        local t = {} for i = 1, 1e9 do t[i] = ('x'):rep(1000) .. i end | memory
        pcall(string.rep, 'x', 1e9) return 1 | memory
        pcall(redis.call, 'exists', unpack({}, 1, 7992)) | 7993 arguments to a function, more than the limit of 7992
        cjson.decode('[' .. ('{},'):rep(1e6) .. '1]') | memory
        local s, t = ('x'):rep(1e6), {} for i = 1, 100 do t[i] = s end return t | passes more
        local t = {} for i = 1, 60 do t = {t, t} end return cjson.encode(t) | passes more""")
    @Tag("tier2")
    void aLimitCannotBeCaughtAndDiscardsTheWrites(String script, String limit) {
        assertThat(eval("redis.call('set', KEYS[1], 'v') " + script))
                .startsWith("INVALID_OPERATION")
                .contains(limit);
        assertThat(stored).isEmpty();
        assertThat(eval("return 1")).isEqualTo(":1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        redis.call('LPUSH', KEYS[1], 'job') | unsupported command 'lpush'
        redis.pcall('lpush', KEYS[1], 'job') | unsupported command 'lpush'
        pcall(redis.call, 'lpush', KEYS[1], 'job') | unsupported command 'lpush'
        xpcall(function() redis.call('publish', 'a', 'b') end, function() return 1 end) | unsupported command 'publish'
        redis.pcall('flushall') | unsupported command 'flushall in script'
        redis.pcall('eval', 'return 1', 0) | unsupported command 'eval in script'
        redis.pcall('memory', 'doctor', 'x') | unsupported command 'memory doctor'
        redis.pcall('scan', 0, 'type', 'set') | unsupported command 'scan type in script'
        redis.pcall('setrange', KEYS[1], 2e6, 'a') | more than the limit of 1048576
        redis.pcall('setrange', KEYS[1], 2e6, 'a') | the command 'setrange' was refused
        redis.pcall('set', ('k'):rep(5000), 1) | the command 'set' was refused: the key has 5000 bytes
        redis.pcall('get', 'kvcluster.db.2/a') | reserved for database 2
        pcall(function() return coroutine.wrap end) | coroutine, which is not supported
        pcall(function() return loadstring('return 1') end) | loadstring, which is not supported
        pcall(function() cjson.encode_sparse_array(true) end) | cjson.encode_sparse_array, which is not supported""")
    void whatRedisWouldHaveRunCannotBeCaughtAndDiscardsTheWrites(String script, String cause) {
        assertThat(eval("redis.call('set', KEYS[1], 'v') " + script))
                .startsWith("INVALID_OPERATION")
                .contains(cause);
        assertThat(stored).isEmpty();
        assertThat(eval("return redis.call('incr', KEYS[1])")).isEqualTo(":1");
    }

    @Test
    void aCommandBeyondALimitDiscardsItsTransaction() {
        assertThat(evaluate(() -> false, call("set", "a", "1"), call("setrange", "b", "2000000", "x"))
                        .toString())
                .contains("more than the limit of 1048576");
        assertThat(stored).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "incrbyfloat k 1e4900",
        "incrbyfloat k 1e-4900",
        "incrbyfloat k 0.DIGITS",
        "incrbyfloat k DIGITSx",
        "hincrbyfloat k f 1e4900",
        "sscan small 0 match PATTERN",
        "spop large 0"
    })
    void costlyCommandsCountAgainstTheBudgetOfTheirTransaction(String line) {
        run("sadd", "small", "a");
        run("sadd", "large", "a".repeat(1 << 19));
        String[] command = line.replace("DIGITS", "7".repeat(4_900))
                .replace("PATTERN", "?".repeat(4_096))
                .split(" ", -1);
        Map<Key, TxnEvaluator.Value> before = new HashMap<>(stored);

        assertThat(evaluate(() -> false, Collections.nCopies(256, call(command)).toArray(Invocation[]::new)))
                .isInstanceOfSatisfying(
                        TxnEvaluator.Failed.class,
                        failed -> assertThat(failed.error().message()).contains("process more than the limit"));
        assertThat(stored).isEqualTo(before);
        assertThat(run(command)).as("alone").doesNotContain("limit");
    }

    @Test
    void ordinaryFloatsFitOneTransaction() {
        evaluate(
                () -> false,
                Collections.nCopies(256, call("incrbyfloat", "k", "0.25")).toArray(Invocation[]::new));
        assertThat(run("get", "k")).isEqualTo("$2 64");
    }

    @Test
    void theCommandsOfAScriptHaveABudget() {
        run("sadd", "k", "a".repeat(1 << 19));
        assertThat(eval("while true do redis.pcall('spop', KEYS[1], 0) end")).contains("process more than the limit");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        local n = 0 for _ in ('word '):rep(2e5):gmatch('%a+') do n = n + 1 end return n | 200000
        local s, at, n = ('word '):rep(2e5), 0, -1 while at do at, n = s:find(' ', at + 1, true), n + 1 end return n | 200000
        return #('ab'):rep(5e5):gsub('a', '%0%0') | 1500000
        return #('ab'):rep(2e5):gsub('a', {a = 'xyz'}) | 800000
        local t = {} for i = 1, 2e5 do table.insert(t, i * 7919 % 200003) end table.sort(t) return t[1] | 1
        local n = 0 for i = 1, 1e6 do n = math.max(n, i) end return n | 1000000""")
    @Tag("tier2")
    void workOnTheLargestValuesFitsTheBudget(String script, int result) {
        assertThat(eval(script)).isEqualTo(":" + result);
    }

    @Test
    void aCancelledScriptStops() {
        AtomicInteger polls = new AtomicInteger();
        assertThat(evaluate(() -> polls.incrementAndGet() > 20, call("eval", "while true do end", "0"))
                        .toString())
                .contains("deadline");
    }

    @Test
    void anUndeclaredKeyVoidsTheRunEvenInsidePcall() {
        TxnEvaluator.Evaluation evaluation = evaluate(
                () -> false, call("set", "k", "v"), call("eval", "pcall(redis.pcall, 'get', 'k') return 1", "0"));
        assertThat(Notes.of(((TxnEvaluator.Succeeded) evaluation).results())
                        .missing
                        .keySet())
                .containsExactly(Key.of("k"));
        assertThat(stored).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        true | return redis.call('incr', KEYS[1])
        true | if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return redis.error_reply('no')
        true | local key = KEYS[1] local now = redis.call('time') return redis.pcall('hset', key, 'at', now[1])
        false | return redis.call('set', KEYS[1] .. ':n', 'old')
        false | return redis.call('del', KEYS[1], ARGV[1])
        false | return redis.call('rename', KEYS[1], ARGV[1])
        false | return redis.call(ARGV[1], KEYS[1])
        false | return redis.call('get', ARGV[1])
        false | return redis.call('keys', KEYS[1])
        false | return pcall(redis.call, 'get', 'x')
        false | return _G['re' .. 'dis'].call('get', 'x')
        false | KEYS[1] = 'x' return redis.call('get', KEYS[1])
        false | local key = KEYS[1] .. 'x' return redis.call('get', key)
        false | local key = KEYS[2] or 'x' return redis.call('get', key)
        false | local key = KEYS[1] --[[a]] .. 'x' return redis.call('get', key)
        false | local key = KEYS[1] key = 'x' return redis.call('get', key)
        false | local key = KEYS[1] for _, key in ipairs(ARGV) do redis.call('get', key) end""")
    void onlyAScriptThatCannotComputeAKeyCountsAsDeclaringItsKeys(boolean declares, String script) {
        assertThat(DeclaredKeys.suffice(script.getBytes(UTF_8))).isEqualTo(declares);
    }

    @Test
    void setAlgebraAgreesWithJavaSets() {
        RandomGenerator random = new SplittableRandom(1);
        for (int i = 0; i < 300; i++) {
            stored.clear();
            Map<String, Set<String>> sets = new HashMap<>();
            random.ints(12, 0, 30).forEach(n -> {
                run("sadd", "s" + n / 10, "" + n % 10);
                sets.computeIfAbsent("s" + n / 10, _ -> new TreeSet<>()).add("" + n % 10);
            });
            List<String> keys = random.ints(1 + random.nextInt(4), 0, 4)
                    .mapToObj(n -> "s" + n)
                    .toList();
            String command = List.of("sunion", "sinter", "sdiff").get(i % 3);
            Set<String> expected = new TreeSet<>(sets.getOrDefault(keys.getFirst(), Set.of()));
            keys.stream()
                    .skip(1)
                    .map(key -> sets.getOrDefault(key, Set.of()))
                    .forEach(i % 3 == 0 ? expected::addAll : i % 3 == 1 ? expected::retainAll : expected::removeAll);
            String members = expected.stream()
                    .map(each -> " $1 " + each)
                    .collect(Collectors.joining("", "*" + expected.size(), ""));

            assertThat(run((command + " " + String.join(" ", keys)).split(" "))).isEqualTo(members);
            assertThat(run((command + "store s0 " + String.join(" ", keys)).split(" ")))
                    .isEqualTo(":" + expected.size());
            assertThat(List.of(run("smembers", "s0"), run("exists", "s0")))
                    .containsExactly(members, expected.isEmpty() ? ":0" : ":1");
        }
    }

    @Test
    void manyShortArgumentsAndManyChangesOfAHashFitOneTransaction() {
        Invocation add = call(Stream.concat(
                        Stream.of("sadd", "ids"), IntStream.range(0, 131_070).mapToObj(Integer::toString))
                .toArray(String[]::new));
        assertThat(new RedisProgram(DATABASE, false, List.of(add), Discovery.NONE).fitsTransaction())
                .isTrue();

        run("hset", "h", "large", "x".repeat(64 << 10));
        evaluate(
                () -> false,
                Collections.nCopies(256, call("hincrby", "h", "n", "1")).toArray(Invocation[]::new));
        assertThat(run("hget", "h", "n")).isEqualTo("$3 256");
    }

    @Test
    void aReadOnlyScriptCannotWrite() {
        assertThat(run("eval_ro", "return redis.call('del', KEYS[1])", "1", "k"))
                .contains("Write commands are not allowed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"os", "load", "loadstring", "getfenv", "setfenv", "coroutine"})
    void unsafeFunctionsOfRedisAreRefused(String name) {
        assertThat(eval("return " + name)).startsWith("INVALID_OPERATION").contains(name + ", which is not supported");
    }

    @ParameterizedTest
    @ValueSource(strings = {"io", "debug", "package", "require", "loadfile", "dofile", "newproxy", "print"})
    void unsafeFunctionsAreAbsent(String name) {
        assertThat(eval("return " + name)).contains("nonexistent global variable '" + name + "'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        x = 1 | readonly
        rawset(_G, 'x', 1) | readonly
        redis.call = nil | readonly
        string.len = nil | readonly
        getmetatable('').__index = {} | readonly
        getmetatable(_G).__index = {} | readonly
        setmetatable(math, {}) | readonly
        return string.dump(function() end) | nil value
        return unpack({1}, 0, 2147483647) | too many results
        return unpack({1}, '-2147483648', 2147483647) | too many results
        local function f() return ('a'):gsub('a', f) end f() | stack overflow
        local function f() return 1 + f() end f() | stack overflow
        return cjson.decode(('['):rep(1e4)) | too many nested
        bit.band = nil | readonly
        return bit.band('x') | number expected
        return struct.unpack('>i4', 'abc') | too short
        return struct.unpack('c0', 'abc') | previous size
        return struct.pack('c2147483648', 'a') | overflow
        return cmsgpack.unpack('\\129\\192\\1') | nil or NaN
        return cmsgpack.unpack('\\221\\255\\255\\255\\255') | Missing bytes
        return cmsgpack.unpack(('\\145'):rep(1e5)) | Too many nested
        collectgarbage('stop') | invalid option""")
    void theSandboxRefuses(String script, String error) {
        assertThat(eval(script)).startsWith("-ERR").contains(error);
    }

    @Test
    void bytecodeAndLargeSourcesAreRefused() {
        assertThat(eval("\033Lua")).contains("bytecode");
        assertThat(eval(" ".repeat(Scripts.SOURCE_BYTES + 1))).contains("65537 bytes");
    }
}
