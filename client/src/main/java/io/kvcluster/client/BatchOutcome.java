package io.kvcluster.client;

import java.util.Optional;

/**
 * The result of one item of {@link KvClient#conditionalBatch}.
 *
 * @param outcome as {@link KvClient#batch} returns it; a mismatch is a {@link WriteOutcome.NotApplied} with reason {@code VERSION_MISMATCH}
 * @param mismatch present if the item's condition did not hold; it has the key's current version
 */
public record BatchOutcome(Outcome outcome, Optional<ConditionalOutcome.Mismatch> mismatch) {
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
