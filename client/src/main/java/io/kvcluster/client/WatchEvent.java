package io.kvcluster.client;

import com.google.protobuf.ByteString;

/** An event of a {@link Watch}. Events may repeat, and there is no order between keys. */
public sealed interface WatchEvent {
    /**
     * The key has a value.
     *
     * @param reading the result of a linearizable read; its outcome is {@link GetOutcome.Found} with an empty {@link
     *     ServedBy}
     */
    record Put(ByteString key, Reading reading) implements WatchEvent, KeyReading {
        public Put {
            reading.requireFound();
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
