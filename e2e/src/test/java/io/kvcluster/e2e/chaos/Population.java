package io.kvcluster.e2e.chaos;

import io.kvcluster.client.Level;
import io.kvcluster.e2e.traffic.Acknowledged;
import io.kvcluster.history.History;
import java.util.Map;

/**
 * Keys with the same kind of use, and the history of their clients.
 *
 * @param levels names every level that its clients use
 * @param newest by key, of the acknowledged writes the one with the greatest version
 */
record Population(String name, Level level, String levels, History history, Map<String, Acknowledged> newest) {
    Population(String name, Level level, History history, Map<String, Acknowledged> newest) {
        this(name, level, level.label(), history, newest);
    }

    boolean isRegister() {
        return level == Level.STRONG || level == Level.QUORUM || level == Level.ALL;
    }
}
