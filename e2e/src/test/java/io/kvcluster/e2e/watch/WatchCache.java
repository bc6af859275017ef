package io.kvcluster.e2e.watch;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A cache built only from watch events, as an application would build it. Not thread-safe. */
public final class WatchCache {
    private final Map<String, Versioned> entries = new HashMap<>();
    /** The keys from before a reset that the list has not confirmed yet. */
    private final Set<String> unconfirmed = new HashSet<>();

    public static Map<String, Versioned> replay(List<Received> events) {
        WatchCache cache = new WatchCache();
        events.forEach(cache::apply);
        return cache.entries;
    }

    private WatchCache() {}

    private void apply(Received event) {
        switch (event) {
            case Received.Put(String key, String value, long version) -> {
                entries.put(key, new Versioned(value, version));
                unconfirmed.remove(key);
            }
            case Received.Delete delete -> entries.remove(delete.key());
            case Received.Disconnected _ -> {}
            case Received.Reset _ -> unconfirmed.addAll(entries.keySet());
            case Received.Synced _ -> {
                unconfirmed.forEach(entries::remove);
                unconfirmed.clear();
            }
        }
    }
}
