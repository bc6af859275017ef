package io.kvcluster.node.replica;

import io.kvcluster.node.storage.RecordStore;
import java.util.function.LongConsumer;

/**
 * This replica's <em>promise</em> (ADR 17): the timestamp up to which it has declared, in a repair session, that all of
 * its versions are durable and in its Merkle tree. Afterwards it neither issues timestamps nor accepts client writes at
 * or below the promise, so its repair partners have seen everything that it holds in that range. After a restart the
 * promise is the store's HLC floor, which no earlier promise exceeds. Confined to the partition's loop.
 */
final class Promises {
    private final TimestampSource stamps;
    private long upTo;

    Promises(RecordStore store, TimestampSource timestamps) {
        this.stamps = timestamps;
        this.upTo = store.hlcFloor();
    }

    long upTo() {
        return upTo;
    }

    /**
     * Raises the promise to {@code wanted}, but not past a pending write. The promise never decreases.
     *
     * @param oldestPending the lowest timestamp that is not durable yet
     * @param then receives the promise once a restart cannot revoke it
     */
    void promise(long wanted, long oldestPending, LongConsumer then) {
        long now = Math.min(wanted, oldestPending - 1);
        if (now <= upTo) {
            // Later versions are either above the existing promise or came from a replica that reports them itself.
            then.accept(Math.min(upTo, Math.max(now, 0)));
            return;
        }
        upTo = now;
        stamps.whenPast(now, () -> then.accept(now));
    }
}
