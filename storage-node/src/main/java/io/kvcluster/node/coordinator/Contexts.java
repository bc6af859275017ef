package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.version.Context;
import io.kvcluster.node.version.KeyRecord;
import org.jspecify.annotations.Nullable;

/** Converts records to client results, and causal contexts to and from opaque tokens. */
interface Contexts {
    /** A token that covers every version in the record. */
    byte[] token(Key key, KeyRecord record);

    /** @param nowMillis the HLC time; versions that have expired by then count as deleted */
    Outcome.Read read(Key key, @Nullable KeyRecord record, long nowMillis, Outcome.ServingInfo service);

    sealed interface Parsed {
        /** @param nonMembers the context entries of stores that are not in the ring */
        record Valid(Context context, Context nonMembers) implements Parsed {}

        record Invalid(String why) implements Parsed {}
    }

    /** Decodes a client's token. An empty token is an empty context. */
    Parsed parse(Key key, byte[] token);
}
