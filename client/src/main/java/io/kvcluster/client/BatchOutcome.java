package io.kvcluster.client;

import io.kvcluster.proto.kv.GetResponse;
import java.time.Instant;
import java.util.Optional;

/**
 * The result of one item of {@link KvClient#conditionalBatch}.
 *
 * @param outcome the outcome that {@link KvClient#batch} would return; a failed condition is a {@link
 *     WriteOutcome.NotApplied} with reason {@code VERSION_MISMATCH}
 * @param mismatch the key's current version, present only if the item's condition was not met
 * @param expiresAt the expiry of the value that was read; empty if it never expires
 */
public record BatchOutcome(
        Outcome outcome, Optional<ConditionalOutcome.Mismatch> mismatch, Optional<Instant> expiresAt) {
    BatchOutcome(Outcome outcome, Optional<ConditionalOutcome.Mismatch> mismatch) {
        this(outcome, mismatch, Optional.empty());
    }

    static BatchOutcome found(GetResponse response) {
        return new BatchOutcome(
                Messages.found(response), Optional.empty(), Reading.instant(response.getExpiresAtMillis()));
    }

    static BatchOutcome of(Outcome outcome) {
        return new BatchOutcome(outcome, Optional.empty());
    }

    static BatchOutcome failed(BatchItem item, CallFailure failure) {
        return new BatchOutcome(
                item instanceof BatchItem.Get ? Messages.readFailure(failure) : Messages.writeFailure(failure),
                failure.isMismatch()
                        ? Optional.of(new ConditionalOutcome.Mismatch(failure.version()))
                        : Optional.empty());
    }
}
