package io.kvcluster.client.cli;

import com.google.common.base.Suppliers;
import io.kvcluster.client.RequestOptions;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --idempotency-key} of the commands that make one write. */
final class IdempotencyOption {
    @Option(
            names = "--idempotency-key",
            paramLabel = "ID",
            description =
                    "Make the command safe to repeat: for 10 minutes, the same command with the same ID returns the first outcome and changes nothing. ID has 1 to 64 characters, such as a UUID. The write uses level strong.")
    private @Nullable String key;

    private final Supplier<String> randomKey =
            Suppliers.memoize(() -> UUID.randomUUID().toString());

    /** A transaction always has a key, so that the user can repeat it after an unknown outcome. */
    String ofTransaction() {
        return key == null ? randomKey.get() : key;
    }

    boolean isSet() {
        return key != null;
    }

    RequestOptions applyTo(RequestOptions options) {
        return key == null ? options : options.idempotent(key);
    }
}
