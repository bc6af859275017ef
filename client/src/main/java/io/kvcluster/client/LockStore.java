package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** The operations of one contender on a lock's key, and its clock. Each request returns within its timeout. */
interface LockStore {
    ByteString key();

    /** The value that {@link #put} writes. It no longer changes once the lock is acquired. */
    ByteString value();

    /** Writes the contender's value with the TTL if the key has this version; 0 requires that it has no value. */
    ConditionalOutcome put(long ifVersion, long timeoutNanos) throws InterruptedException;

    ConditionalOutcome delete(long ifVersion, long timeoutNanos) throws InterruptedException;

    /** A linearizable read. */
    Owner owner(long timeoutNanos) throws InterruptedException;

    /**
     * Waits until the key may be free, has the contender's value or one without a TTL, or until the timeout.
     *
     * @return empty if the caller should try to acquire the lock; otherwise the outcome of the acquisition
     */
    Optional<LockOutcome> awaitVacancy(long timeoutNanos) throws InterruptedException;

    /** The monotonic clock. */
    long nanoTime();

    void sleep(long nanos) throws InterruptedException;

    /** The result of reading the key. */
    sealed interface Owner {
        record Self(long version) implements Owner {}

        /** The key has another value, or none. A value that never expires is not that of a contender. */
        record NotSelf(boolean neverExpires) implements Owner {
            public NotSelf() {
                this(false);
            }
        }

        record Unknown(String reason, String message) implements Owner {}
    }
}
