package io.kvcluster.e2e.chaos;

import io.kvcluster.client.Level;
import io.kvcluster.e2e.traffic.Acknowledged;
import io.kvcluster.history.History;
import java.util.Map;

/**
 * A set of keys with a common workload, and the history of its clients.
 *
 * @param levels the names of all levels that the clients use
 * @param newest for each key, the acknowledged write with the highest version
 */
record Population(String name, Level level, String levels, History history, Map<String, Acknowledged> newest) {
    Population(String name, Level level, History history, Map<String, Acknowledged> newest) {
        this(name, level, level.label(), history, newest);
    }

    boolean isRegister() {
        return level == Level.STRONG || level == Level.QUORUM || level == Level.ALL;
    }
}
