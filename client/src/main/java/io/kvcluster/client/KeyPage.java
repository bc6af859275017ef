package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * One page of the keys that start with a prefix.
 *
 * @param keys the keys in byte order; may be empty even if more pages follow
 * @param next the {@code after} argument for the next page; empty on the last page
 */
public record KeyPage(List<ByteString> keys, ByteString next) {
    public KeyPage {
        keys = List.copyOf(keys);
    }

    /** Returns whether this is the last page. */
    public boolean last() {
        return next.isEmpty();
    }
}
