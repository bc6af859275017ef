package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Optional;

/** A key that has a value, from a prefix read or a watch. */
public sealed interface KeyReading permits KeyValue, WatchEvent.Put {
    /** Returns the key. */
    ByteString key();

    /** Returns the result of the read, whose outcome is {@link GetOutcome.Found}. */
    Reading reading();

    /** Returns the value with its version, context and siblings. */
    default GetOutcome.Found found() {
        return reading().requireFound();
    }

    /** Returns the value; if there are siblings, the newest one. Empty with {@link WatchOptions#withoutValues}. */
    default ByteString value() {
        return found().value();
    }

    /** Returns the version, for use in a {@link Condition.Version}. */
    default long version() {
        return found().version();
    }

    /** Returns the expiry time by the cluster's clock, or empty if the value never expires. */
    default Optional<Instant> expiresAt() {
        return reading().expiresAt();
    }
}
