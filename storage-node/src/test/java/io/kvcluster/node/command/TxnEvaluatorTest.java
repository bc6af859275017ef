package io.kvcluster.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.kvcluster.node.command.TxnEvaluator.Succeeded;
import io.kvcluster.node.command.TxnEvaluator.Value;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TxnEvaluatorTest {
    private static final Key KEY = Key.of("key");
    private static final long OLD = 7;
    private static final long NEW = 8;
    private static final long NOW = 1_000;
    private static final long EXPIRY = 5_000;
    private static final Transaction.Get GET = new Transaction.Get(KEY);
    private static final Transaction.Delete DELETE = new Transaction.Delete(KEY);

    @ParameterizedTest
    @CsvSource({
        "41, 1, 42",
        "0, -1, -1",
        "-1, 1, 0",
        "5, 0, 5",
        "9223372036854775806, 1, 9223372036854775807",
        "0, -9223372036854775808, -9223372036854775808",
        "-9223372036854775808, 9223372036854775807, -1"
    })
    void anIncrementAddsAndKeepsTheExpiry(String before, long by, String after) {
        Succeeded changed = changed(stored(before), increment(by, Long.MIN_VALUE, Long.MAX_VALUE));

        assertValue(changed.writes().get(KEY).orElse(null), after, EXPIRY);
        assertThat(changed.results().getFirst().value()).asString(UTF_8).isEqualTo(after);
    }

    @Test
    void anIncrementOfAnAbsentKeyStartsAtZeroAndAppliesTheTtl() {
        assertValue(changed(null, increment(3, 3, 3)).writes().get(KEY).orElse(null), "3", NOW + 60);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " 1", "1\n", "+1", "01", "-0", "1.0", "1e3", "x", "\u0661", "9223372036854775808"})
    void anIncrementRejectsTextThatItWouldNotWrite(String before) {
        assertThat(error(stored(before), List.of(), increment(1, 0, 9)).reason())
                .isEqualTo(Reason.NOT_AN_INTEGER);
    }

    @ParameterizedTest
    @CsvSource({
        "10, 1, 0, 10, above the maximum of 10",
        "0, -1, 0, 10, below the minimum of 0",
        "12, -1, 0, 10, above the maximum of 10",
        "9223372036854775807, 1, -9223372036854775808, 9223372036854775807, above",
        "-2, -9223372036854775807, -9223372036854775808, 9223372036854775807, below"
    })
    void anIncrementStaysWithinItsBoundsAnd64Bits(String before, long by, long min, long max, String cause) {
        Outcome.NotApplied error = error(stored(before), List.of(), GET, increment(by, min, max));

        assertThat(error.reason()).isEqualTo(Reason.INTEGER_OUT_OF_RANGE);
        assertThat(error.index()).hasValue(1);
        assertThat(error.message()).startsWith("operations[1]").contains(cause);
    }

    @Test
    void operationsSeeEarlierOnes() {
        Succeeded changed = changed(stored("old"), GET, put("1", false), increment(1, 0, 9), GET, DELETE, GET);

        assertThat(changed.writes().get(KEY).orElse(null)).isNull();
        assertThat(changed.results().stream().map(result -> new String(result.value(), UTF_8)))
                .containsExactly("old", "", "2", "2", "", "");
        assertThat(changed.results().stream().map(Transaction.Result::version))
                .containsExactly(OLD, NEW, NEW, NEW, NEW, 0L);
    }

    @Test
    void aPutKeepsTheExpiryOnlyOnRequestAndNeverRevealsIt() {
        Succeeded keeping = changed(stored("old"), put("new", true));

        assertValue(keeping.writes().get(KEY).orElse(null), "new", EXPIRY);
        assertThat(keeping.results().getFirst().expiresAtMillis()).isZero();
        assertValue(changed(stored("old"), put("new", false)).writes().get(KEY).orElse(null), "new", 0);
    }

    @Test
    void expireCopiesTheValueToANewVersionAndIgnoresAnAbsentKey() {
        Transaction.Expire expire = new Transaction.Expire(KEY, 60);

        assertValue(changed(stored("v"), expire).writes().get(KEY).orElse(null), "v", NOW + 60);
        assertValue(
                changed(stored("v"), new Transaction.Expire(KEY, 0))
                        .writes()
                        .get(KEY)
                        .orElse(null),
                "v",
                0);
        assertThat(changed(null, expire).writes()).isEmpty();
    }

    @Test
    void theFirstFailingConditionIsReportedWithTheCurrentVersion() {
        List<Transaction.Condition> met = List.of(
                new Transaction.IfVersion(KEY, OLD),
                new Transaction.IfExists(KEY, true),
                new Transaction.IfValue(KEY, new byte[0]));
        List<Transaction.Condition> absent =
                List.of(new Transaction.IfVersion(KEY, 0), new Transaction.IfExists(KEY, false));

        assertThat(evaluate(stored(""), met, DELETE)).isInstanceOf(Succeeded.class);
        assertThat(evaluate(null, absent, DELETE)).isInstanceOf(Succeeded.class);
        assertThat(met)
                .allMatch(condition -> error(null, List.of(condition), DELETE).version() == 0);
        assertThat(absent)
                .allMatch(condition ->
                        error(stored(""), List.of(condition), DELETE).version() == OLD);
        assertThat(error(stored("other"), met, DELETE))
                .extracting(Outcome.NotApplied::reason, Outcome.NotApplied::index)
                .containsExactly(Reason.CONDITION_FAILED, OptionalInt.of(2));
    }

    @Test
    void theValuesReadAreLimited() {
        Value large = stored("x".repeat(Limits.VALUE_BYTES));

        assertThat(evaluate(large, List.of(), GET, GET)).isInstanceOf(Succeeded.class);
        assertThat(error(large, List.of(), GET, GET, GET).reason()).isEqualTo(Reason.TXN_TOO_LARGE);
    }

    @Test
    void theValuesLoadedAndWrittenAreLimitedAcrossKeys() {
        List<Key> keys = List.of(Key.of("a"), Key.of("b"), Key.of("c"));
        Transaction txn = new Transaction(
                List.of(),
                keys.stream()
                        .<Transaction.Operation>map(key -> new Transaction.Expire(key, 1))
                        .toList());
        Value large = stored("x".repeat(Limits.VALUE_BYTES));

        assertThat(TxnEvaluator.evaluate(txn, Map.of(), _ -> Limits.VALUE_BYTES / 2, NEW, NOW))
                .isInstanceOf(TxnEvaluator.Succeeded.class);
        assertThat(((TxnEvaluator.Failed) TxnEvaluator.evaluate(txn, Map.of(), _ -> Limits.VALUE_BYTES, NEW, NOW))
                        .error()
                        .index())
                .hasValue(2);
        assertThat(((TxnEvaluator.Failed) TxnEvaluator.evaluate(txn, Maps.toMap(keys, _ -> large), _ -> 0, NEW, NOW))
                        .error()
                        .message())
                .startsWith("operations[2]: the values written");
    }

    private static void assertValue(Value value, String text, long expiresAtMillis) {
        assertThat(value).usingRecursiveComparison().isEqualTo(new Value(text.getBytes(UTF_8), NEW, expiresAtMillis));
    }

    private static Value stored(String text) {
        return new Value(text.getBytes(UTF_8), OLD, EXPIRY);
    }

    private static Transaction.Increment increment(long by, long min, long max) {
        return new Transaction.Increment(KEY, by, min, max, 60);
    }

    private static Transaction.Put put(String value, boolean keepTtl) {
        return new Transaction.Put(KEY, value.getBytes(UTF_8), 0, keepTtl);
    }

    private static Succeeded changed(@Nullable Value before, Transaction.Operation... operations) {
        return (Succeeded) evaluate(before, List.of(), operations);
    }

    private static Outcome.NotApplied error(
            @Nullable Value before, List<Transaction.Condition> conditions, Transaction.Operation... operations) {
        return ((TxnEvaluator.Failed) evaluate(before, conditions, operations)).error();
    }

    private static TxnEvaluator.Evaluation evaluate(
            @Nullable Value before, List<Transaction.Condition> conditions, Transaction.Operation... operations) {
        return TxnEvaluator.evaluate(
                new Transaction(conditions, List.of(operations)),
                before == null ? Map.of() : Map.of(KEY, before),
                _ -> 0,
                NEW,
                NOW);
    }
}
