package io.kvcluster.e2e.watch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * All events that one watcher received, in order.
 *
 * @param reopened the number of times that the test closed the watch and opened a new one with its token
 * @param failure the error that ended the watch; empty if there was none
 */
public record WatchLog(String name, List<Received> events, int reopened, String failure) {
    public WatchLog {
        events = List.copyOf(events);
    }

    public long count(Class<? extends Received> type) {
        return events.stream().filter(type::isInstance).count();
    }

    /** Returns the number of automatic attempts to reconnect, by the reason of the preceding error. */
    public Map<String, Integer> reconnects() {
        Map<String, Integer> reasons = new TreeMap<>();
        for (Received event : events) {
            if (event instanceof Received.Disconnected(String reason)) {
                reasons.merge(reason, 1, Integer::sum);
            }
        }
        return reasons;
    }

    /** Returns the number of put events between a reset and the next synced event. */
    public long putsDuringLists() {
        long puts = 0;
        boolean listing = false;
        for (Received event : events) {
            listing = event instanceof Received.Reset || (listing && !(event instanceof Received.Synced));
            puts += listing && event instanceof Received.Put ? 1 : 0;
        }
        return puts;
    }

    /** Returns the number of lists after the initial one. */
    public long resets() {
        return Math.max(0, count(Received.Reset.class) - 1);
    }

    /** Returns the number of reconnects that continued from a token, without a list. */
    public long resumes() {
        long resumes = 0;
        boolean established = false;
        boolean listed = false;
        for (Received event : events) {
            if (event instanceof Received.Reset) {
                listed = true;
            } else if (event instanceof Received.Synced) {
                resumes += established && !listed ? 1 : 0;
                established = true;
                listed = false;
            }
        }
        return resumes;
    }

    /** Counts the delete events that have the cached value's version. A key that a Raft group owns can expire with a higher version, which is not counted. */
    public long expiries() {
        Map<String, Long> versions = new HashMap<>();
        long expiries = 0;
        for (Received event : events) {
            if (event instanceof Received.Put put) {
                versions.put(put.key(), put.version());
            } else if (event instanceof Received.Delete delete
                    && Long.valueOf(delete.version()).equals(versions.remove(delete.key()))) {
                expiries++;
            }
        }
        return expiries;
    }

    /** Returns the number of delete events that removed a cached value because of a later write. */
    public long deletions() {
        Map<String, Long> versions = new HashMap<>();
        long deletions = 0;
        for (Received event : events) {
            if (event instanceof Received.Put put) {
                versions.put(put.key(), put.version());
            } else if (event instanceof Received.Delete delete) {
                Long cached = versions.remove(delete.key());
                deletions += cached != null && delete.version() > cached ? 1 : 0;
            }
        }
        return deletions;
    }
}
