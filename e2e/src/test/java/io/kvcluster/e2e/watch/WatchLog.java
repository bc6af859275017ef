package io.kvcluster.e2e.watch;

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
}
