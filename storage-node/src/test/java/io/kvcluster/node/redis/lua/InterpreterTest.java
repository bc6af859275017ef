package io.kvcluster.node.redis.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvcluster.node.redis.Reply;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the functions that the sandbox replaces with the native ones. */
class InterpreterTest {
    private static final MemorySegment ALLOCATOR =
            LuaState.export((_, block, _, newBytes) -> LuaState.reallocate(block, newBytes));

    /** Describes the results of a call, or its error. */
    private static final String SHOW = """
            local function show(...)
              local parts = {}
              for i = 1, select('#', ...) do parts[i] = type((select(i, ...))) .. '=' .. tostring((select(i, ...))) end
              return table.concat(parts, ' ')
            end
            """;

    private static final String ALL_FUNCTIONS = """
            local function all(text, pattern, template, number)
              local function each()
                local found, step = {}, string.gmatch(text, pattern)
                repeat found[#found + 1] = show(step()) until found[#found] == ''
                return table.concat(found, ',')
              end
              local function replace(first, ...) return first ~= 'a' and show(first, ...) end
              return table.concat({
                show(pcall(string.find, text, pattern)),
                show(pcall(string.find, text, pattern, number)),
                show(pcall(string.find, text, pattern, number, true)),
                show(pcall(string.match, text, pattern, number)),
                show(pcall(each)),
                show(pcall(string.gsub, text, pattern, template)),
                show(pcall(string.gsub, text, pattern, template, number)),
                show(pcall(string.gsub, text, pattern, replace)),
                show(pcall(string.gsub, text, pattern, replace, number)),
                pcall(string.gsub, text, pattern, replace) and show(pcall(string.gsub, text, pattern, {a = 1.5, b = false, [2] = {}})) or '',
              }, '|')
            end
            """;

    private static final List<String> ITEMS = List.of(
            "a a b b . . * * + - ? ^ $ ( ) () (a) (.-) (%a*) ((b?).) % %1 %2 %0 %a %A %d %s %W %z %. %b() %baa %bab %b"
                    .concat(" %f[%w] %f[^a] %f[%z] %f [ab] [^a] [a-c] [%d-] []a] [^]] [a-%]] [ ] [^ \0 \351")
                    .split(" ", -1));
    private static final List<String> CHARACTERS =
            List.of("a", "a", "a", "b", "b", "c", "1", " ", "(", ")", "]", "^", "-", ".", "\0", "\351");
    private static final List<String> TEMPLATE_ITEMS = List.of("x", "%0", "%1", "%2", "%%", "%y", "%", "\351");

    private static Reply run(String script, AtomicBoolean cancelled, Runnable command) {
        return Interpreter.run(
                script.getBytes(ISO_8859_1),
                List.of(),
                List.of(),
                1,
                _ -> {
                    command.run();
                    return Reply.OK;
                },
                cancelled::get);
    }

    private static String inSandbox(String script) {
        Reply reply = run(script, new AtomicBoolean(), () -> {});
        return reply instanceof Reply.Bulk(byte[] text) ? withoutPositions(text) : reply.toString();
    }

    private static String natively(String script) {
        LuaState lua = new LuaState(ALLOCATOR);
        try {
            for (String library : List.of("base", "string", "table", "math")) {
                lua.pushOpener(library);
                assertThat(lua.pcall(0, 0)).isTrue();
            }
            boolean returned = lua.load(script.getBytes(ISO_8859_1), "=native") && lua.pcall(0, 1);
            String result = withoutPositions(lua.toBytes(-1));
            assertThat(returned).as(result).isTrue();
            return result;
        } finally {
            lua.close();
        }
    }

    private static String withoutPositions(byte[] text) {
        return new String(text, ISO_8859_1).replaceAll("(native|sandbox|user_script):\\d+: ", "");
    }

    /** Returns a Lua string of random parts. */
    private static String literal(RandomGenerator random, List<String> parts, int maxParts) {
        return Stream.generate(() -> parts.get(random.nextInt(parts.size())))
                .limit(random.nextInt(maxParts + 1))
                .collect(Collectors.joining("", "'", "'"))
                .replace("\0", "\\000");
    }

    @Test
    void randomPatternsHaveTheResultsAndErrorsOfTheNativeMatcher() {
        RandomGenerator random = new SplittableRandom(1);
        for (int batch = 0; batch < Integer.getInteger("lua.batches", 10); batch++) {
            List<String> calls = Stream.generate(() -> "all(%s, %s, %s, %d)"
                            .formatted(
                                    literal(random, CHARACTERS, 10),
                                    literal(random, ITEMS, 5),
                                    literal(random, TEMPLATE_ITEMS, 3),
                                    random.nextInt(-12, 13)))
                    .limit(500)
                    .toList();
            String script = SHOW + ALL_FUNCTIONS + "return table.concat({" + String.join(",", calls) + "}, '\\n')";
            List<String> expected = natively(script).lines().toList();
            List<String> actual = inSandbox(script).lines().toList();
            assertThat(expected).hasSameSizeAs(calls);
            for (int i = 0; i < calls.size(); i++) {
                assertThat(actual.get(i)).as(calls.get(i)).isEqualTo(expected.get(i));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local s, t = '', {} for i = 0, 255 do s = s .. string.char(i) end"
                        + " for i = 1, 255 do t[i] = select(2, pcall(string.gsub, s, '[%' .. string.char(i) .. ']', '')) end"
                        + " return table.concat(t)",
                "return string.find(12345, 34, '2')",
                "return string.gsub(1.5, 5, 25)",
                "return string.gsub(1.5, 5, tonumber, '1')",
                "return string.gfind(123, 2)()",
                "return ('abc'):find('b', 1.9, false), ('abc'):find('', 1e9), ('abc'):match('.', -1e9)",
                "return ('ab'):rep(2000):gsub('a', string.upper)",
                "return ('abc'):gsub('%w', setmetatable({}, {__index = function(_, key) return key:rep(2) end}))",
                "return ('a,b'):gsub('%a', function(one) return (one:gsub('.', '%0%0')) end)",
                "return pcall(string.gsub, 'a', 'a', function() error('own', 0) end)",
                "return ('a'):rep(40):match(('(a)'):rep(32))",
                "return pcall(string.match, ('a'):rep(40), ('(a)'):rep(33))",
                "return ('a'):rep(2000):find(('a?'):rep(2000))",
                "return pcall(string.find, 'a'), pcall(string.gmatch, nil, 'a'), pcall(string.gsub, 'a', 'a'),"
                        + " (pcall(string.match, 'a', 'a', {}))",
                "local t = {3, 1, 2} table.sort(t) table.insert(t, 1, 0) table.insert(t, 9) table.insert(t, 1e9, 1)"
                        + " return table.remove(t), table.remove(t, 2), table.concat(t), t[1e9], table.remove({})",
                "return pcall(table.insert, {}), pcall(table.insert, {}, 1, 2, 3), pcall(table.sort, {1, 'a'})",
                "return table.foreach({a = 1}, type), table.foreachi({5, 6}, math.max)",
                "return ('%d %5.2f %s'):format(1, 2, 'x'), math.min(3, '2'), string.char(('a'):rep(99):byte(1, -1))"
            })
    void aReplacedFunctionBehavesLikeTheNativeOne(String body) {
        String script = SHOW + "return show((function() " + body + " end)())";
        assertThat(inSandbox(script)).isEqualTo(natively(script));
    }

    @Test
    void aCancelledRunStopsAtItsNextInstruction() {
        String script = "redis.call('ping') return 1";
        AtomicBoolean cancelled = new AtomicBoolean();
        assertThat(run(script, cancelled, Interpreter::interruptCancelled)).isEqualTo(Reply.of(1));

        assertThatThrownBy(() -> run(script, cancelled, () -> {
                    cancelled.set(true);
                    Interpreter.interruptCancelled();
                }))
                .hasMessageContaining("deadline");
        assertThat(inSandbox("for i = 1, 1e6 do end return 'next'")).isEqualTo("next");
    }
}
