package io.kvcluster.node.redis.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.redis.ReplyException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts between replies and Lua values, by the rules of Redis for RESP2. An instance bounds one conversion. */
final class LuaReplies {
    /** The heap that the values of one call, result or JSON document may take in Java. */
    static final int TRANSFER_BYTES = 4 << 20;

    private static final int VALUE_BYTES = 40;
    private static final int MAX_DEPTH = 100;

    private final LuaState lua;
    private final Runnable checkLimits;
    private final ScriptBudget budget;
    private final int arguments;
    private long bytes;

    /** @param checkLimits throws if the script has exceeded its memory or its time */
    LuaReplies(LuaState lua, Runnable checkLimits, ScriptBudget budget) {
        this.lua = lua;
        this.arguments = lua.top();
        this.checkLimits = checkLimits;
        this.budget = budget;
    }

    void push(Reply reply) {
        checkLimits.run();
        lua.growStack();
        switch (reply) {
            case Reply.Status(String text) -> pushTable("ok", text);
            case Reply.Error(String text) -> pushTable("err", text);
            case Reply.Int(long value) -> lua.push((double) value);
            case Reply.Bulk(byte[] value) -> {
                budget.spendOnBytes(value.length);
                lua.push(value);
            }
            case Reply.Nil _ -> lua.push(false);
            case Reply.Many many -> {
                lua.newTable();
                for (int i = 0; i < many.items().size(); i++) {
                    push(many.items().get(i));
                    lua.setElement(i + 1);
                }
            }
        }
    }

    private void pushTable(String field, String text) {
        lua.newTable();
        lua.push(field);
        lua.push(text);
        lua.setField();
    }

    /** Returns all values on the stack, or null if one is neither a string nor a number. */
    @Nullable List<byte[]> arguments() {
        List<byte[]> arguments = new ArrayList<>();
        for (int i = 1, top = lua.top(); i <= top; i++) {
            switch (lua.type(i)) {
                case LuaState.NUMBER ->
                    arguments.add(LuaNumbers.exact(lua.toNumber(i)).getBytes(ISO_8859_1));
                case LuaState.STRING -> arguments.add(string(i));
                default -> {
                    return null;
                }
            }
        }
        return arguments;
    }

    /** @param index positive */
    Reply toReply(int index, int depth) {
        count(VALUE_BYTES);
        return switch (lua.type(index)) {
            case LuaState.STRING -> Reply.of(string(index));
            case LuaState.NUMBER -> Reply.of((long) lua.toNumber(index));
            case LuaState.BOOLEAN -> lua.toBoolean(index) ? Reply.of(1) : Reply.NIL;
            case LuaState.TABLE ->
                depth < MAX_DEPTH ? tableToReply(index, depth) : new Reply.Error("ERR reached lua stack limit");
            default -> Reply.NIL;
        };
    }

    private Reply tableToReply(int table, int depth) {
        lua.growStack();
        String error = field(table, "err");
        if (error != null) {
            return new Reply.Error(error);
        }
        String status = field(table, "ok");
        if (status != null) {
            return new Reply.Status(status);
        }
        Reply typed = typedReply(table, depth);
        if (typed != null) {
            return typed;
        }
        List<Reply> items = new ArrayList<>();
        while (lua.rawGet(table, items.size() + 1) != LuaState.NIL) {
            items.add(toReply(lua.top(), depth + 1));
            lua.pop();
        }
        lua.pop();
        return Reply.array(items);
    }

    /** Returns null unless the table names a type of RESP3, as in {@code {double = 1.5}}. Scalars become strings. */
    private @Nullable Reply typedReply(int table, int depth) {
        int top = lua.top();
        Reply reply = null;
        if (lua.rawGet(table, "double") == LuaState.NUMBER) {
            reply = Reply.of(LuaNumbers.exact(lua.toNumber(-1)));
        } else if (lua.rawGet(table, "big_number") == LuaState.STRING) {
            reply = Reply.of(string(-1));
        } else if (lua.rawGet(table, "verbatim_string") == LuaState.TABLE
                && lua.rawGet(lua.top(), "string") == LuaState.STRING) {
            reply = Reply.of(string(-1));
        } else if (lua.rawGet(table, "map") == LuaState.TABLE) {
            reply = entries(Reply.Shape.MAP, lua.top(), depth);
        } else if (lua.rawGet(table, "set") == LuaState.TABLE) {
            reply = entries(Reply.Shape.SET, lua.top(), depth);
        }
        lua.setTop(top);
        return reply;
    }

    private Reply entries(Reply.Shape shape, int table, int depth) {
        List<Reply> items = new ArrayList<>();
        lua.growStack();
        for (lua.pushNil(); lua.next(table); lua.pop()) {
            items.add(toReply(lua.top() - 1, depth + 1));
            if (shape == Reply.Shape.MAP) {
                items.add(toReply(lua.top(), depth + 1));
            }
        }
        return new Reply.Many(shape, items);
    }

    /** Returns null unless the field is a string. */
    @Nullable String field(int table, String name) {
        String text = lua.rawGet(table, name) == LuaState.STRING ? text(-1) : null;
        lua.pop();
        return text;
    }

    /** The argument of a function, converted as Lua's own functions do. */
    double numberArgument(int index) {
        if (index <= arguments && lua.type(index) == LuaState.STRING) {
            budget.spend(lua.length(index));
        }
        if (index > arguments || !lua.isNumber(index)) {
            throw badArgument(index, "number expected");
        }
        return lua.toNumber(index);
    }

    byte[] stringArgument(int index) {
        requireString(index);
        return string(index);
    }

    /** See {@link LuaState#view}. */
    MemorySegment viewArgument(int index) {
        requireString(index);
        return lua.view(index);
    }

    private void requireString(int index) {
        if (index > arguments || (lua.type(index) != LuaState.STRING && lua.type(index) != LuaState.NUMBER)) {
            throw badArgument(index, "string expected");
        }
    }

    boolean hasArgument(int index) {
        return index <= arguments && lua.type(index) != LuaState.NIL;
    }

    static ReplyException badArgument(int index, String cause) {
        return new ReplyException("bad argument #" + index + " (" + cause + ")");
    }

    String text(int index) {
        return new String(string(index), ISO_8859_1);
    }

    /** The value must be a string or a number. */
    byte[] string(int index) {
        count(VALUE_BYTES + (long) lua.length(index));
        return lua.toBytes(index);
    }

    /** A table can refer to one large value many times, so the limit on Lua's memory is no bound. */
    void count(long more) {
        budget.spendOnValue(more);
        bytes += more;
        if (bytes > TRANSFER_BYTES) {
            throw new ScriptLimitException(
                    "passes more than the limit of " + TRANSFER_BYTES + " bytes to a function or to the client");
        }
    }
}
