package io.kvcluster.node.redis.lua;

import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

/** The library {@code bit}, which computes with signed integers of 32 bits. */
final class BitLibrary {
    /** Adding it rounds a number to an integer, which is then in the low bits. */
    private static final double ROUNDING = 0x1.8p52;

    private final LuaState lua;
    private final LuaReplies values;

    BitLibrary(LuaState lua, LuaReplies values) {
        this.lua = lua;
        this.values = values;
    }

    /** Pushes the result. */
    void call(String function) {
        int first = bits(1);
        if (function.equals("tohex")) {
            long digits = values.hasArgument(2) ? bits(2) : 8;
            HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
            lua.push(format.toHexDigits(first, (int) Math.min(8, Math.abs(digits))));
            return;
        }
        lua.push(
                switch (function) {
                    case "bnot" -> ~first;
                    case "band" -> fold(first, (a, b) -> a & b);
                    case "bor" -> fold(first, (a, b) -> a | b);
                    case "bxor" -> fold(first, (a, b) -> a ^ b);
                    case "lshift" -> first << bits(2);
                    case "rshift" -> first >>> bits(2);
                    case "arshift" -> first >> bits(2);
                    case "rol" -> Integer.rotateLeft(first, bits(2));
                    case "ror" -> Integer.rotateRight(first, bits(2));
                    case "bswap" -> Integer.reverseBytes(first);
                    case "tobit" -> first;
                    default -> throw new IllegalArgumentException(function);
                });
    }

    private int fold(int first, IntBinaryOperator operator) {
        int result = first;
        for (int i = lua.top(); i > 1; i--) {
            result = operator.applyAsInt(result, bits(i));
        }
        return result;
    }

    private int bits(int argument) {
        return (int) Double.doubleToRawLongBits(values.numberArgument(argument) + ROUNDING);
    }
}
