package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.SiblingMeta;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** The contents of a cluster over time, as versions by key. A key that is absent or about to expire has the version 0. */
final class Timeline {
    static final long SHORT_TTL_MILLIS = 500;

    private final TreeMap<Long, Map<Key, Long>> states = new TreeMap<>(Map.of(0L, Map.of()));
    private final TreeMap<Long, Long> setBack = new TreeMap<>();

    static Map<Key, Long> versions(Map<Key, SiblingMeta> newest) {
        Map<Key, Long> versions = new TreeMap<>();
        newest.forEach((key, version) -> {
            boolean expires = version.expiryMillis() != 0
                    && version.expiryMillis() - Hlc.millis(version.dot().hlc()) < 10 * SHORT_TTL_MILLIS;
            if (!version.tombstone() && !expires) {
                versions.put(key, version.dot().hlc());
            }
        });
        return versions;
    }

    /** Keeps the times increasing when the wall clocks are set back. */
    void clocksSetBack(long wallMillis, long byMillis) {
        setBack.put(wallMillis, byMillis);
    }

    /** The time of the timeline when the wall clocks show this. */
    long ofWallClock(long wallMillis) {
        return wallMillis + setBack.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The earliest time of the timeline at which the HLC can have had this value. It can be a second ahead. */
    long ofHlc(long hlcMillis) {
        return hlcMillis
                + setBack.headMap(hlcMillis - 1_000).values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
    }

    Map<Key, Long> latest() {
        return states.lastEntry().getValue();
    }

    void set(long millis, Map<Key, Long> contents) {
        states.put(millis, contents);
    }

    void write(long millis, Key key, long version) {
        Map<Key, Long> next = new TreeMap<>(latest());
        next.compute(key, (_, _) -> version == 0 ? null : version);
        set(millis, next);
    }

    /** Asserts that the copy has every key as it was at the given time, or later. */
    void assertCompleteUntil(long millis, Map<Key, Long> copy, String claim) {
        Collection<Map<Key, Long>> allowed =
                states.tailMap(states.floorKey(Math.max(0, millis))).values();
        for (Key key : Sets.union(copy.keySet(), allowed.iterator().next().keySet())) {
            assertThat(copy.getOrDefault(key, 0L))
                    .as("%s: the version of %s", claim, key)
                    .isIn(allowed.stream()
                            .map(state -> state.getOrDefault(key, 0L))
                            .distinct()
                            .toList());
        }
    }
}
