package io.kvcluster.e2e.watch;

import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The delete events that removed a cached value, by cause. The expiry of a key that a Raft group owns has a higher version than its value.
 * So it counts as a deletion if a client also deleted that key at any time.
 */
record Removals(long deletions, long expiries) {
    static Removals of(WatchLog log, List<History> writes) {
        Set<String> deletedByClients = writes.stream()
                .flatMap(history -> history.operations().stream())
                .filter(operation -> operation.action() instanceof Action.Delete)
                .map(Operation::key)
                .collect(Collectors.toSet());
        Map<String, Long> versions = new HashMap<>();
        long deletions = 0;
        long expiries = 0;
        for (Received event : log.events()) {
            if (event instanceof Received.Put put) {
                versions.put(put.key(), put.version());
            } else if (event instanceof Received.Delete(String key, long version)) {
                Long cached = versions.remove(key);
                if (cached == null) {
                    continue;
                }
                if (cached == version || !deletedByClients.contains(key)) {
                    expiries++;
                } else {
                    deletions++;
                }
            }
        }
        return new Removals(deletions, expiries);
    }
}
