package io.kvcluster.client.cli;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Condition;
import io.kvcluster.client.Txn;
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

    @Option(names = "--if-value", paramLabel = "VALUE", description = "Write only if the key has exactly this value.")
    private @Nullable String value;

    /** Whether only a transaction can express the condition. */
    boolean comparesValue() {
        return value != null;
    }

    Txn.Builder addTo(Txn.Builder txn, ByteString key, boolean base64) {
        if (value != null) {
            return txn.ifValue(key, ByteString.copyFrom(Outcomes.bytes(value, base64)));
        }
        return switch (condition()) {
            case Condition.Version(long expected) -> txn.ifVersion(key, expected);
            case Condition.Absent _ -> txn.ifAbsent(key);
            case Condition.Present _ -> txn.ifPresent(key);
        };
    }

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
