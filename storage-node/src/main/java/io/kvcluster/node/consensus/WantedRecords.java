package io.kvcluster.node.consensus;

import io.kvcluster.raft.Place;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A state transfer to this replica, needed because the leader has compacted the missing entries. Confined to the
 * partition's loop.
 */
final class WantedRecords {
    /** The delay before another repair session with a leader that has not stored the required entries yet. */
    private static final long AGAIN_NANOS = 100_000_000;

    private final GroupTies ties;
    private final int partition;
    private @Nullable Place wanted;
    private boolean comparesAgain;

    WantedRecords(GroupTies ties, int partition) {
        this.ties = ties;
        this.partition = partition;
    }

    void ask(String leader, Place upTo) {
        wanted = upTo;
        ties.events().copies(partition);
        ties.copies().wanted(partition, leader);
    }

    /**
     * Handles a completed repair session with a leader that had stored the entries up to an index.
     *
     * @param leader supplies the current leader, or null, for a retry
     * @return the position that the transfer reached, or null if it is not complete
     */
    @Nullable Place reached(long itsApplied, Supplier<@Nullable String> leader) {
        Place reached = wanted;
        if (reached != null && itsApplied >= reached.index()) {
            wanted = null;
            return reached;
        }
        if (reached != null && !comparesAgain) {
            comparesAgain = true;
            ties.loop().after(AGAIN_NANOS, () -> {
                comparesAgain = false;
                String now = leader.get();
                if (wanted != null && now != null) {
                    ties.copies().wanted(partition, now);
                }
            });
        }
        return null;
    }
}
