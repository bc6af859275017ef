package io.kvcluster.raft;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A replica's behavior in the current term. Methods that can change the role return the next one. */
sealed interface Role permits Follower, Candidate, Leader {
    /** The leader, if known. */
    @Nullable String leader();

    Role tick();

    /** Handles a message of the current term. */
    Role receive(String from, Message message);

    /** A client is waiting for a leader. */
    default Role campaignNow() {
        return this;
    }

    /** See {@link Raft#confirmers}. */
    default @Nullable Set<String> confirmers() {
        return null;
    }

    /** See {@link Raft#isFollowedBy}. */
    default boolean isFollowedBy(String peer, long generation) {
        return false;
    }

    /** A replica with an older log requested a pre-vote. It cannot win, so this replica should campaign soon. */
    default void onStalePreVote() {}

    /** Entries after this index may still be needed by a responsive follower. */
    default long minResponsiveMatchIndex() {
        return Long.MAX_VALUE;
    }

    /** The index up to which every member is known to hold the log durably. */
    default long minMatchIndex() {
        return 0;
    }

    /** The number of entries by which the slowest member lags. */
    default long lag() {
        return 0;
    }

    /** A disk write has completed. */
    default Role persisted() {
        return this;
    }

    /** Messages to and from the peer may have been lost. */
    void linkLost(String peer);

    /** The set of members that warm up has changed. */
    default void warmingUpChanged() {}

    /** Called at the end of every step. */
    default void finishStep() {}

    /** Called when the replica leaves this role. */
    default void onExit() {}

    /** Whether the replica is in contact with a leader. If so, it rejects pre-votes. */
    boolean hasLeaderContact();
}
