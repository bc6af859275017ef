package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.ring.Ring;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores synchronous writes in the linked cluster. Thread-safe. */
public interface SynchronousLink {
    /** Returns why a primary must not start a write or a strong read, or null if it may. */
    Outcome.@Nullable NotApplied primaryRefusal(Ring ring, boolean strong);

    /** Whether the primary may have writes of this store that this secondary has lost. */
    boolean mayLackOwnWrites(Ring ring);

    /** Returns why a synchronous write must not start, or null if it may. */
    Outcome.@Nullable NotApplied refusal(Ring ring);

    /**
     * Sends a record whose local write has succeeded. Call on {@code loop}.
     *
     * @param done runs on that loop by the deadline, and receives null if the other cluster has stored the record
     */
    void replicate(Key key, KeyRecord record, Loop loop, long deadlineNanos, Consumer<Outcome.@Nullable Unknown> done);
}
