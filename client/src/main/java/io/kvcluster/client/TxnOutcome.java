package io.kvcluster.client;

import java.util.List;
import java.util.OptionalInt;

/** The outcome of a transaction or an increment. */
public sealed interface TxnOutcome {
    /**
     * All conditions were met, and all operations took effect.
     *
     * @param version the version of all writes; 0 if no operation wrote
     * @param results one per operation, in order
     */
    record Applied(long version, List<TxnResult> results, ServedBy servedBy) implements TxnOutcome {
        public Applied {
            results = List.copyOf(results);
        }
    }

    /**
     * A condition was not met. No operation was applied.
     *
     * @param index the position of the first such condition, starting at 0
     * @param version the current version of its key, or 0 if the key has no value
     */
    record Mismatch(int index, long version) implements TxnOutcome {}

    /**
     * No operation was applied, and none ever will be.
     *
     * @param reason as in {@link WriteOutcome.NotApplied}; {@code INTEGER_OUT_OF_RANGE} if an increment would leave its bounds
     * @param index the position of the operation that failed, if one did
     */
    record NotApplied(String reason, String message, boolean retryable, OptionalInt index) implements TxnOutcome {}

    /** Either all operations take effect, now or later, or none does. Another call can apply it twice, unless both have the same {@link RequestOptions#idempotent(String) idempotency key}. */
    record Unknown(String reason, String message) implements TxnOutcome {}
}
