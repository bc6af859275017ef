package io.kvcluster.node.command;

import com.google.common.primitives.Longs;
import io.kvcluster.node.command.Transaction.Result;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps a transaction, the state of its key and a time to the new state and the results. It has no side effects. */
public final class TxnEvaluator {
    private static final byte[] EMPTY = {};
    private static final Result NOT_FOUND = new Result(false, EMPTY, 0, 0);
    private static final int COUNTER_BYTES = Long.toString(Long.MIN_VALUE).length();

    private final long version;
    private final long nowMillis;
    private final List<Result> results = new ArrayList<>();
    private @Nullable Value current;
    private boolean wrote;
    private long bytesRead;

    /**
     * A value that is neither deleted nor expired.
     *
     * @param expiresAtMillis 0 for no expiry
     */
    public record Value(byte[] bytes, long version, long expiresAtMillis) {}

    public sealed interface Evaluation {}

    /** A condition or an operation failed, so no operation takes effect. */
    public record Failed(Outcome.NotApplied error) implements Evaluation {}

    /** No operation changed the key. */
    public record Unchanged(List<Result> results) implements Evaluation {}

    /** @param after null if the key is deleted */
    public record Changed(@Nullable Value after, List<Result> results) implements Evaluation {}

    private TxnEvaluator(@Nullable Value before, long version, long nowMillis) {
        this.current = before;
        this.version = version;
        this.nowMillis = nowMillis;
    }

    /**
     * @param before null if the key has no value; its bytes matter only if {@link Transaction#readsValue}
     * @param version the version of all writes
     * @param nowMillis the time from which TTLs count
     */
    public static Evaluation evaluate(Transaction txn, @Nullable Value before, long version, long nowMillis) {
        for (int i = 0; i < txn.conditions().size(); i++) {
            if (!holds(txn.conditions().get(i), before)) {
                return new Failed(conditionFailed(i, txn.conditions().get(i), before));
            }
        }
        TxnEvaluator state = new TxnEvaluator(before, version, nowMillis);
        for (Transaction.Operation operation : txn.operations()) {
            Outcome.NotApplied error = state.run(operation);
            if (error != null) {
                return new Failed(error);
            }
        }
        return state.wrote ? new Changed(state.current, state.results) : new Unchanged(state.results);
    }

    /** Evaluates a transaction that does not {@link Transaction#writes write} against a linearizable read of its key. */
    public static Outcome evaluate(Transaction txn, Outcome.Read read) {
        Value value = read.siblings().stream()
                .filter(sibling -> !sibling.deleted())
                .findFirst()
                .map(live -> new Value(live.value(), live.version(), live.expiresAtMillis()))
                .orElse(null);
        return switch (evaluate(txn, value, 0, 0)) {
            case Failed(Outcome.NotApplied error) -> error;
            case Unchanged(List<Result> results) -> new Outcome.Committed(0, results, read.servedBy());
            case Changed _ -> throw new IllegalArgumentException("the transaction writes");
        };
    }

    private static boolean holds(Transaction.Condition condition, @Nullable Value value) {
        return switch (condition) {
            case Transaction.IfVersion(Key _, long expected) -> expected == (value == null ? 0 : value.version());
            case Transaction.IfExists(Key _, boolean exists) -> exists == (value != null);
            case Transaction.IfValue(Key _, byte[] expected) -> value != null && Arrays.equals(value.bytes(), expected);
        };
    }

    private static Outcome.NotApplied conditionFailed(
            int index, Transaction.Condition condition, @Nullable Value value) {
        String state = value == null
                ? "no value"
                : (condition instanceof Transaction.IfValue ? "another value, with version " : "version ")
                        + Long.toUnsignedString(value.version());
        return Outcome.NotApplied.at(
                index,
                Reason.CONDITION_FAILED,
                "conditions[" + index + "] is not met: the key has " + state,
                value == null ? 0 : value.version());
    }

    /** Adds the operation's result and returns null, or returns its error. */
    private Outcome.@Nullable NotApplied run(Transaction.Operation operation) {
        Value before = current;
        switch (operation) {
            case Transaction.Get _ -> {
                bytesRead += before == null ? 0 : before.bytes().length;
                if (bytesRead > Limits.TXN_BYTES) {
                    return error(
                            Reason.TXN_TOO_LARGE,
                            "the values read so far have " + bytesRead + " bytes, more than the limit of "
                                    + Limits.TXN_BYTES);
                }
                results.add(
                        before == null
                                ? NOT_FOUND
                                : new Result(true, before.bytes(), before.version(), before.expiresAtMillis()));
            }
            case Transaction.Put put -> {
                write(new Value(
                        put.value(),
                        version,
                        put.keepTtl() && before != null ? before.expiresAtMillis() : expiry(put.ttlMillis())));
                // Must not include a kept expiry, because the caller needs no permission to read.
                results.add(new Result(false, EMPTY, version, 0));
            }
            case Transaction.Delete _ -> {
                write(null);
                results.add(new Result(false, EMPTY, version, 0));
            }
            case Transaction.Increment increment -> {
                return increment(increment, before);
            }
            case Transaction.Expire expire -> results.add(before == null ? NOT_FOUND : expire(expire, before));
        }
        return null;
    }

    /** <b>Must</b>: writes a new version. Digests omit the expiry, so repair would miss a change of that alone. */
    private Result expire(Transaction.Expire expire, Value before) {
        Value after = new Value(before.bytes(), version, expiry(expire.ttlMillis()));
        write(after);
        return new Result(true, EMPTY, version, after.expiresAtMillis());
    }

    private Outcome.@Nullable NotApplied increment(Transaction.Increment increment, @Nullable Value before) {
        Long count = before == null ? Long.valueOf(0) : parseCounter(before.bytes());
        if (count == null) {
            return error(
                    Reason.NOT_AN_INTEGER,
                    "the key's value must be a signed 64-bit integer in decimal text, without spaces, a plus sign or leading zeros");
        }
        long sum = count + increment.by();
        boolean overflows = increment.by() > 0 ? sum < count : sum > count;
        if (overflows || sum < increment.min() || sum > increment.max()) {
            boolean tooHigh = overflows ? increment.by() > 0 : sum > increment.max();
            return error(
                    Reason.INTEGER_OUT_OF_RANGE,
                    "adding " + increment.by() + " to " + count + " would give a value "
                            + (tooHigh
                                    ? "above the maximum of " + increment.max()
                                    : "below the minimum of " + increment.min()));
        }
        Value after = new Value(
                Long.toString(sum).getBytes(StandardCharsets.US_ASCII),
                version,
                before == null ? expiry(increment.ttlMillis()) : before.expiresAtMillis());
        write(after);
        results.add(new Result(false, after.bytes(), version, after.expiresAtMillis()));
        return null;
    }

    /** Accepts only the text that an increment writes, so that equal counters are equal values. */
    private static @Nullable Long parseCounter(byte[] bytes) {
        if (bytes.length > COUNTER_BYTES) {
            return null;
        }
        String text = new String(bytes, StandardCharsets.US_ASCII);
        Long count = Longs.tryParse(text);
        return count != null && count.toString().equals(text) ? count : null;
    }

    private void write(@Nullable Value value) {
        current = value;
        wrote = true;
    }

    private long expiry(long ttlMillis) {
        return ttlMillis == 0 ? 0 : nowMillis + ttlMillis;
    }

    /** The error of the running operation. */
    private Outcome.NotApplied error(Reason reason, String cause) {
        return Outcome.NotApplied.at(results.size(), reason, "operations[" + results.size() + "]: " + cause, 0);
    }
}
