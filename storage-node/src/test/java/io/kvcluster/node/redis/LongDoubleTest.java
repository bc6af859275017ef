package io.kvcluster.node.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LongDoubleTest {
    private static final BigDecimal HALF = new BigDecimal("0.5");

    private final Workspace data =
            new Workspace(new RedisProgram(Database.of(0), false, List.of(), Discovery.NONE), Map.of(), 0, () -> false);

    private String add(String one, String other) {
        return new String(
                LongDouble.add(
                        LongDouble.parse(one.getBytes(ISO_8859_1), "invalid", data),
                        LongDouble.parse(other.getBytes(ISO_8859_1), "invalid", data),
                        data),
                ISO_8859_1);
    }

    @ParameterizedTest
    @CsvSource({
        "10.5, 0.1, 10.6",
        "5.0e3, 2.0e2, 5200",
        "1e-4900, -1e-4899, 0",
        "1e4900, -1e4900, 0",
        "18446744073709551617, 0, 18446744073709551616",
        "18446744073709551619, 0, 18446744073709551620",
        "-18446744073709551617.000000000000000000000000000001, 0, -18446744073709551618"
    })
    void sumsAreRoundedToTheNearestEvenSignificand(String one, String other, String sum) {
        assertThat(add(one, other)).isEqualTo(sum);
    }

    @ParameterizedTest
    @CsvSource({"9e4931, 9e4931, Infinity", "inf, 1, Infinity", "1e4932, 0, invalid", "1e-99999999, 0, invalid"})
    void numbersBeyondTheRangeAreRefused(String one, String other, String error) {
        assertThatThrownBy(() -> add(one, other)).hasMessageContaining(error);
    }

    @Test
    void sumsAgreeWithExactDecimalArithmetic() {
        RandomGenerator random = new SplittableRandom(1);
        for (int i = 0; i < 2_000; i++) {
            BigDecimal one = BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), random.nextInt(-30, 40));
            BigDecimal other = BigDecimal.valueOf(random.nextLong(), random.nextInt(-10, 40))
                    .add(one.negate());
            BigDecimal sum = round(round(one).add(round(other))).setScale(17, RoundingMode.HALF_EVEN);
            assertThat(add(one.toString(), other.toString()))
                    .as("%s + %s", one, other)
                    .isEqualTo(sum.stripTrailingZeros().toPlainString());
        }
    }

    /** Halves or doubles the number until its integer part has 64 bits. */
    private static BigDecimal round(BigDecimal number) {
        BigDecimal scaled = number;
        BigDecimal unit = BigDecimal.ONE;
        while (scaled.signum() != 0 && scaled.abs().toBigInteger().bitLength() != 64) {
            boolean large = scaled.abs().toBigInteger().bitLength() > 64;
            scaled = scaled.multiply(large ? HALF : BigDecimal.TWO);
            unit = unit.multiply(large ? BigDecimal.TWO : HALF);
        }
        return scaled.setScale(0, RoundingMode.HALF_EVEN).multiply(unit);
    }
}
