package io.kvcluster.client;

import io.kvcluster.proto.kv.GetResponse;
import java.time.Instant;
import java.util.Optional;

/**
 * The result of one item of {@link KvClient#conditionalBatch}.
 *
 * @param outcome as {@link KvClient#batch} returns it; a mismatch is a {@link WriteOutcome.NotApplied} with reason {@code VERSION_MISMATCH}
 * @param mismatch present if the item's condition did not hold; it has the key's current version
 * @param expiresAt of a value that was read; empty if it never expires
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
                item instanceof BatchItem.Get ? Messages.notRead(failure) : Messages.notWritten(failure),
                failure.isMismatch()
                        ? Optional.of(new ConditionalOutcome.Mismatch(failure.version()))
                        : Optional.empty());
    }
}
