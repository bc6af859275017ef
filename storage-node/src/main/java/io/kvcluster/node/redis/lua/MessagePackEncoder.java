package io.kvcluster.node.redis.lua;

import java.io.ByteArrayOutputStream;

/** {@code cmsgpack.pack}. An instance serves one call. */
final class MessagePackEncoder {
    /** Deeper tables become nil, which also ends a cycle. */
    private static final int MAX_DEPTH = 16;

    private static final int NIL = 0xc0;

    private final LuaState lua;
    private final LuaReplies values;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    MessagePackEncoder(LuaState lua, LuaReplies values) {
        this.lua = lua;
        this.values = values;
    }

    /** Returns all values on the stack, one after the other. */
    byte[] encode() {
        if (lua.top() == 0) {
            throw LuaReplies.badArgument(0, "MessagePack pack needs input.");
        }
        for (int i = 1, top = lua.top(); i <= top; i++) {
            write(i, 0);
        }
        return out.toByteArray();
    }

    private void write(int index, int depth) {
        switch (lua.type(index)) {
            case LuaState.BOOLEAN -> write(lua.toBoolean(index) ? 0xc3 : 0xc2, 0, 0);
            case LuaState.NUMBER -> writeNumber(lua.toNumber(index));
            case LuaState.STRING -> {
                int length = lua.length(index);
                values.count(length);
                if (length < 32) {
                    write(0xa0 | length, 0, 0);
                } else {
                    writeUnsigned(0xd9, length);
                }
                out.writeBytes(lua.toBytes(index));
            }
            case LuaState.TABLE -> writeTable(index, depth);
            default -> write(NIL, 0, 0);
        }
    }

    private void writeNumber(double number) {
        long integer = (long) number;
        if (number != Math.rint(number) || number < -0x1p63 || number >= 0x1p63) {
            if ((double) (float) number == number) {
                write(0xca, Float.floatToIntBits((float) number), Float.BYTES);
            } else {
                write(0xcb, Double.doubleToRawLongBits(number), Double.BYTES);
            }
        } else if (integer >= -32 && integer <= Byte.MAX_VALUE) {
            write((int) integer, 0, 0);
        } else if (integer > 0) {
            writeUnsigned(0xcc, integer);
        } else {
            int step = integer >= Byte.MIN_VALUE
                    ? 0
                    : integer >= Short.MIN_VALUE ? 1 : integer >= Integer.MIN_VALUE ? 2 : 3;
            write(0xd0 + step, integer, 1 << step);
        }
    }

    /** The tags for 1, 2, 4 and 8 bytes are consecutive. */
    private void writeUnsigned(int firstTag, long number) {
        int step = number < 1 << 8 ? 0 : number < 1 << 16 ? 1 : number < 1L << 32 ? 2 : 3;
        write(firstTag + step, number, 1 << step);
    }

    private void write(int tag, long number, int bytes) {
        values.count(1L + bytes);
        out.write(tag);
        for (int i = bytes - 1; i >= 0; i--) {
            out.write((int) (number >>> (Byte.SIZE * i)));
        }
    }

    private void writeTable(int table, int depth) {
        if (depth == MAX_DEPTH) {
            write(NIL, 0, 0);
            return;
        }
        lua.growStack();
        int count = 0;
        double greatest = 0;
        for (lua.pushNil(); lua.next(table); lua.pop()) {
            double key = lua.type(-2) == LuaState.NUMBER ? lua.toNumber(-2) : 0;
            greatest = Math.max(greatest, key >= 1 && key == Math.rint(key) ? key : Double.POSITIVE_INFINITY);
            count++;
        }
        if (greatest == count) {
            writeCount(0x90, 0xdc, count);
            for (int i = 1; i <= count; i++) {
                lua.rawGet(table, i);
                write(lua.top(), depth + 1);
                lua.pop();
            }
        } else {
            writeCount(0x80, 0xde, count);
            for (lua.pushNil(); lua.next(table); lua.pop()) {
                write(lua.top() - 1, depth + 1);
                write(lua.top(), depth + 1);
            }
        }
    }

    private void writeCount(int shortTag, int longTag, int count) {
        if (count < 16) {
            write(shortTag | count, 0, 0);
        } else if (count < 1 << 16) {
            write(longTag, count, Short.BYTES);
        } else {
            write(longTag + 1, count, Integer.BYTES);
        }
    }
}
