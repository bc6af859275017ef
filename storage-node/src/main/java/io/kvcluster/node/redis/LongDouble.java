package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.CharMatcher;
import com.google.common.math.BigIntegerMath;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The arithmetic of INCRBYFLOAT. Redis uses C's {@code long double}, which has a 64-bit significand on amd64.
 *
 * @param exponent of two
 */
record LongDouble(BigInteger significand, int exponent) {
    static final LongDouble ZERO = new LongDouble(BigInteger.ZERO, 0);

    private static final int SIGNIFICAND_BITS = 64;
    private static final int MAX_CHARACTERS = 5 * 1024;
    private static final int MAX_DECIMAL_EXPONENT = 4932;
    private static final int PRINTED_DECIMALS = 17;
    private static final BigInteger PRINTED_SCALE = BigInteger.TEN.pow(PRINTED_DECIMALS);
    private static final BigInteger TOO_LARGE = BigInteger.TEN.pow(MAX_DECIMAL_EXPONENT);
    private static final BigInteger FIVE = BigInteger.valueOf(5);
    private static final Pattern INFINITY = Pattern.compile("[-+]?inf(inity)?", Pattern.CASE_INSENSITIVE);

    /** What a converted digit counts in {@link Workspace#addWork}. It is sized for the longest numbers. */
    private static final long WORK_PER_DIGIT = 32;

    /**
     * Returns null for an infinity.
     *
     * @param error the reply if the text is not a number
     */
    static @Nullable LongDouble parse(byte[] bytes, String error, Workspace data) {
        String text = bytes.length < MAX_CHARACTERS ? new String(bytes, ISO_8859_1) : "";
        if (INFINITY.matcher(text).matches()) {
            return null;
        }
        data.addWork(WORK_PER_DIGIT * text.length());
        try {
            BigDecimal number = new BigDecimal(text);
            if (number.signum() == 0) {
                return ZERO;
            }
            if (Math.abs((long) number.precision() - number.scale()) <= MAX_DECIMAL_EXPONENT) {
                data.addWork(WORK_PER_DIGIT * Math.abs(number.scale()));
                return nearest(number.unscaledValue(), -number.scale());
            }
        } catch (NumberFormatException malformed) {
            // Reported like a number that is out of range.
        }
        throw new ReplyException(error);
    }

    private static LongDouble nearest(BigInteger digits, int powerOfTen) {
        BigInteger fives = FIVE.pow(Math.abs(powerOfTen));
        if (powerOfTen >= 0) {
            return new LongDouble(digits.multiply(fives), powerOfTen).rounded();
        }
        // The quotient has spare bits, and one more that tells a remainder from an exact tie.
        int shift = Math.max(0, SIGNIFICAND_BITS + 3 + fives.bitLength() - digits.bitLength());
        BigInteger[] division = digits.shiftLeft(shift).divideAndRemainder(fives);
        BigInteger quotient = division[0].shiftLeft(1).add(BigInteger.valueOf(division[1].signum()));
        return new LongDouble(quotient, powerOfTen - shift - 1).rounded();
    }

    static byte[] add(@Nullable LongDouble one, @Nullable LongDouble other, Workspace data) {
        LongDouble sum = one == null || other == null ? null : one.plus(other);
        if (sum == null || sum.significand.abs().shiftLeft(sum.exponent).compareTo(TOO_LARGE) >= 0) {
            throw new ReplyException("ERR increment would produce NaN or Infinity");
        }
        String text = sum.rounded().toDecimal().toPlainString();
        data.addWork(WORK_PER_DIGIT * text.length());
        return CharMatcher.is('.')
                .trimTrailingFrom(CharMatcher.is('0').trimTrailingFrom(text))
                .getBytes(ISO_8859_1);
    }

    /** The exact sum. */
    private LongDouble plus(LongDouble other) {
        int common = Math.min(exponent, other.exponent);
        return new LongDouble(
                significand.shiftLeft(exponent - common).add(other.significand.shiftLeft(other.exponent - common)),
                common);
    }

    private LongDouble rounded() {
        int excess = Math.max(0, significand.abs().bitLength() - SIGNIFICAND_BITS);
        return new LongDouble(timesPowerOfTwo(significand, -excess), exponent + excess);
    }

    private BigDecimal toDecimal() {
        return new BigDecimal(timesPowerOfTwo(significand.multiply(PRINTED_SCALE), exponent), PRINTED_DECIMALS);
    }

    /** Rounds to the nearest integer. */
    private static BigInteger timesPowerOfTwo(BigInteger number, int power) {
        return power >= 0
                ? number.shiftLeft(power)
                : BigIntegerMath.divide(number, BigInteger.ONE.shiftLeft(-power), RoundingMode.HALF_EVEN);
    }
}
