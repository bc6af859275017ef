package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.proto.kv.Reason;

/**
 * What a read shows about the writes of a key. Two states are equal only if no write came between them.
 *
 * @param version 0 if the key has no value
 * @param context differs even if the key was written and deleted again
 */
public record KeyState(long version, ByteString context) {
    /** @throws IllegalArgumentException if the read has failed */
    public static KeyState of(GetOutcome read) {
        return switch (read) {
            case GetOutcome.Found found -> new KeyState(found.version(), found.context());
            case GetOutcome.NotFound(ByteString context) -> new KeyState(0, context);
            case GetOutcome.Failed _ -> throw new IllegalArgumentException("a failed read shows no state");
        };
    }

    /** Returns whether this error means that the key cannot have conditional writes. */
    public static boolean forbidsConditions(String reason) {
        return reason.equals(Reason.MULTI_WRITER_KEY.name()) || reason.equals(Reason.NEEDS_LAST_WRITER_WINS.name());
    }
}
