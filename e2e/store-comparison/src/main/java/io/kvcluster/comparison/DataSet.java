package io.kvcluster.comparison;

import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The keys and values of one contender. By default, there are 20,000 keys with a Zipfian distribution and 1 KiB values.
 * A contender named {@code STORE@KEYS} has that many UUID keys, chosen uniformly, with values of 128 bytes.
 * {@code STORE@KEYSxBYTES} also sets the value size.
 *
 * <p>The contenders of one cluster share their keys, so that the cluster caches as many keys as the other stores do.
 * Only {@code strong} has keys of its own, because they stay Raft-owned.
 */
record DataSet(String name, int keys, int valueBytes, boolean uniform) {
    static DataSet of(String contender) {
        String[] parts = contender.split("@");
        if (parts.length == 1) {
            return new DataSet(contender, 20_000, 1_024, false);
        }
        String[] sizes = parts[1].split("x");
        return new DataSet(
                contender, Integer.parseInt(sizes[0]), sizes.length == 1 ? 128 : Integer.parseInt(sizes[1]), true);
    }

    String store() {
        return name.split("@")[0];
    }

    private String prefix() {
        return name.contains(":strong") ? "strong/" : "shared/";
    }

    String key(int number) {
        if (!uniform) {
            return prefix() + number;
        }
        SplittableRandom random = new SplittableRandom((long) prefix().hashCode() << Integer.SIZE | number);
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    /** Returns the size of all keys and values. */
    long bytes() {
        return (long) keys * (key(keys - 1).length() + valueBytes);
    }
}
