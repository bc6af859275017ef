package io.kvcluster.node.storage.log;

import java.util.HashMap;
import java.util.Map;

/**
 * A compact summary of a segment, about two bytes per key, that can prove that the segment has no older entry of a key.
 * Immutable once built.
 *
 * <p>It consists of a Bloom filter of the keys and the LSN range per entry type and {@link EntryType#summaryKey}. With 16
 * bits and 8 probes per key, the filter has 6 false positives in 10,000. A false positive only retains an entry for
 * longer.
 */
public final class SegmentSummary implements EntryVisitor {
    private static final int BITS_PER_KEY = 16;
    private static final int PROBES = 8;
    private static final int RANGE_BYTES = 72;
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private final long[] bits;
    private final Map<EntryType, Map<Long, Range>> ranges = new HashMap<>();

    private static final class Range {
        private long first = Long.MAX_VALUE;
        private long last;
    }

    /** @param entries upper bound on the number of entries */
    public SegmentSummary(long entries) {
        this.bits = new long[(int) Math.max(1, (entries * BITS_PER_KEY + Long.SIZE - 1) / Long.SIZE)];
    }

    /** Hashes a partition and key. The result is the same in every process. */
    public static long hash(int partition, byte[] key) {
        long hash = mix(partition + GOLDEN);
        long word = key.length;
        for (int i = 0; i < key.length; i++) {
            word = word << Byte.SIZE | (key[i] & 0xff);
            if (i % Long.BYTES == Long.BYTES - 1) {
                hash = mix(hash * GOLDEN + word);
                word = 0;
            }
        }
        return mix(hash * GOLDEN + word);
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    @Override
    public void visit(IndexedEntry entry) {
        Range range = ranges.computeIfAbsent(entry.type(), absent -> new HashMap<>())
                .computeIfAbsent(entry.type().summaryKey(entry), absent -> new Range());
        range.first = Math.min(range.first, entry.lsn());
        range.last = Math.max(range.last, entry.lsn());
        if (entry.type().needsShadow(entry)) {
            add(hash(entry.partition(), entry.key()));
        }
    }

    long heapBytes() {
        return (long) Long.BYTES * bits.length
                + RANGE_BYTES * ranges.values().stream().mapToLong(Map::size).sum();
    }

    private void add(long hash) {
        for (int probe = 0; probe < PROBES; probe++) {
            int bit = bit(hash, probe);
            bits[bit / Long.SIZE] |= 1L << bit;
        }
    }

    private int bit(long hash, int probe) {
        long spread = mix(hash + probe * GOLDEN);
        return (int) Math.unsignedMultiplyHigh(spread, (long) bits.length * Long.SIZE);
    }

    /**
     * Returns false if the segment definitely has no entry for the key that {@linkplain EntryType#needsShadow needs a shadow}.
     *
     * @param hash the result of {@link #hash}
     */
    public boolean mayContain(long hash) {
        for (int probe = 0; probe < PROBES; probe++) {
            int bit = bit(hash, probe);
            if ((bits[bit / Long.SIZE] & (1L << bit)) == 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the lowest LSN for this type and {@link EntryType#summaryKey}, or {@code Long.MAX_VALUE} if there is none. */
    public long firstLsn(EntryType type, long summaryKey) {
        Range range = ranges.getOrDefault(type, Map.of()).get(summaryKey);
        return range == null ? Long.MAX_VALUE : range.first;
    }

    /** Returns the highest LSN for this type and {@link EntryType#summaryKey}, or 0 if there is none. */
    public long lastLsn(EntryType type, long summaryKey) {
        Range range = ranges.getOrDefault(type, Map.of()).get(summaryKey);
        return range == null ? 0 : range.last;
    }
}
