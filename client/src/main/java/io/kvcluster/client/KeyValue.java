package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Optional;

/**
 * A key and its value, from a prefix read.
 *
 * @param reading the result of a read at quorum; its outcome is {@link GetOutcome.Found}, whose {@link ServedBy} may be
 *     empty
 */
public record KeyValue(ByteString key, Reading reading) {
    public KeyValue {
        reading.requireFound();
    }

    /** Returns the value with its version, context and siblings. */
    public GetOutcome.Found found() {
        return reading.requireFound();
    }

    /** Returns the value; if there are siblings, the newest one. */
    public ByteString value() {
        return found().value();
    }

    /** Returns the version, for use in a {@link Condition.Version}. */
    public long version() {
        return found().version();
    }

    /** Returns the expiry time by the cluster's clock, or empty if the value never expires. */
    public Optional<Instant> expiresAt() {
        return reading.expiresAt();
    }
}
