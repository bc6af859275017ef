package io.kvcluster.ring;

/**
 * Maps keys to partitions. The partition is the top log2(partitions) bits of the first half of murmur3_128 (x64, seed
 * 0) of the key.
 *
 * <p>The mapping must never change, because stored keys would become unreachable. Golden vectors in the tests pin it.
 */
public final class Partitioner {
    public static final int MIN_PARTITIONS = 8;
    public static final int MAX_PARTITIONS = 1024;

    private Partitioner() {}

    /**
     * Returns the partition of a key, from 0 to {@code partitions - 1}.
     *
     * @param partitions a power of two from {@value #MIN_PARTITIONS} to {@value #MAX_PARTITIONS}
     * @throws IllegalArgumentException if the partition count is invalid
     */
    public static int partition(byte[] key, int partitions) {
        if (!isPartitionCount(partitions)) {
            throw new IllegalArgumentException("partitions is " + partitions + ", but must be a power of two in "
                    + MIN_PARTITIONS + ".." + MAX_PARTITIONS);
        }
        return (int) (hash(key) >>> (Long.SIZE - Integer.numberOfTrailingZeros(partitions)));
    }

    /** Returns the first 64 bits of murmur3_128, from which {@link #partition} is derived. */
    public static long hash(byte[] key) {
        return Murmur3.hash(key);
    }

    public static boolean isPartitionCount(int partitions) {
        return partitions >= MIN_PARTITIONS && partitions <= MAX_PARTITIONS && Integer.bitCount(partitions) == 1;
    }
}
