package io.kvcluster.node.redis.lua;

import com.google.common.primitives.UnsignedLong;
import io.kvcluster.node.redis.ReplyException;
import java.util.Arrays;

/** {@code cmsgpack.unpack} and its variants. An instance serves one call. */
final class MessagePackDecoder {
    private static final int MAX_DEPTH = 1_000;

    private final LuaState lua;
    private final Runnable checkLimits;
    private final byte[] input;
    private int at;

    MessagePackDecoder(LuaState lua, Runnable checkLimits, byte[] input) {
        this.lua = lua;
        this.checkLimits = checkLimits;
        this.input = input;
    }

    /** Pushes a table with the values, their number {@code n}, and the {@code offset} of the rest, which is -1 at the end. */
    void push(double limit, double offset) {
        if (!(offset >= 0 && offset <= input.length && limit >= 0)) {
            throw new ReplyException("Invalid request to unpack with offset of " + (long) offset + " and limit of "
                    + (long) limit + ".");
        }
        at = (int) offset;
        lua.newTable();
        int count = 0;
        while (at < input.length && count < limit) {
            pushValue(0);
            lua.setElement(++count);
        }
        setField("n", count);
        setField("offset", at == input.length ? -1 : at);
    }

    private void setField(String name, int value) {
        lua.push(name);
        lua.push(value);
        lua.setField();
    }

    private void pushValue(int depth) {
        checkLimits.run();
        lua.growStack();
        int tag = (int) read(1);
        switch (tag) {
            case 0xc0 -> lua.pushNil();
            case 0xc2, 0xc3 -> lua.push(tag == 0xc3);
            case 0xca -> lua.push(Float.intBitsToFloat((int) read(Float.BYTES)));
            case 0xcb -> lua.push(Double.longBitsToDouble(read(Double.BYTES)));
            case 0xcc, 0xcd, 0xce, 0xcf ->
                lua.push(UnsignedLong.fromLongBits(read(1 << (tag - 0xcc))).doubleValue());
            case 0xd0, 0xd1, 0xd2, 0xd3 -> {
                int unusedBits = Long.SIZE - (Byte.SIZE << (tag - 0xd0));
                lua.push((double) (read(1 << (tag - 0xd0)) << unusedBits >> unusedBits));
            }
            case 0xd9, 0xda, 0xdb -> pushString(read(1 << (tag - 0xd9)));
            case 0xdc, 0xdd -> pushTable(read(2 << (tag - 0xdc)), false, depth);
            case 0xde, 0xdf -> pushTable(read(2 << (tag - 0xde)), true, depth);
            default -> pushShortValue(tag, depth);
        }
    }

    /** Its tag has its value or its length. */
    private void pushShortValue(int tag, int depth) {
        if (tag < 0x80 || tag >= 0xe0) {
            lua.push((byte) tag);
        } else if (tag < 0xa0) {
            pushTable(tag & 0x0f, tag < 0x90, depth);
        } else if (tag < 0xc0) {
            pushString(tag & 0x1f);
        } else {
            throw new ReplyException("Bad data format in input.");
        }
    }

    private void pushString(long length) {
        require(length);
        lua.push(Arrays.copyOfRange(input, at, at + (int) length));
        at += (int) length;
    }

    private void pushTable(long count, boolean hasKeys, int depth) {
        if (depth == MAX_DEPTH) {
            throw new ReplyException("Too many nested tables in input.");
        }
        require(count);
        lua.newTable();
        for (int i = 1; i <= count; i++) {
            pushValue(depth + 1);
            if (!hasKeys) {
                lua.setElement(i);
                continue;
            }
            // Must: Lua would raise its own error, which cannot unwind through Java.
            if (lua.type(-1) == LuaState.NIL || (lua.type(-1) == LuaState.NUMBER && Double.isNaN(lua.toNumber(-1)))) {
                throw new ReplyException("table index is nil or NaN");
            }
            pushValue(depth + 1);
            lua.setField();
        }
    }

    private long read(int bytes) {
        require(bytes);
        long number = 0;
        for (int i = 0; i < bytes; i++) {
            number = number << Byte.SIZE | Byte.toUnsignedInt(input[at++]);
        }
        return number;
    }

    private void require(long bytes) {
        if (bytes > input.length - at) {
            throw new ReplyException("Missing bytes in input.");
        }
    }
}
