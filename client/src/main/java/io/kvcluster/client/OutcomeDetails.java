package io.kvcluster.client;

import com.google.common.collect.MapMaker;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What few outcomes have besides their components. A new component would break the record patterns of existing programs.
 *
 * @param resend sends the request again with the given timeout
 */
record OutcomeDetails(
        boolean replayed,
        Optional<Instant> expiresAt,
        @Nullable Function<Duration, CompletableFuture<TxnOutcome>> resend) {
    private static final OutcomeDetails NONE = new OutcomeDetails(false, Optional.empty(), null);

    /** Compares its keys by identity. */
    private static final Map<Object, OutcomeDetails> BY_OUTCOME =
            new MapMaker().weakKeys().makeMap();

    static OutcomeDetails of(Object outcome) {
        return BY_OUTCOME.getOrDefault(outcome, NONE);
    }

    <O> O attachTo(O outcome) {
        if (!equals(NONE)) {
            BY_OUTCOME.put(outcome, this);
        }
        return outcome;
    }
}
