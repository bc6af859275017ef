package io.kvcluster.client;

import com.google.protobuf.ByteString;

/** The outcome of a put or a delete. */
public sealed interface WriteOutcome extends Outcome {
    /** Whether an earlier request with the same idempotency key had this outcome, so that this call changed nothing. */
    default boolean replayed() {
        return OutcomeDetails.of(this).replayed();
    }

    /**
     * The write was acknowledged at its consistency level.
     *
     * @param version the version of the write; at {@code quorum} and {@code all}, later writes to the key have higher
     *     versions
     * @param context the causal context; pass it to {@link RequestOptions#after} for a write that replaces this one
     */
    record Applied(long version, ByteString context, ServedBy servedBy) implements WriteOutcome {}

    /**
     * The write was not applied and never will be.
     *
     * @param reason the name of a {@link ClientReason} or of the server's {@code Reason}
     * @param message a description for humans; its wording may change
     * @param retryable whether the same request may succeed later
     */
    record NotApplied(String reason, String message, boolean retryable) implements WriteOutcome {}

    /**
     * The write may have been applied, or may still be applied later. A subsequent read can confirm that it was
     * applied, but cannot rule it out.
     */
    record Unknown(String reason, String message) implements WriteOutcome {}
}
