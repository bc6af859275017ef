package io.kvcluster.node.consensus;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.coordinator.GroupLeaders.Requester;

/** Keeps a leader's reads and writes away from the keys that transactions hold, for one term. Confined to the partition's loop. */
public interface KeyGate {
    /** Returns true once the locks of earlier terms are known. Otherwise refuses the operation, or queues its retry. */
    boolean loadOrQueue(Requester requester, Runnable retry);

    /** Returns false after queueing the retry, which must call this again before it returns. */
    boolean admitOrQueue(Key key, Requester requester, Runnable retry);

    /** Whether the key is known to have no lock. */
    boolean isFree(Key key);

    /** {@link Long#MAX_VALUE} if there is no lock. */
    long oldestLockTimestamp();

    /** @param markerMillis the distance between markers; 0 if no archive needs them */
    void tick(long markerMillis);

    void onTermEnded();
}
