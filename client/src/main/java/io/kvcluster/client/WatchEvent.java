package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Optional;

/** An event of a {@link Watch}. Events may repeat, and there is no order between keys. */
public sealed interface WatchEvent {
    /**
     * The key has a value.
     *
     * @param reading the result of a linearizable read; its outcome is {@link GetOutcome.Found} with an empty {@link
     *     ServedBy}
     */
    record Put(ByteString key, Reading reading) implements WatchEvent {
        public Put {
            reading.requireFound();
        }

        /** Returns the value with its version, context and siblings. */
        public GetOutcome.Found found() {
            return reading.requireFound();
        }

        /** Returns the value, which is empty with {@link WatchOptions#withoutValues}. */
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

    /**
     * The key was deleted or has expired. The watch may never have reported a value for it.
     *
     * @param version the version of the delete or of the expired value; 0 if it is already collected
     */
    record Delete(ByteString key, long version) implements WatchEvent {}

    /** An event that carries a token for {@link WatchOptions#resuming}. */
    sealed interface Checkpoint extends WatchEvent {
        /** Returns the token that continues after the preceding events. */
        String token();
    }

    /** A list of all current values follows. At the next {@link Synced}, discard the keys that were not sent since. */
    record Reset(String token) implements Checkpoint {}

    /** The watch is established and has caught up. This event also follows each reconnect. */
    record Synced(String token) implements Checkpoint {}

    /** Follows each batch of events, and is sent every 10 s as a keep-alive. */
    record Progress(String token) implements Checkpoint {}
}
