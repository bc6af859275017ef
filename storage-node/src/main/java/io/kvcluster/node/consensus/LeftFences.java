package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.GroupSide;
import java.util.HashSet;
import java.util.Set;

/** Finds keys that remain fenced because their leader failed during the promotion. Confined to its loop. */
final class LeftFences {
    private final Groups.FencedKeys fenced;
    private Set<Key> before = new HashSet<>();
    private Set<Key> now = new HashSet<>();

    LeftFences(Groups.FencedKeys fenced) {
        this.fenced = fenced;
    }

    /** Reports each key that was also fenced in the previous scan. */
    void look(int partition, GroupSide copy) {
        for (Key key : copy.fenced()) {
            now.add(key);
            if (before.contains(key)) {
                fenced.waits(partition, key);
            }
        }
    }

    /** Ends a scan of all partitions. */
    void end() {
        before = now;
        now = new HashSet<>();
    }
}
