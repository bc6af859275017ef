package io.kvcluster.node.backup;

import org.jspecify.annotations.Nullable;

/** The state of one partition that this node archives. */
final class Assignment {
    final long assignedMillis;

    /** False until the archive was searched for a chain to continue. */
    boolean searched;

    @Nullable Chain chain;

    long uploadedFloor;

    /** The newest uploaded round. */
    Chunk.Round uploaded = Chunk.Round.NONE;

    /** Objects that were written earlier may be damaged. */
    long damagedBeforeMillis;

    Assignment(long assignedMillis) {
        this.assignedMillis = assignedMillis;
    }
}
