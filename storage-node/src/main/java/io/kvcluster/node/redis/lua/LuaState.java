package io.kvcluster.node.redis.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;

/** The C API of one Lua state, with the names and the stack indexes of the Lua manual. For one thread at a time. */
@SuppressWarnings("restricted")
final class LuaState {
    static final int NIL = 0;
    static final int BOOLEAN = 1;
    static final int LIGHT_USERDATA = 2;
    static final int NUMBER = 3;
    static final int STRING = 4;
    static final int TABLE = 5;

    private static final int SCRATCH_BYTES = 4096;
    private static final int HOOK_MASK_COUNT = 8;
    private static final Linker LINKER = Linker.nativeLinker();
    private static final SymbolLookup LIBRARY = LuaLibrary.load();
    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    /** Fits each function of up to four integers or pointers, because amd64 and arm64 pass those in registers. */
    private static final MethodHandle CALL =
            LINKER.downcallHandle(FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));

    private static final MethodHandle PUSH_NUMBER = LINKER.downcallHandle(
            LIBRARY.findOrThrow("lua_pushnumber"), FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_DOUBLE));
    private static final MethodHandle TO_NUMBER = LINKER.downcallHandle(
            LIBRARY.findOrThrow("lua_tonumber"), FunctionDescriptor.of(JAVA_DOUBLE, JAVA_LONG, JAVA_INT));
    private static final MemorySegment REALLOC = LINKER.defaultLookup().findOrThrow("realloc");
    private static final MemorySegment FREE = LINKER.defaultLookup().findOrThrow("free");
    private static final MemorySegment NEWSTATE = LIBRARY.findOrThrow("lua_newstate");
    private static final MemorySegment CLOSE = LIBRARY.findOrThrow("lua_close");
    private static final MemorySegment PCALL = LIBRARY.findOrThrow("lua_pcall");
    private static final MemorySegment LOADBUFFER = LIBRARY.findOrThrow("luaL_loadbuffer");
    private static final MemorySegment GETTOP = LIBRARY.findOrThrow("lua_gettop");
    private static final MemorySegment SETTOP = LIBRARY.findOrThrow("lua_settop");
    private static final MemorySegment REMOVE = LIBRARY.findOrThrow("lua_remove");
    private static final MemorySegment INSERT = LIBRARY.findOrThrow("lua_insert");
    private static final MemorySegment GETHOOK = LIBRARY.findOrThrow("lua_gethook");
    private static final MemorySegment SETHOOK = LIBRARY.findOrThrow("lua_sethook");
    private static final MemorySegment CHECKSTACK = LIBRARY.findOrThrow("lua_checkstack");
    private static final MemorySegment TYPE = LIBRARY.findOrThrow("lua_type");
    private static final MemorySegment ISNUMBER = LIBRARY.findOrThrow("lua_isnumber");
    private static final MemorySegment OBJLEN = LIBRARY.findOrThrow("lua_objlen");
    private static final MemorySegment NEXT = LIBRARY.findOrThrow("lua_next");
    private static final MemorySegment RAWGET = LIBRARY.findOrThrow("lua_rawget");
    private static final MemorySegment RAWGETI = LIBRARY.findOrThrow("lua_rawgeti");
    private static final MemorySegment RAWSET = LIBRARY.findOrThrow("lua_rawset");
    private static final MemorySegment RAWSETI = LIBRARY.findOrThrow("lua_rawseti");
    private static final MemorySegment CREATETABLE = LIBRARY.findOrThrow("lua_createtable");
    private static final MemorySegment ENABLEREADONLYTABLE = LIBRARY.findOrThrow("lua_enablereadonlytable");
    private static final MemorySegment PUSHVALUE = LIBRARY.findOrThrow("lua_pushvalue");
    private static final MemorySegment PUSHNIL = LIBRARY.findOrThrow("lua_pushnil");
    private static final MemorySegment PUSHBOOLEAN = LIBRARY.findOrThrow("lua_pushboolean");
    private static final MemorySegment PUSHLIGHTUSERDATA = LIBRARY.findOrThrow("lua_pushlightuserdata");
    private static final MemorySegment PUSHLSTRING = LIBRARY.findOrThrow("lua_pushlstring");
    private static final MemorySegment PUSHCCLOSURE = LIBRARY.findOrThrow("lua_pushcclosure");
    private static final MemorySegment TOBOOLEAN = LIBRARY.findOrThrow("lua_toboolean");
    private static final MemorySegment TOLSTRING = LIBRARY.findOrThrow("lua_tolstring");

    /** A function that Lua calls. It must not throw. */
    interface Function {
        /** Returns the number of results. */
        int call(long state);
    }

    /** {@code lua_Alloc}. */
    interface Allocator {
        long resize(long userData, long block, long oldBytes, long newBytes);
    }

    private final MemorySegment scratch = Arena.ofAuto().allocate(SCRATCH_BYTES, Long.BYTES);
    private final long state;

    /** @param allocator from {@link #export(Allocator)} */
    LuaState(MemorySegment allocator) {
        state = call(NEWSTATE, allocator.address(), 0, 0, 0);
    }

    /** The result is never freed. */
    static MemorySegment export(Function function) {
        return export(Function.class, "call", function, FunctionDescriptor.of(JAVA_INT, JAVA_LONG));
    }

    /** The result is never freed. */
    static MemorySegment export(Allocator allocator) {
        return export(
                Allocator.class,
                "resize",
                allocator,
                FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));
    }

    private static MemorySegment export(Class<?> type, String method, Object target, FunctionDescriptor signature) {
        try {
            MethodHandle handle = MethodHandles.lookup().findVirtual(type, method, signature.toMethodType());
            return LINKER.upcallStub(handle.bindTo(target), signature, Arena.global());
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static long reallocate(long block, long bytes) {
        if (bytes == 0) {
            call(FREE, block, 0, 0, 0);
            return 0;
        }
        return call(REALLOC, block, bytes, 0, 0);
    }

    private static long call(MemorySegment function, long first, long second, long third, long fourth) {
        try {
            return (long) CALL.invokeExact(function, first, second, third, fourth);
        } catch (Throwable failed) {
            throw new IllegalStateException(failed);
        }
    }

    private int apply(MemorySegment function, long first, long second) {
        return (int) call(function, state, first, second, 0);
    }

    void close() {
        apply(CLOSE, 0, 0);
    }

    /** Pushes the function that opens a standard library, such as {@code string}. */
    void pushOpener(String library) {
        pushFunction(LIBRARY.findOrThrow("luaopen_" + library));
    }

    /** Pushes the compiled chunk and returns true, or pushes the error. */
    boolean load(byte[] source, String name) {
        try (Arena arena = Arena.ofConfined()) {
            return (int) call(
                            LOADBUFFER,
                            state,
                            arena.allocateFrom(JAVA_BYTE, source).address(),
                            source.length,
                            arena.allocateFrom(name).address())
                    == 0;
        }
    }

    /** Returns false if the function raised an error, which is then its only result. */
    boolean pcall(int arguments, int results) {
        return apply(PCALL, arguments, results) == 0;
    }

    /** Calls the hook after each so many instructions. Unlike all other methods, it may be called while another thread runs. */
    void setHookCount(int instructions) {
        call(SETHOOK, state, call(GETHOOK, state, 0, 0, 0), HOOK_MASK_COUNT, instructions);
    }

    int top() {
        return apply(GETTOP, 0, 0);
    }

    void setTop(int index) {
        apply(SETTOP, index, 0);
    }

    void remove(int index) {
        apply(REMOVE, index, 0);
    }

    /** Moves the top value to this index. */
    void insert(int index) {
        apply(INSERT, index, 0);
    }

    void pop() {
        setTop(-2);
    }

    /** Makes room for the values that one level of a conversion pushes. */
    void growStack() {
        if (apply(CHECKSTACK, 8, 0) == 0) {
            throw new ScriptLimitException("overflows the Lua stack");
        }
    }

    int type(int index) {
        return apply(TYPE, index, 0);
    }

    /** Whether it is a number, or a string that converts to one. */
    boolean isNumber(int index) {
        return apply(ISNUMBER, index, 0) != 0;
    }

    int length(int index) {
        return apply(OBJLEN, index, 0);
    }

    boolean next(int table) {
        return apply(NEXT, table, 0) != 0;
    }

    /**
     * Pushes a field, and returns its type.
     *
     * @param table a positive index
     */
    int rawGet(int table, String field) {
        push(field);
        apply(RAWGET, table, 0);
        return type(-1);
    }

    /** Pushes an element, and returns its type. */
    int rawGet(int table, int position) {
        apply(RAWGETI, table, position);
        return type(-1);
    }

    /** Pops a value and a key into the table below them. */
    void setField() {
        apply(RAWSET, -3, 0);
    }

    /** Pops a value into the table below it. */
    void setElement(int position) {
        apply(RAWSETI, -2, position);
    }

    void newTable() {
        apply(CREATETABLE, 0, 0);
    }

    void makeReadOnly(int table) {
        apply(ENABLEREADONLYTABLE, table, 1);
    }

    void pushValue(int index) {
        apply(PUSHVALUE, index, 0);
    }

    void pushNil() {
        apply(PUSHNIL, 0, 0);
    }

    /** Pushes {@code cjson.null}. */
    void pushNull() {
        apply(PUSHLIGHTUSERDATA, 0, 0);
    }

    void pushFunction(MemorySegment function) {
        apply(PUSHCCLOSURE, function.address(), 0);
    }

    void push(boolean value) {
        apply(PUSHBOOLEAN, value ? 1 : 0, 0);
    }

    void push(double value) {
        try {
            PUSH_NUMBER.invokeExact(state, value);
        } catch (Throwable failed) {
            throw new IllegalStateException(failed);
        }
    }

    /** Each character stands for one byte. */
    void push(String text) {
        push(text.getBytes(ISO_8859_1));
    }

    void push(byte[] bytes) {
        if (bytes.length <= SCRATCH_BYTES) {
            MemorySegment.copy(bytes, 0, scratch, JAVA_BYTE, 0, bytes.length);
            apply(PUSHLSTRING, scratch.address(), bytes.length);
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            apply(PUSHLSTRING, arena.allocateFrom(JAVA_BYTE, bytes).address(), bytes.length);
        }
    }

    boolean toBoolean(int index) {
        return apply(TOBOOLEAN, index, 0) != 0;
    }

    double toNumber(int index) {
        try {
            return (double) TO_NUMBER.invokeExact(state, index);
        } catch (Throwable failed) {
            throw new IllegalStateException(failed);
        }
    }

    /** The value must be a string, or a number, which is then converted in place. */
    byte[] toBytes(int index) {
        return view(index).toArray(JAVA_BYTE);
    }

    /** Like {@link #toBytes}, without a copy. <b>Must</b>: the result is used only while the value is on the stack. */
    MemorySegment view(int index) {
        long start = call(TOLSTRING, state, index, scratch.address(), 0);
        return MEMORY.asSlice(start, scratch.get(JAVA_LONG, 0));
    }
}
