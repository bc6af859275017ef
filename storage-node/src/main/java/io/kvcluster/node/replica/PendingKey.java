package io.kvcluster.node.replica;

import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.version.RecordMeta;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state that {@link KeyChanges} keeps for a key with writes in flight or values being loaded. */
final class PendingKey {
    /** The newest pending version; unset only while loading. */
    @SuppressWarnings("NullAway.Init")
    KeyRecord newest;

    @SuppressWarnings("NullAway.Init")
    PendingAppend last;

    /** The metadata in the index. */
    @Nullable RecordMeta durable;

    boolean loading;
    /** The local write of a version that was already sent to other replicas has failed. */
    boolean hasFailedWrite;

    /** Changes that wait for the values to load. */
    List<Runnable> blocked = List.of();
    /** Appends complete in order, so the head is nearly always removed first. */
    final ArrayDeque<PendingAppend> inFlight = new ArrayDeque<>(1);

    PendingKey(@Nullable RecordMeta durable) {
        this.durable = durable;
    }

    void whenLoaded(Runnable change) {
        if (blocked.isEmpty()) {
            blocked = new ArrayList<>();
        }
        blocked.add(change);
    }
}
