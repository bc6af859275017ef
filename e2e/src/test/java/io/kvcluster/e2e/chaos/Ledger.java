package io.kvcluster.e2e.chaos;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The values that each key may have: the last acknowledged one, and one alternative after a permitted loss or an unacknowledged write. */
final class Ledger {
    /** The value of a key that does not exist. */
    static final String ABSENT = "";

    private record Entry(String value, String alternative, boolean allowsAlternative) {}

    private final Map<String, Entry> entries = new TreeMap<>();

    void acknowledged(String key, String value) {
        entries.put(key, new Entry(value, entries.containsKey(key) ? latest(key) : ABSENT, false));
    }

    /** Allows the last write of each key to be lost. */
    void mayLose(Collection<String> keys) {
        for (String key : keys) {
            entries.compute(key, (_, entry) -> new Entry(entry.value(), entry.alternative(), true));
        }
    }

    /** Allows each key to have the value of a write that is not acknowledged yet. */
    void mayChange(Collection<String> keys, String value) {
        for (String key : keys) {
            entries.put(key, new Entry(latest(key), value, true));
        }
    }

    List<String> keys() {
        return List.copyOf(entries.keySet());
    }

    String latest(String key) {
        return entries.get(key).value();
    }

    Set<String> allowed(String key) {
        Entry entry = entries.get(key);
        return entry.allowsAlternative()
                ? new HashSet<>(List.of(entry.value(), entry.alternative()))
                : Set.of(entry.value());
    }
}
