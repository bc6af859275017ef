package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.version.KeyRecord;

/** Receives what a replica applies from its Raft log, in log order, on the partition's loop. */
public interface AppliedEntries {
    /** Committed entries may be missing before this point. It is also the first call, and the last. */
    void onGap();

    /** Not called for releases and internal records. */
    void onRecord(Key key, KeyRecord record);

    /** A marker: later entries have no write of a client with a timestamp below this one, except by key promotion. */
    void onClosed(long hlc);
}
