package io.kvcluster.node.consensus;

import io.kvcluster.raft.Term;
import org.jspecify.annotations.Nullable;

/** Raft events for metrics and logs. Called on core loops; must be fast. */
public interface GroupEvents {
    /** This store joined the partition's group. */
    default void joined(int partition) {}

    /** This store left the partition's group. */
    default void left(int partition) {}

    /** @param leader null if no leader is known */
    default void leaderChanged(int partition, @Nullable String leader, Term term) {}

    /** A key was promoted to the group. */
    default void keyPromoted(int partition) {}

    /** This replica started a state transfer. */
    default void stateTransferStarted(int partition) {}

    GroupEvents NONE = new GroupEvents() {};
}
