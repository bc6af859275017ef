package io.kvcluster.node.replica;

import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.version.Context;
import org.jspecify.annotations.Nullable;

/**
 * A client's put or delete of one key.
 *
 * @param value null for a delete
 * @param context the client's causal context; empty for none
 * @param expiry when the value expires
 * @param queried the highest dots from the version query, which the new timestamp must exceed; empty for none
 * @param nonMembers the context entries of stores that are not in the ring. They are valid only if the record has them
 *     too, which happens when a former member wrote the key
 */
public record ClientWrite(
        byte @Nullable [] value, Context context, Expiry expiry, Context queried, Context nonMembers) {
    /** For a context that contains only current members. */
    public ClientWrite(byte @Nullable [] value, Context context, Expiry expiry, Context found) {
        this(value, context, expiry, found, Context.EMPTY);
    }

    /** The same write with another value, which also supersedes every version in {@code seen}. */
    public ClientWrite withValue(byte @Nullable [] other, Context seen) {
        return new ClientWrite(other, context.merge(seen), expiry, queried, nonMembers);
    }

    /** The same write with the result of the version query. */
    public ClientWrite withQueriedVersions(Context found) {
        return new ClientWrite(value, context, expiry, found, nonMembers);
    }
}
