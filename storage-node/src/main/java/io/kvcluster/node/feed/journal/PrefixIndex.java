package io.kvcluster.node.feed.journal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Finds the values whose prefixes match a key, in logarithmic time. Not thread-safe. */
final class PrefixIndex<V> {
    private final TreeMap<byte[], Set<V>> byPrefix = new TreeMap<>(Arrays::compareUnsigned);

    boolean isEmpty() {
        return byPrefix.isEmpty();
    }

    void add(byte[] prefix, V value) {
        byPrefix.computeIfAbsent(prefix, _ -> new LinkedHashSet<>(2)).add(value);
    }

    void remove(byte[] prefix, V value) {
        Set<V> values = byPrefix.get(prefix);
        if (values != null && values.remove(value) && values.isEmpty()) {
            byPrefix.remove(prefix);
        }
    }

    /** Returns a new list, or an empty immutable one. */
    List<V> matching(byte[] key) {
        List<V> found = List.of();
        Map.Entry<byte[], Set<V>> entry = byPrefix.floorEntry(key);
        while (entry != null) {
            byte[] prefix = entry.getKey();
            int common = Arrays.mismatch(prefix, key);
            if (common < 0 || common == prefix.length) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                found.addAll(entry.getValue());
                entry = byPrefix.lowerEntry(prefix);
            } else {
                // Every remaining match is a prefix of the common part.
                entry = byPrefix.floorEntry(Arrays.copyOf(key, common));
            }
        }
        return found;
    }
}
