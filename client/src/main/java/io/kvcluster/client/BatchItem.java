package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Duration;

/** One operation of a batch. */
public sealed interface BatchItem {
    ByteString key();

    record Get(ByteString key) implements BatchItem {}

    /** @param context, ttl as in {@link RequestOptions} */
    record Put(ByteString key, ByteString value, ByteString context, Duration ttl) implements BatchItem {
        public Put {
            RequestOptions.ttlMillis(ttl);
        }

        public Put(ByteString key, ByteString value) {
            this(key, value, ByteString.EMPTY, Duration.ZERO);
        }
    }

    record Delete(ByteString key, ByteString context) implements BatchItem {
        public Delete(ByteString key) {
            this(key, ByteString.EMPTY);
        }
    }

    /**
     * A write that is applied only if the condition holds of its key; else it ends as {@link WriteOutcome.NotApplied} with the reason {@code
     * VERSION_MISMATCH}. {@link KvClient#conditionalBatch} also returns the current version.
     */
    record If(Condition condition, BatchItem write) implements BatchItem {
        public If {
            if (write instanceof Get || write instanceof If) {
                throw new IllegalArgumentException("a condition is for a put or a delete, not for " + write);
            }
        }

        @Override
        public ByteString key() {
            return write.key();
        }
    }
}
