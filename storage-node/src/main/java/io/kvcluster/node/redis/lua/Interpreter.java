package io.kvcluster.node.redis.lua;

import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.redis.ReplyException;
import io.kvcluster.node.seams.NativeLibraries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Lua state with the sandbox, and the limits of its current run. Each run takes one from a pool. */
public final class Interpreter {
    public static final String COMPILE_ERROR = "ERR Error compiling script";

    private static final long MEMORY_BYTES = 16 << 20;
    private static final int SEED_BITS = 48;

    /** A prime, so that the hook samples all parts of a loop. */
    private static final int INSTRUCTIONS_PER_HOOK = 997;

    /** A call's stack holds 8,000 values, and {@link LuaState#growStack} needs eight of them. */
    private static final int MAX_ARGUMENTS = 7_992;

    /** A state that is larger after a run is discarded, with its garbage and its compiled scripts. */
    private static final long KEPT_BYTES = 2 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Interpreter.class);
    private static final Queue<Interpreter> IDLE = new ConcurrentLinkedQueue<>();
    private static final Queue<Loan> LOANS = new ConcurrentLinkedQueue<>();
    private static final byte[] SANDBOX = sandbox();

    /** The stack of an idle state holds the name of the sandbox's chunk, and its function {@code run}. */
    private static final int RUN = 2;

    private final MemorySegment allocator =
            LuaState.export((_, block, oldBytes, newBytes) -> resize(block, oldBytes, newBytes));
    private final List<MemorySegment> functions = Stream.<IntSupplier>of(
                    returning(0, this::tick),
                    returning(0, this::checkLimits),
                    returning(1, this::command),
                    returning(1, this::sha1hex),
                    returning(1, this::encode),
                    returning(1, this::decode),
                    returning(0, this::log),
                    returning(1, this::library),
                    () -> patterns().find(),
                    () -> patterns().match(),
                    () -> patterns().search(),
                    () -> patterns().substitute())
            .map(body -> LuaState.export(_ -> guarded(body)))
            .toList();

    private LuaState lua;
    private long usedBytes;

    /** Only Lua code may run out of memory. The error would otherwise unwind through Java. */
    private boolean inLua;

    private Function<List<byte[]>, Reply> commands = _ -> Reply.NIL;
    private ScriptBudget budget = new ScriptBudget(() -> false);

    /** Ends the run. The sandbox raises an error for as long as it is set, so a script cannot catch it. */
    private @Nullable RuntimeException abort;

    private Interpreter() {
        lua = open();
    }

    private static byte[] sandbox() {
        try {
            return Resources.toByteArray(Resources.getResource(Interpreter.class, "sandbox.lua"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Loads the native library, so that a failure stops the node's start instead of a request. */
    public static void preload() {
        LuaLibrary.load();
        with(() -> false, _ -> Reply.NIL);
    }

    @SuppressWarnings("deprecation") // The protocol prescribes SHA-1.
    public static String sha1(byte[] bytes) {
        return Hashing.sha1().hashBytes(bytes).toString();
    }

    /** Returns the error reply, or null if the source is valid. */
    public static @Nullable String compile(byte[] source) {
        try {
            Reply reply = with(() -> false, interpreter -> interpreter.execute(source, List.of(), 0));
            return reply instanceof Reply.Error error ? error.text() : null;
        } catch (ScriptLimitException failed) {
            return "ERR the script " + failed.getMessage();
        }
    }

    /**
     * Runs a script, and rethrows any exception of {@code commands}.
     *
     * @param seed of {@code math.random}
     * @throws ScriptLimitException if it exceeds a limit or is cancelled
     */
    public static Reply run(
            byte[] source,
            List<byte[]> keys,
            List<byte[]> arguments,
            long seed,
            Function<List<byte[]>, Reply> commands,
            BooleanSupplier cancelled) {
        return with(cancelled, interpreter -> {
            interpreter.commands = commands;
            return interpreter.execute(source, List.of(keys, arguments), seed);
        });
    }

    /**
     * Stops the cancelled runs at their next instruction. One instruction can compare or convert megabytes, so the next regular
     * call of the hook could be many seconds away.
     */
    public static void interruptCancelled() {
        LOANS.forEach(Loan::interruptIfCancelled);
    }

    private static Reply with(BooleanSupplier cancelled, Function<Interpreter, Reply> task) {
        try {
            LuaLibrary.load();
        } catch (NativeLibraries.Unavailable failed) {
            throw new ScriptLimitException("was not run, because the node " + failed.getMessage());
        }
        Interpreter interpreter = Objects.requireNonNullElseGet(IDLE.poll(), Interpreter::new);
        interpreter.budget = new ScriptBudget(cancelled);
        Loan loan = new Loan(interpreter, cancelled);
        LOANS.add(loan);
        try {
            return task.apply(interpreter);
        } finally {
            loan.release();
        }
    }

    /** An interpreter that is in use. <b>Must</b>: its state is neither closed nor reused while a thread interrupts it. */
    private static final class Loan {
        private final Interpreter interpreter;
        private final BooleanSupplier cancelled;
        private final AtomicInteger holders = new AtomicInteger(1);

        Loan(Interpreter interpreter, BooleanSupplier cancelled) {
            this.interpreter = interpreter;
            this.cancelled = cancelled;
        }

        void interruptIfCancelled() {
            if (cancelled.getAsBoolean() && holders.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0) {
                interpreter.lua.setHookCount(1);
                release();
            }
        }

        /** The last holder returns the interpreter to the pool. */
        void release() {
            if (holders.decrementAndGet() == 0) {
                LOANS.remove(this);
                interpreter.reset();
                IDLE.add(interpreter);
            }
        }
    }

    private LuaState open() {
        LuaState state = new LuaState(allocator);
        for (String library : List.of("base", "string", "table", "math", "debug")) {
            state.pushOpener(library);
            require(state, state.pcall(0, 0));
        }
        // Must: the chunk's name is referenced while the parser runs (CVE-2025-49844).
        state.push("=sandbox");
        require(state, state.load(SANDBOX, "=sandbox"));
        functions.forEach(state::pushFunction);
        state.pushNull();
        state.push(INSTRUCTIONS_PER_HOOK);
        require(state, state.pcall(functions.size() + 2, 2));
        for (int i = 1; state.rawGet(RUN + 1, i) == LuaState.TABLE; i++) {
            state.makeReadOnly(-1);
            state.pop();
        }
        state.setTop(RUN);
        return state;
    }

    private static void require(LuaState state, boolean succeeded) {
        if (!succeeded) {
            throw new IllegalStateException(Invocation.quote(state.toBytes(-1)));
        }
    }

    private void reset() {
        commands = _ -> Reply.NIL;
        budget = new ScriptBudget(() -> false);
        abort = null;
        if (usedBytes > KEPT_BYTES) {
            lua.close();
            lua = open();
        }
        lua.setTop(RUN);
    }

    /** @param inputs KEYS and ARGV, or nothing to compile only */
    private Reply execute(byte[] source, List<List<byte[]>> inputs, long seed) {
        LuaReplies values = values();
        lua.pushValue(RUN);
        lua.push(source);
        lua.push((double) (seed >>> (Long.SIZE - SEED_BITS)));
        for (List<byte[]> input : inputs) {
            values.push(Reply.many(Reply.Shape.ARRAY, input.size(), i -> Reply.of(input.get(i))));
        }
        lua.setHookCount(INSTRUCTIONS_PER_HOOK);
        budget.check(); // The new count has undone any interruption so far.
        inLua = true;
        boolean returned = lua.pcall(2 + inputs.size(), 3);
        inLua = false;
        if (abort != null) {
            throw abort;
        }
        require(lua, returned);
        int result = RUN + 2;
        if (lua.type(RUN + 1) == LuaState.NIL) {
            return new Reply.Error(COMPILE_ERROR + " (new function): " + values.text(result));
        }
        if (lua.toBoolean(RUN + 1)) {
            return values.toReply(result, 0);
        }
        String error = switch (lua.type(result)) {
            case LuaState.TABLE -> Objects.requireNonNullElse(values.field(result, "err"), "ERR unknown error");
            case LuaState.STRING, LuaState.NUMBER -> "ERR " + values.text(result);
            default -> "ERR unknown error";
        };
        return new Reply.Error(
                error + " script: " + sha1(source) + ", on @user_script:" + (long) lua.toNumber(result + 1) + ".");
    }

    private LuaReplies values() {
        return new LuaReplies(lua, this::checkLimits, budget);
    }

    private PatternLibrary patterns() {
        return new PatternLibrary(lua, values(), budget);
    }

    // --- called by Lua

    private long resize(long block, long oldBytes, long newBytes) {
        if (inLua && Long.compareUnsigned(newBytes, Math.max(oldBytes, MEMORY_BYTES - usedBytes + oldBytes)) > 0) {
            abort = abort == null ? outOfMemory() : abort;
            return 0;
        }
        if (inLua && abort == null && newBytes > oldBytes) {
            try {
                budget.spendOnBytes(newBytes - oldBytes);
            } catch (ScriptLimitException exceeded) {
                abort = exceeded;
                return 0;
            }
        }
        long resized = LuaState.reallocate(block, newBytes);
        usedBytes += resized == 0 && newBytes != 0 ? 0 : newBytes - oldBytes;
        return resized;
    }

    private static ScriptLimitException outOfMemory() {
        return new ScriptLimitException("uses more than the limit of " + MEMORY_BYTES + " bytes of memory");
    }

    private static IntSupplier returning(int results, Runnable body) {
        return () -> {
            body.run();
            return results;
        };
    }

    /**
     * Returns true and the body's results, false and an error's message, or nothing if the run must end.
     *
     * @param body returns the number of results that it has left on top of the stack
     */
    private int guarded(IntSupplier body) {
        inLua = false;
        try {
            checkLimits();
            int arguments = lua.top();
            if (arguments > MAX_ARGUMENTS) {
                throw new ScriptLimitException(
                        "passes " + arguments + " arguments to a function, more than the limit of " + MAX_ARGUMENTS);
            }
            boolean succeeded = true;
            int results = 1;
            try {
                lua.growStack();
                results = body.getAsInt();
            } catch (ReplyException error) {
                lua.setTop(0);
                lua.push(error.text());
                succeeded = false;
            }
            lua.growStack();
            lua.push(succeeded);
            lua.insert(-1 - results);
            return 1 + results;
        } catch (RuntimeException failure) {
            abort = failure;
        } catch (Throwable failure) {
            abort = new IllegalStateException(failure);
        } finally {
            inLua = true;
        }
        return 0;
    }

    private void checkLimits() {
        if (abort != null) {
            throw abort;
        }
        if (usedBytes > MEMORY_BYTES) {
            throw outOfMemory();
        }
        budget.spendOnValue(0);
    }

    /** The argument is whether the hook has interrupted the script itself. */
    private void tick() {
        budget.spendInstructions(INSTRUCTIONS_PER_HOOK, lua.toBoolean(1));
    }

    private void command() {
        LuaReplies values = values();
        List<byte[]> arguments = values.arguments();
        if (arguments == null || arguments.isEmpty()) {
            throw new ReplyException(
                    arguments == null
                            ? "ERR Command arguments must be strings or integers"
                            : "ERR Please specify at least one argument for this call");
        }
        Reply reply = commands.apply(arguments);
        if (reply instanceof Reply.Error(String text)) {
            throw new ReplyException(text);
        }
        lua.setTop(0);
        values.push(reply);
    }

    private byte[] onlyString() {
        if (lua.top() != 1 || (lua.type(1) != LuaState.STRING && lua.type(1) != LuaState.NUMBER)) {
            throw new ReplyException("wrong number of arguments: expected one string");
        }
        return values().string(1);
    }

    private void sha1hex() {
        lua.push(sha1(onlyString()));
    }

    private void encode() {
        if (lua.top() != 1) {
            throw new ReplyException("bad argument #1 to 'encode' (expected 1 argument)");
        }
        lua.push(new JsonEncoder(lua, values()).encode(1));
    }

    private void decode() {
        new JsonDecoder(lua, this::checkLimits, new String(onlyString(), StandardCharsets.ISO_8859_1)).push();
    }

    /** Serves {@code bit}, {@code struct}, {@code cmsgpack} and the missing functions. The function's name is the first argument. */
    private void library() {
        String function = values().text(1);
        lua.remove(1);
        LuaReplies values = values();
        switch (function) {
            case "struct.pack" -> new StructLibrary(lua, values, this::checkLimits).pack();
            case "struct.unpack" -> new StructLibrary(lua, values, this::checkLimits).unpack();
            case "struct.size" -> new StructLibrary(lua, values, this::checkLimits).size();
            case "cmsgpack.pack" -> lua.push(new MessagePackEncoder(lua, values).encode());
            case "cmsgpack.unpack" ->
                new MessagePackDecoder(lua, this::checkLimits, values.stringArgument(1))
                        .push(values.numberArgument(2), values.numberArgument(3));
            case "spend" -> budget.spend((long) values.numberArgument(1));
            case "unsupported" -> throw new ScriptLimitException("uses " + values.text(1) + ", which is not supported");
            default -> new BitLibrary(lua, values).call(function);
        }
    }

    /** At level debug, because a client could otherwise fill the node's log. */
    private void log() {
        LOG.debug(
                "event=script_log message=\"{}\"",
                Invocation.quote(onlyString()).replaceAll("[^ -~]", "?"));
    }
}
