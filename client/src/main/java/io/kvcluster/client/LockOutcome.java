package io.kvcluster.client;

/** The outcome of {@link KvClient#lock(ByteString, LockOptions)}. */
public sealed interface LockOutcome {
    /** The caller holds the lock and must close it. */
    record Acquired(KvLock lock) implements LockOutcome {}

    /** Another client still held the lock when the maximum wait had passed. */
    record Busy() implements LockOutcome {}

    /**
     * The request was rejected, the thread was interrupted, or the cluster was unavailable when the maximum wait had
     * passed. An attempt with an unknown outcome can still block the lock for one TTL.
     *
     * @param reason the name of a {@link ClientReason} or of the server's {@code Reason}
     * @param message a description for humans; its wording may change
     */
    record Failed(String reason, String message) implements LockOutcome {}
}
