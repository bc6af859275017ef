package io.kvcluster.node.feed;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.ReadRecord;
import org.jspecify.annotations.Nullable;

/** Receives the output of a {@link Feed}, on the feed's loop. */
interface FeedConsumer {
    /** The reason why a feed ended. */
    enum Failure {
        /** The feed cannot continue without a gap. */
        HISTORY_GONE,
        /** No round was completed in time. */
        STALLED,
        /** The consumer is slow, and other feeds need the memory. */
        OUT_OF_MEMORY,
        /** A forced recovery excluded this node. */
        NO_RING
    }

    /** While this is false, the feed starts no reads. It continues after {@link Feed#resume}. */
    boolean isReady();

    /**
     * Delivers one state of a key. The next state of that key follows only after {@code delivered} has run.
     *
     * @param listed the state belongs to the initial list, and is the first of its key
     */
    void deliver(Key key, ReadRecord read, boolean listed, Runnable delivered);

    /** The consumer of the states that a read skips; null if they are not needed. */
    default RecordFeed.@Nullable History history() {
        return null;
    }

    /** The {@link Feed#cursor} has moved past some delivered keys. */
    void onCursorAdvanced();

    /** One partition has completed the current round. */
    default void onPartitionCaughtUp(PartitionCursor partition) {}

    /** Every write that was acknowledged at quorum or above before the feed started has been delivered. */
    void onCaughtUp();

    /** Called about ten times per {@link FeedSettings#pollWait}. */
    void onTick();

    /** The feed is closed. */
    void onFailure(Failure failure);
}
