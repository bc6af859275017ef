package io.kvcluster.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** The outcome of a transaction or an increment. */
public sealed interface TxnOutcome {
    /** Whether an earlier request with the same idempotency key had this outcome, so that this call changed nothing. */
    default boolean replayed() {
        return OutcomeDetails.of(this).replayed();
    }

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
    record NotApplied(String reason, String message, boolean retryable, OptionalInt index) implements TxnOutcome {
        /** For {@code INTEGER_OUT_OF_RANGE}: when the counter expires, if it has a TTL. */
        public Optional<Instant> expiresAt() {
            return OutcomeDetails.of(this).expiresAt();
        }
    }

    /** Either all operations take effect, now or later, or none does. Another call can apply it twice, but {@link #resend} cannot. */
    record Unknown(String reason, String message) implements TxnOutcome {
        /**
         * Sends the same request again, with its idempotency key. It is applied at most once, after any delay. Blocks.
         *
         * @throws IllegalStateException if no client has returned this outcome
         */
        public TxnOutcome resend(Duration timeout) {
            RequestOptions.checkTimeout(timeout);
            var resend = OutcomeDetails.of(this).resend();
            if (resend == null) {
                throw new IllegalStateException("this outcome has no request, because no client has returned it");
            }
            return resend.apply(timeout).join();
        }
    }
}
