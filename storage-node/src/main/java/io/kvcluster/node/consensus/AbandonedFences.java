package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.RaftStateMachine;
import java.util.HashSet;
import java.util.Set;

/** Finds keys that remain fenced because their leader failed during the promotion. Confined to its loop. */
final class AbandonedFences {
    private final RaftGroups.FencedKeys fenced;
    private Set<Key> previous = new HashSet<>();
    private Set<Key> current = new HashSet<>();

    AbandonedFences(RaftGroups.FencedKeys fenced) {
        this.fenced = fenced;
    }

    /** Reports each key that was also fenced in the previous scan. */
    void scan(int partition, RaftStateMachine copy) {
        for (Key key : copy.fencedKeys()) {
            current.add(key);
            if (previous.contains(key)) {
                fenced.onAbandonedFence(partition, key);
            }
        }
    }

    /** Ends a scan of all partitions. */
    void finishScan() {
        previous = current;
        current = new HashSet<>();
    }
}
