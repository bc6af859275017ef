package io.kvcluster.node.wire;

import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.ValueType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates transactions for all transports. Each check throws {@link InvalidRequestException} on failure. */
public final class TxnRules {
    private TxnRules() {}

    /** Call before decoding the conditions and operations. */
    public static void counts(int conditions, int operations) {
        if (operations == 0) {
            throw invalid(Reason.INVALID_BODY, "operations", "empty", "a list with at least one operation");
        }
        if (conditions + operations > Limits.TXN_ITEMS) {
            throw RequestRules.limitExceeded(
                    Reason.TXN_TOO_LARGE,
                    "transaction",
                    conditions + operations,
                    "conditions and operations",
                    Limits.TXN_ITEMS);
        }
    }

    /** Checks the rules that concern the transaction as a whole. */
    public static Transaction transaction(
            List<Transaction.Condition> conditions, List<Transaction.Operation> operations) {
        long bytes = 0;
        Set<Key> keys = new HashSet<>();
        for (int i = 0; i < conditions.size(); i++) {
            keys.add(conditions.get(i).key());
            bytes += conditions.get(i) instanceof Transaction.IfValue condition ? condition.value().length : 0;
            checkTotals("conditions", i, keys.size(), bytes);
        }
        for (int i = 0; i < operations.size(); i++) {
            keys.add(operations.get(i).key());
            bytes += operations.get(i) instanceof Transaction.Put put ? put.value().length : 0;
            checkTotals("operations", i, keys.size(), bytes);
        }
        return new Transaction(conditions, operations);
    }

    private static void checkTotals(String list, int index, int keys, long bytes) {
        if (keys > Limits.TXN_KEYS || bytes > Limits.TXN_BYTES) {
            String field = list + "[" + index + "]";
            String given = keys > Limits.TXN_KEYS ? keys + " keys" : bytes + " bytes of values";
            String limit = keys > Limits.TXN_KEYS ? Limits.TXN_KEYS + " keys" : Limits.TXN_BYTES + " bytes of values";
            String message = "up to " + field + ", the transaction has " + given + ", more than the limit of " + limit;
            throw RequestRules.refusal(Reason.TXN_TOO_LARGE, field, given, limit, message);
        }
    }

    /** @param field the name of the key in error messages */
    public static Transaction.Idempotency idempotency(String field, String key, long sequence) {
        Transaction.Idempotency request = new Transaction.Idempotency(key, sequence, "");
        String name = request.name();
        if (name.isEmpty() || name.length() > Limits.IDEMPOTENCY_KEY_CHARACTERS || !RequestRules.isPrintable(key)) {
            throw invalid(
                    Reason.INVALID_PARAMETER,
                    field,
                    key.isEmpty()
                            ? "empty"
                            : name.length() > Limits.IDEMPOTENCY_KEY_CHARACTERS
                                    ? name.length() + " characters long"
                                    : key,
                    "1 to " + Limits.IDEMPOTENCY_KEY_CHARACTERS
                            + " printable ASCII characters without spaces, such as a UUID");
        }
        return request;
    }

    /** @param keepTtlField the field name for error messages */
    public static Transaction.Put put(
            Key key, byte[] value, ValueType type, Expiry expiry, boolean keepTtl, String keepTtlField) {
        if (keepTtl && expiry.ttlMillis() != 0) {
            throw invalid(Reason.INVALID_TTL, keepTtlField, "true", "unset if the put has a TTL");
        }
        return new Transaction.Put(key, value, type, expiry.ttlMillis(), expiry.atMillis(), keepTtl);
    }

    /** @param minField the field name for error messages */
    public static Transaction.Increment increment(
            Key key, long by, long min, long max, long ttlMillis, String minField) {
        if (min > max) {
            throw invalid(Reason.INVALID_PARAMETER, minField, Long.toString(min), "at most max, which is " + max);
        }
        return new Transaction.Increment(key, by, min, max, ttlMillis);
    }

    /** Creates the error "FIELD is VALUE, but must be RULE". */
    public static InvalidRequestException invalid(Reason reason, String field, String value, String rule) {
        return RequestRules.refusal(
                reason, field, value, rule, field + " is " + InvalidRequest.shorten(value) + ", but must be " + rule);
    }
}
