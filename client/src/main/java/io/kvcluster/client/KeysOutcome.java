package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.util.List;

/** The outcome of listing one page of the keys in a single replica. */
public sealed interface KeysOutcome {
    /**
     * @param keys the keys in byte order, including deleted and expired ones
     * @param last whether this is the last page
     */
    record Page(List<ByteString> keys, boolean last) implements KeysOutcome {
        public Page {
            keys = List.copyOf(keys);
        }
    }

    /** The listing failed. The reason is as in {@link GetOutcome.Failed}. */
    record Failed(String reason, String message) implements KeysOutcome {}
}
