package io.kvcluster.node.redis;

import io.kvcluster.node.command.Key;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * What stays the same between the runs of a program, and what the earlier ones have found (ADR 55).
 *
 * @param seed of random numbers; 0 for a program without scripts
 * @param timeMillis the result of TIME; 0 for the time of the run
 * @param keys are held although the scripts do not declare them
 * @param deferred maps the keys that are deleted after the transaction to whether they had a value
 * @param listings by pattern, in which each character stands for one byte
 */
public record Discovery(
        long seed, long timeMillis, List<Key> keys, Map<Key, Boolean> deferred, Map<String, List<Key>> listings) {
    public static final Discovery NONE = of(0);

    /** The keys that a program may delete after its transaction, and separately those that it may list. */
    public static final int MAX_KEYS = 16_384;

    /** The length of their names. */
    public static final int MAX_KEY_BYTES = 1 << 20;

    public static Discovery of(long seed) {
        return new Discovery(seed, 0, List.of(), Map.of(), Map.of());
    }

    public static boolean fits(Collection<Key> keys) {
        return keys.size() <= MAX_KEYS
                && keys.stream().mapToLong(key -> key.bytes().length).sum() <= MAX_KEY_BYTES;
    }
}
