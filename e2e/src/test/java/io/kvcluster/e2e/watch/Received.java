package io.kvcluster.e2e.watch;

/** A watch event, independent of the protocol that delivered it. */
public sealed interface Received {
    record Put(String key, String value, long version) implements Received {}

    /** @param version 0 if the tombstone was already collected */
    record Delete(String key, long version) implements Received {}

    record Reset() implements Received {}

    record Synced() implements Received {}

    /** The Java client lost its stream, or failed to open one, and tries again. */
    record Disconnected(String reason) implements Received {}
}
