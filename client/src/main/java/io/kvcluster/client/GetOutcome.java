package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.util.List;

/** The outcome of a read. */
public sealed interface GetOutcome extends Outcome {
    /**
     * The key has a value.
     *
     * @param value the value; if there are siblings, the newest one
     * @param version the version of the value, for use in a {@link Condition.Version}
     * @param context the causal context; pass it to {@link RequestOptions#after} for a write that replaces these values
     * @param siblings all concurrent values, newest first; empty if there is only one value
     */
    record Found(ByteString value, long version, ByteString context, List<Sibling> siblings, ServedBy servedBy)
            implements GetOutcome {
        public Found {
            siblings = List.copyOf(siblings);
        }
    }

    /**
     * The key has no value: it was never written, was deleted, or has expired.
     *
     * @param context the causal context, as in {@link Found}; empty if the key was never written
     */
    record NotFound(ByteString context) implements GetOutcome {}

    /**
     * The read was rejected or did not succeed within the timeout.
     *
     * @param reason the name of a {@link ClientReason} or of the server's {@code Reason}
     * @param message a description for humans; its wording may change
     * @param retryable whether the same request may succeed later
     */
    record Failed(String reason, String message, boolean retryable) implements GetOutcome {}

    /** One of several concurrent values. */
    record Sibling(ByteString value, long version, boolean deleted) {}
}
