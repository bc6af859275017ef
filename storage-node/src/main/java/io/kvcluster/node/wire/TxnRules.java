package io.kvcluster.node.wire;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import java.util.List;

/** Validates transactions for all transports. Each check throws {@link InvalidRequestException} on failure. */
public final class TxnRules {
    private TxnRules() {}

    /** Call before decoding the conditions and operations. */
    public static void counts(int conditions, int operations) {
        if (operations == 0) {
            throw invalid(Reason.INVALID_BODY, "operations", "empty", "a list with at least one operation");
        }
        if (conditions + operations > Limits.TXN_ITEMS) {
            throw tooLarge(conditions + operations, "conditions and operations", Limits.TXN_ITEMS);
        }
    }

    /** Checks the rules that concern the transaction as a whole. */
    public static Transaction transaction(
            List<Transaction.Condition> conditions, List<Transaction.Operation> operations) {
        Transaction txn = new Transaction(conditions, operations);
        long bytes = 0;
        for (int i = 0; i < conditions.size(); i++) {
            requireKeyOf(txn, conditions.get(i).key(), "conditions", i);
            bytes += conditions.get(i) instanceof Transaction.IfValue condition ? condition.value().length : 0;
        }
        for (int i = 0; i < operations.size(); i++) {
            requireKeyOf(txn, operations.get(i).key(), "operations", i);
            bytes += operations.get(i) instanceof Transaction.Put put ? put.value().length : 0;
        }
        if (bytes > Limits.TXN_BYTES) {
            throw tooLarge(bytes, "bytes of values", Limits.TXN_BYTES);
        }
        return txn;
    }

    private static void requireKeyOf(Transaction txn, Key key, String list, int index) {
        if (!key.equals(txn.key())) {
            throw invalid(
                    Reason.TXN_TOO_LARGE,
                    list + "[" + index + "].key",
                    "a second key",
                    "the key of operations[0], because a transaction can use only one");
        }
    }

    /** @param keepTtlField the field name for error messages */
    public static Transaction.Put put(Key key, byte[] value, long ttlMillis, boolean keepTtl, String keepTtlField) {
        if (keepTtl && ttlMillis != 0) {
            throw invalid(Reason.INVALID_TTL, keepTtlField, "true", "unset if the put has a TTL");
        }
        return new Transaction.Put(key, value, ttlMillis, keepTtl);
    }

    /** @param minField the field name for error messages */
    public static Transaction.Increment increment(
            Key key, long by, long min, long max, long ttlMillis, String minField) {
        if (min > max) {
            throw invalid(Reason.INVALID_PARAMETER, minField, Long.toString(min), "at most max, which is " + max);
        }
        return new Transaction.Increment(key, by, min, max, ttlMillis);
    }

    private static InvalidRequestException tooLarge(long given, String unit, int limit) {
        return RequestRules.limitExceeded(Reason.TXN_TOO_LARGE, "transaction", given, unit, limit);
    }

    /** Creates the error "FIELD is VALUE, but must be RULE". */
    public static InvalidRequestException invalid(Reason reason, String field, String value, String rule) {
        return new InvalidRequest(
                        reason,
                        field,
                        value,
                        rule,
                        field + " is " + InvalidRequest.shorten(value) + ", but must be " + rule)
                .toException();
    }
}
