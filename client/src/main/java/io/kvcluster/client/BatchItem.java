package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Duration;

/** One operation of a {@link KvClient#batch}. */
public sealed interface BatchItem {
    ByteString key();

    /** Reads a key. */
    record Get(ByteString key) implements BatchItem {}

    /**
     * Writes a value. The constructor throws {@link IllegalArgumentException} if the TTL is out of range.
     *
     * @param context the causal context of an earlier response for the key, or empty
     * @param ttl the time to live, from 1 ms to 3650 days, or zero for no expiry
     */
    record Put(ByteString key, ByteString value, ByteString context, Duration ttl) implements BatchItem {
        public Put {
            RequestOptions.ttlMillis(ttl);
        }

        public Put(ByteString key, ByteString value) {
            this(key, value, ByteString.EMPTY, Duration.ZERO);
        }
    }

    /** Deletes a key. The context has the same effect as in {@link KvClient#delete}. */
    record Delete(ByteString key, ByteString context) implements BatchItem {
        public Delete(ByteString key) {
            this(key, ByteString.EMPTY);
        }
    }

    /**
     * A conditional put or delete. If the condition is not met, the outcome is {@link WriteOutcome.NotApplied} with
     * reason {@code VERSION_MISMATCH}. {@link KvClient#conditionalBatch} also returns the current version.
     *
     * @param write a {@link Put} or a {@link Delete}; any other item causes an {@link IllegalArgumentException}
     */
    record If(Condition condition, BatchItem write) implements BatchItem {
        public If {
            if (write instanceof Get || write instanceof If) {
                throw new IllegalArgumentException(
                        "a condition requires a put or a delete, but the operation is " + write);
            }
        }

        @Override
        public ByteString key() {
            return write.key();
        }
    }
}
