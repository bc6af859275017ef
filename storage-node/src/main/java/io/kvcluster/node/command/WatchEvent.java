package io.kvcluster.node.command;

/** An event of a watch. {@code WatchEvent} in kv.proto describes the meaning of each type. */
public sealed interface WatchEvent {
    /** @param read has at least one live version */
    record Put(Key key, Outcome.Read read) implements WatchEvent {}

    /** @param version of the delete or the expired value; 0 if it is already collected */
    record Delete(Key key, long version) implements WatchEvent {}

    record Reset(String token) implements WatchEvent {}

    record Synced(String token) implements WatchEvent {}

    record Progress(String token) implements WatchEvent {}
}
