package io.kvcluster.e2e.traffic;

import io.kvcluster.client.WriteOutcome;
import java.util.Optional;

/**
 * An acknowledged write.
 *
 * @param version the version, which orders the writes of a key
 * @param value the {@link SizedValues label} of the value; empty for a delete
 */
public record Acknowledged(long version, String value) {
    public static Optional<Acknowledged> of(WriteOutcome outcome, String value) {
        return outcome instanceof WriteOutcome.Applied applied
                ? Optional.of(new Acknowledged(applied.version(), value))
                : Optional.empty();
    }

    public boolean isDelete() {
        return value.isEmpty();
    }

    public Acknowledged newer(Acknowledged other) {
        return other.version > version ? other : this;
    }
}
