package io.kvcluster.client.cli;

import io.kvcluster.client.Condition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The condition of a write; one at most. */
final class ConditionOptions {
    @Option(
            names = "--if-version",
            paramLabel = "VERSION",
            description = "Only if the key still has this version; 0: only if it has no value.")
    private @Nullable String version;

    @Option(names = "--if-absent", description = "Only if the key has no value.")
    private boolean absent;

    @Option(names = "--if-exists", description = "Only if the key has a value.")
    private boolean exists;

    /** @throws IllegalArgumentException when the version is none */
    Condition condition() {
        String given = version;
        if (given == null) {
            return exists && !absent ? new Condition.Present() : new Condition.Absent();
        }
        try {
            return new Condition.Version(Long.parseUnsignedLong(given.strip()));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("--if-version is '" + given
                    + "', but must be the version that an answer showed, or 0. In JSON, read .versionString");
        }
    }
}
