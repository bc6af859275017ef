package io.kvcluster.client;

/** The outcome of a put or delete with a {@link Condition}. */
public sealed interface ConditionalOutcome {
    /** Whether an earlier request with the same idempotency key had this outcome, so that this call changed nothing. */
    default boolean replayed() {
        return OutcomeDetails.of(this).replayed();
    }

    /**
     * Any result other than a mismatch: the write was applied, was rejected for another reason, or has an unknown
     * outcome.
     */
    record Ended(WriteOutcome outcome) implements ConditionalOutcome {}

    /**
     * The condition was not met. The write was not applied and never will be.
     *
     * @param version the key's current version, or 0 if it has no value
     */
    record Mismatch(long version) implements ConditionalOutcome {}
}
