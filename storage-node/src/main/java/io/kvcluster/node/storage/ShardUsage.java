package io.kvcluster.node.storage;

import io.kvcluster.node.storage.log.Location;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts the keys per partition and the live bytes per segment of one shard's index. Confined to the shard's loop. */
final class ShardUsage {
    private final Map<Integer, Long> keys = new HashMap<>();
    /** Each value is a one-element array, updated in place to avoid boxing: every write changes two counters. */
    private final Map<Integer, long[]> liveBytes = new HashMap<>();

    /**
     * @param keys by partition
     * @param liveBytes by segment
     */
    ShardUsage(Map<Integer, Long> keys, Map<Integer, Long> liveBytes) {
        this.keys.putAll(keys);
        liveBytes.forEach((segment, bytes) -> this.liveBytes.put(segment, new long[] {bytes}));
    }

    ShardUsage() {
        this(Map.of(), Map.of());
    }

    void recordPut(int partition, @Nullable Location before, Location after) {
        adjustLiveBytes(after, 1);
        if (before == null) {
            keys.merge(partition, 1L, Long::sum);
        } else {
            adjustLiveBytes(before, -1);
        }
    }

    void recordRemoval(int partition, Location before) {
        adjustLiveBytes(before, -1);
        keys.merge(partition, -1L, Long::sum);
    }

    private void adjustLiveBytes(Location at, int sign) {
        long[] bytes = liveBytes.computeIfAbsent(at.segment(), absent -> new long[1]);
        bytes[0] += (long) sign * at.bytes();
        if (bytes[0] == 0) {
            liveBytes.remove(at.segment());
        }
    }

    long keys(int partition) {
        return keys.getOrDefault(partition, 0L);
    }

    long keys() {
        return keys.values().stream().mapToLong(Long::longValue).sum();
    }

    Map<Integer, Long> liveBytes() {
        Map<Integer, Long> copy = HashMap.newHashMap(liveBytes.size());
        liveBytes.forEach((segment, bytes) -> copy.put(segment, bytes[0]));
        return copy;
    }

    Map<Integer, Long> keysByPartition() {
        return new TreeMap<>(keys);
    }
}
