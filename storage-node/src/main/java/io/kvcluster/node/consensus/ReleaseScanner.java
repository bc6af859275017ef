package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.replica.RaftStateMachine;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Scans incrementally for deleted keys that the leader can release to leaderless quorums. Confined to the partition's
 * loop.
 */
final class ReleaseScanner {
    private static final int ROWS = 256;

    private final RaftStateMachine copy;
    private final Consumer<Key> release;
    private Optional<Key> after = Optional.empty();
    /** The watermark of the current scan. */
    private long watermark;
    /** The watermark of the last completed scan. */
    private long scannedWatermark;

    ReleaseScanner(RaftStateMachine copy, Consumer<Key> release) {
        this.copy = copy;
        this.release = release;
    }

    void scanNextPage() {
        if (after.isEmpty()) {
            watermark = copy.repairedUpTo();
        }
        if (copy.releasable() == 0 || watermark <= scannedWatermark) {
            return;
        }
        RaftStateMachine.Releasable page = copy.releasable(after, ROWS);
        page.keys().forEach(release);
        after = page.next();
        if (after.isEmpty()) {
            scannedWatermark = watermark;
        }
    }
}
