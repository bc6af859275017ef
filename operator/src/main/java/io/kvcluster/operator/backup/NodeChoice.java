package io.kvcluster.operator.backup;

import io.kvcluster.operator.nodeadmin.NodeTarget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that runs a cluster's backups and retention. The work is in that node's memory, so the choice changes
 * only when the node stops serving or keeps failing.
 */
final class NodeChoice {
    private static final int MAX_FAILURES = 3;

    private @Nullable NodeTarget chosen;
    private int failures;

    NodeTarget of(List<NodeTarget> candidates) {
        int index = chosen == null ? -1 : candidates.indexOf(chosen);
        if (index < 0 || failures >= MAX_FAILURES) {
            index = (index + 1) % candidates.size();
            failures = 0;
        }
        chosen = candidates.get(index);
        return chosen;
    }

    void advanced() {
        failures = 0;
    }

    void failed() {
        failures++;
    }
}
