package io.kvcluster.node.redis.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.primitives.UnsignedLong;
import io.kvcluster.node.redis.ReplyException;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/** The library {@code struct}, which converts between values and binary records. An instance serves one call. */
final class StructLibrary {
    private static final int MAX_INTEGER_BYTES = 32;

    private final LuaState lua;
    private final LuaReplies values;
    private final Runnable checkLimits;
    private final String format;
    private int at;
    private boolean bigEndian;
    private int alignment = 1;

    /** The current option of the format, and the bytes that it takes; 0 if the data decides that. */
    private char option;

    private int size;

    StructLibrary(LuaState lua, LuaReplies values, Runnable checkLimits) {
        this.lua = lua;
        this.values = values;
        this.checkLimits = checkLimits;
        this.format = new String(values.stringArgument(1), ISO_8859_1);
    }

    /** Advances to the next option that stands for bytes. Returns false at the end. */
    private boolean next() {
        while (at < format.length()) {
            option = format.charAt(at++);
            switch (option) {
                case ' ' -> {}
                case '<', '>' -> bigEndian = option == '>';
                case '!' -> {
                    alignment = number(Long.BYTES);
                    if (Integer.bitCount(alignment) != 1) {
                        throw new ReplyException("alignment " + alignment + " is not a power of 2");
                    }
                }
                default -> {
                    size = readSize();
                    return true;
                }
            }
        }
        return false;
    }

    private int readSize() {
        int bytes = switch (option) {
            case 's' -> 0;
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> Short.BYTES;
            case 'f' -> Float.BYTES;
            case 'l', 'L', 'T', 'd' -> Long.BYTES;
            case 'i', 'I' -> number(Integer.BYTES);
            case 'c' -> number(1);
            default -> throw LuaReplies.badArgument(1, "invalid format option '" + option + "'");
        };
        if (option != 'c' && bytes > MAX_INTEGER_BYTES) {
            throw new ReplyException("integral size " + bytes + " is larger than limit of " + MAX_INTEGER_BYTES);
        }
        return bytes;
    }

    private int number(int otherwise) {
        int start = at;
        while (at < format.length() && format.charAt(at) >= '0' && format.charAt(at) <= '9') {
            at++;
        }
        try {
            return start == at ? otherwise : Integer.parseInt(format, start, at, 10);
        } catch (NumberFormatException overflow) {
            throw new ReplyException("integral size overflow");
        }
    }

    private int padding(long offset) {
        int unit = Math.min(size, alignment);
        return size == 0 || option == 'c' ? 0 : (unit - (int) (offset & (unit - 1))) & (unit - 1);
    }

    /** Pushes the length of a record. */
    void size() {
        long total = 0;
        while (next()) {
            if (option == 's' || (option == 'c' && size == 0)) {
                throw LuaReplies.badArgument(1, "option '" + (option == 's' ? "s" : "c0") + "' has no fixed size");
            }
            total += (long) padding(total) + size;
        }
        lua.push((double) total);
    }

    /** Pushes the record. */
    void pack() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int argument = 2; next(); argument += option == 'x' ? 0 : 1) {
            out.writeBytes(new byte[padding(out.size())]);
            switch (option) {
                case 'x' -> out.write(0);
                case 'f' -> write(out, Float.floatToRawIntBits((float) values.numberArgument(argument)));
                case 'd' -> write(out, Double.doubleToRawLongBits(values.numberArgument(argument)));
                case 'c', 's' -> {
                    byte[] text = values.stringArgument(argument);
                    if (text.length < size) {
                        throw LuaReplies.badArgument(argument, "string too short");
                    }
                    out.write(text, 0, size == 0 ? text.length : size);
                    out.writeBytes(new byte[option == 's' ? 1 : 0]);
                }
                default -> {
                    double number = values.numberArgument(argument);
                    write(out, number < 0x1p63 ? (long) number : (long) (number - 0x1p63) | Long.MIN_VALUE);
                }
            }
        }
        lua.push(out.toByteArray());
    }

    private void write(ByteArrayOutputStream out, long bits) {
        for (int i = 0; i < size; i++) {
            int position = bigEndian ? size - 1 - i : i;
            out.write(position < Long.BYTES ? (int) (bits >>> (Byte.SIZE * position)) : 0);
        }
    }

    /** Pushes a table with the values of the record, and then the position after it. */
    void unpack() {
        byte[] data = values.stringArgument(2);
        long offset = values.hasArgument(3) ? (long) values.numberArgument(3) - 1 : 0;
        if (offset < 0 || offset > data.length) {
            throw LuaReplies.badArgument(3, offset < 0 ? "offset must be 1 or greater" : "offset is beyond the data");
        }
        lua.newTable();
        int count = 0;
        double previous = Double.NaN;
        while (next()) {
            checkLimits.run();
            offset += padding(offset);
            long length = size;
            if (option == 'c' && size == 0) {
                if (!(previous >= 0)) {
                    throw new ReplyException("format 'c0' needs a previous size");
                }
                length = (long) Math.min(previous, Integer.MAX_VALUE);
                count--;
            } else if (option == 's') {
                length = stringLength(data, (int) offset);
            }
            if (offset + length > data.length) {
                throw LuaReplies.badArgument(2, "data string too short");
            }
            byte[] field = Arrays.copyOfRange(data, (int) offset, (int) (offset + length));
            offset += option == 's' ? length + 1 : length;
            if (option == 'c' || option == 's') {
                previous = Double.NaN;
                lua.push(field);
                lua.setElement(++count);
            } else if (option != 'x') {
                previous = toNumber(field);
                lua.push(previous);
                lua.setElement(++count);
            }
        }
        lua.push((double) offset + 1);
        lua.setElement(++count);
    }

    private static int stringLength(byte[] data, int from) {
        for (int i = from; i < data.length; i++) {
            if (data[i] == 0) {
                return i - from;
            }
        }
        throw new ReplyException("unfinished string in data");
    }

    private double toNumber(byte[] field) {
        long bits = 0;
        for (int i = 0; i < size; i++) {
            bits = bits << Byte.SIZE | Byte.toUnsignedInt(field[bigEndian ? i : size - 1 - i]);
        }
        int unusedBits = Math.max(0, Long.SIZE - Byte.SIZE * size);
        return switch (option) {
            case 'f' -> Float.intBitsToFloat((int) bits);
            case 'd' -> Double.longBitsToDouble(bits);
            case 'b', 'h', 'i', 'l' -> (double) (bits << unusedBits >> unusedBits);
            default -> UnsignedLong.fromLongBits(bits).doubleValue();
        };
    }
}
