package io.kvcluster.client.cli;

import io.kvcluster.client.Condition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The mutually exclusive options that make a write conditional. */
final class ConditionOptions {
    @Option(
            names = "--if-version",
            paramLabel = "VERSION",
            description =
                    "Write only if the key has this version. Version 0 means that the key has no value. Conditional writes always use level strong.")
    private @Nullable String version;

    @Option(names = "--if-absent", description = "Write only if the key has no value.")
    private boolean absent;

    @Option(names = "--if-exists", description = "Write only if the key has a value.")
    private boolean exists;

    /** @throws IllegalArgumentException if the version is not an unsigned 64-bit integer */
    Condition condition() {
        String given = version;
        if (given == null) {
            return exists && !absent ? new Condition.Present() : new Condition.Absent();
        }
        try {
            return new Condition.Version(Long.parseUnsignedLong(given.strip()));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("--if-version is '" + given
                    + "', but must be a version from an earlier response, or 0. In JSON, read .versionString");
        }
    }
}
