package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.CharMatcher;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The arithmetic of INCRBYFLOAT. Redis uses C's {@code long double}, which has a 64-bit significand on amd64. */
final class LongDouble {
    private static final int SIGNIFICAND_BITS = 64;
    private static final int MAX_CHARACTERS = 5 * 1024;
    private static final int MAX_DECIMAL_EXPONENT = 4932;
    private static final int PRINTED_DECIMALS = 17;
    private static final Pattern INFINITY = Pattern.compile("[-+]?inf(inity)?", Pattern.CASE_INSENSITIVE);

    private LongDouble() {}

    /**
     * Returns null for an infinity.
     *
     * @param error the reply if the text is not a number
     */
    static @Nullable BigDecimal parse(byte[] bytes, String error) {
        String text = bytes.length < MAX_CHARACTERS ? new String(bytes, ISO_8859_1) : "";
        if (INFINITY.matcher(text).matches()) {
            return null;
        }
        try {
            BigDecimal number = new BigDecimal(text);
            if (number.signum() == 0) {
                return BigDecimal.ZERO;
            }
            if (isInRange(number)) {
                return round(number);
            }
        } catch (NumberFormatException malformed) {
            // Reported like a number that is out of range.
        }
        throw new ReplyException(error);
    }

    static byte[] add(@Nullable BigDecimal one, @Nullable BigDecimal other) {
        BigDecimal sum = one == null || other == null ? null : one.add(other);
        if (sum == null || (sum.abs().compareTo(BigDecimal.ONE) > 0 && !isInRange(sum))) {
            throw new ReplyException("ERR increment would produce NaN or Infinity");
        }
        String text =
                round(sum).setScale(PRINTED_DECIMALS, RoundingMode.HALF_EVEN).toPlainString();
        return CharMatcher.is('.')
                .trimTrailingFrom(CharMatcher.is('0').trimTrailingFrom(text))
                .getBytes(ISO_8859_1);
    }

    private static boolean isInRange(BigDecimal number) {
        return Math.abs((long) number.precision() - number.scale()) <= MAX_DECIMAL_EXPONENT;
    }

    /** Rounds to the nearest binary number. */
    private static BigDecimal round(BigDecimal number) {
        if (number.signum() == 0) {
            return BigDecimal.ZERO;
        }
        // The estimate leaves more bits than needed, and the excess is then counted exactly.
        int shift = SIGNIFICAND_BITS + 8 - (int) ((number.precision() - number.scale()) * Math.log(10) / Math.log(2));
        shift -= timesPowerOfTwo(number, shift).abs().toBigInteger().bitLength() - SIGNIFICAND_BITS;
        return timesPowerOfTwo(timesPowerOfTwo(number, shift).setScale(0, RoundingMode.HALF_EVEN), -shift);
    }

    private static BigDecimal timesPowerOfTwo(BigDecimal number, int exponent) {
        return number.multiply(exponent >= 0 ? BigDecimal.TWO.pow(exponent) : new BigDecimal("0.5").pow(-exponent));
    }
}
