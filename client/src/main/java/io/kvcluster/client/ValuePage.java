package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * One page of the keys that start with a prefix, with their values.
 *
 * @param items the items in byte order of their keys; may be empty even if more pages follow
 * @param next the {@code after} argument for the next page; empty on the last page
 */
public record ValuePage(List<KeyValue> items, ByteString next) {
    public ValuePage {
        items = List.copyOf(items);
    }

    /** Returns whether this is the last page. */
    public boolean last() {
        return next.isEmpty();
    }
}
