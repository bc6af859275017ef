package io.kvcluster.node.redis;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.BitSet;

/** A pattern of KEYS and MATCH. A match takes one step per byte, whatever the pattern is. Immutable. */
public final class Glob {
    public static final Glob ALL = new Glob(new byte[] {'*'});

    private static final int MAX_BYTES = 4096;

    private final byte[] literalPrefix;

    /** The states are bit sets, in which bit n means that the first n elements of the pattern have matched. */
    private final int words;

    /** For each byte, the states that it leads to from their predecessors. */
    private final long[][] advances = new long[256][];

    /** The states that a star follows, and that any byte therefore keeps. */
    private final long[] starred;

    private int elements;

    /** @throws ReplyException if the pattern is too long */
    public Glob(byte[] pattern) {
        if (pattern.length > MAX_BYTES) {
            throw ReplyException.limit("the pattern has " + pattern.length + " bytes", MAX_BYTES);
        }
        words = pattern.length / Long.SIZE + 1;
        starred = new long[words];
        Arrays.setAll(advances, _ -> new long[words]);
        ByteArrayOutputStream prefix = new ByteArrayOutputStream();
        boolean literal = true;
        for (int at = 0; at < pattern.length; at++) {
            BitSet accepted = new BitSet(256);
            literal &= pattern[at] != '*' && pattern[at] != '?' && pattern[at] != '[';
            switch (pattern[at]) {
                case '*' -> {
                    starred[elements / Long.SIZE] |= 1L << elements;
                    continue;
                }
                case '?' -> accepted.set(0, 256);
                case '[' -> at = readClass(pattern, at + 1, accepted);
                default -> {
                    at += pattern[at] == '\\' && at + 1 < pattern.length ? 1 : 0;
                    accepted.set(pattern[at] & 0xff);
                }
            }
            if (literal) {
                prefix.write(pattern[at]);
            }
            elements++;
            accepted.stream().forEach(value -> advances[value][elements / Long.SIZE] |= 1L << elements);
        }
        literalPrefix = prefix.toByteArray();
    }

    /** Returns the position of the closing bracket. A class without one ends with the pattern. */
    private static int readClass(byte[] pattern, int from, BitSet accepted) {
        boolean negated = from < pattern.length && pattern[from] == '^';
        int at = negated ? from + 1 : from;
        for (; at < pattern.length && pattern[at] != ']'; at++) {
            if (pattern[at] == '\\' && at + 1 < pattern.length) {
                accepted.set(pattern[++at] & 0xff);
            } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
                int first = pattern[at] & 0xff;
                int last = pattern[at + 2] & 0xff;
                accepted.set(Math.min(first, last), Math.max(first, last) + 1);
                at += 2;
            } else {
                accepted.set(pattern[at] & 0xff);
            }
        }
        if (negated) {
            accepted.flip(0, 256);
        }
        return at;
    }

    /** Every match starts with these bytes. */
    public byte[] literalPrefix() {
        return literalPrefix;
    }

    /** The cost of compiling it and of matching texts of this total length, for {@link Workspace#addWork}. */
    long work(long textBytes) {
        return (long) advances.length * (words + elements) + words * textBytes;
    }

    public boolean matches(byte[] text) {
        long[] states = new long[words];
        states[0] = 1;
        for (byte next : text) {
            long[] advance = advances[next & 0xff];
            long carry = 0;
            for (int i = 0; i < words; i++) {
                long before = states[i];
                states[i] = ((before << 1 | carry) & advance[i]) | (before & starred[i]);
                carry = before >>> (Long.SIZE - 1);
            }
        }
        return (states[elements / Long.SIZE] & 1L << elements) != 0;
    }
}
