package io.kvcluster.node.command;

import org.jspecify.annotations.Nullable;

/** What a client port needs to know about the cluster without sending a request. Thread-safe. */
public interface ClusterState {
    /** Any write that this node forwards to another from now on gets a later timestamp. */
    long hlc();

    /** The time by which values expire. */
    long nowMillis();

    /** The timestamp of the latest write or delete that the read has seen; 0 if there is none. */
    long latestHlc(Outcome.Read read);

    /** Whether it is the secondary of a link. */
    boolean isSecondary();

    /** Returns why a put of this key, or of any key with this prefix, would be refused; null if it would not. */
    Outcome.@Nullable NotApplied writeRestriction(byte[] key);

    /** Keys with the same number share a Raft log, or will soon after their first transaction. -1 if the key's partition shares none. */
    default int replicaSetOf(Key key) {
        return -1;
    }
}
