package com.example.kv;

import io.kvcluster.resolver.ConflictResolver;
import java.nio.charset.StandardCharsets;
import java.util.TreeSet;

/**
 * Treats each value as a set of lines, such as the items of a shopping cart, and merges by union. The lines are sorted
 * so that the result is independent of the merge order.
 */
public final class LinesUnion implements ConflictResolver {
    @Override
    public String name() {
        return "lines-union";
    }

    @Override
    public byte[] merge(byte[] key, byte[] left, byte[] right) {
        TreeSet<String> lines = new TreeSet<>();
        add(left, lines);
        add(right, lines);
        return String.join("\n", lines).getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Decodes as ISO 8859-1 so that values that are not valid UTF-8 are preserved. Empty lines are dropped, because a
     * single empty line is indistinguishable from an empty value.
     */
    private static void add(byte[] value, TreeSet<String> lines) {
        new String(value, StandardCharsets.ISO_8859_1)
                .lines()
                .filter(line -> !line.isEmpty())
                .forEach(lines::add);
    }
}
