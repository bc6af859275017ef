package io.kvcluster.client.cli;

import com.google.common.base.Suppliers;
import io.kvcluster.client.RequestOptions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options {@code --idempotency-key} and {@code --first-attempt} of the commands that make one write. */
final class IdempotencyOption {
    @Option(
            names = "--idempotency-key",
            paramLabel = "ID",
            description =
                    "Make the command safe to repeat: within spec.idempotencyPeriod, the same command with the same ID returns the first outcome and changes nothing. ID has 1 to 255 characters, such as a UUID. The write uses level strong.")
    private @Nullable String key;

    @Option(
            names = "--first-attempt",
            paramLabel = "TIME",
            description =
                    "With --idempotency-key, the time when the command first ran, such as 2026-05-01T12:00:00Z. A repetition after spec.idempotencyPeriod then fails instead of being applied again.")
    private @Nullable Instant firstAttempt;

    private final Instant started = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    private final Supplier<String> randomKey =
            Suppliers.memoize(() -> UUID.randomUUID().toString());

    /** A transaction always has a key, so that the user can repeat it after an unknown outcome. */
    String ofTransaction() {
        return key == null ? randomKey.get() : key;
    }

    /** Empty if an earlier command may have had the key. */
    Optional<Instant> firstAttempt() {
        return Optional.ofNullable(key == null ? started : firstAttempt);
    }

    boolean isSet() {
        return key != null;
    }

    RequestOptions applyTo(RequestOptions options) {
        if (key == null && firstAttempt != null) {
            throw new IllegalArgumentException("--first-attempt requires --idempotency-key");
        }
        if (key == null) {
            return options;
        }
        return firstAttempt == null ? options.idempotent(key) : options.repeating(key, firstAttempt);
    }

    RequestOptions applyToTransaction(RequestOptions options) {
        return key == null ? applyTo(options).withNewKey(randomKey.get()) : applyTo(options);
    }
}
