package io.kvcluster.client;

import static io.kvcluster.client.PlainValues.encode;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;

/**
 * The reads and writes of one run of the function of {@link Kv#transact}. Use it only in that function, on its thread.
 * A read sees the earlier writes of the run. The writes take effect when the function has returned.
 */
public final class KvTransaction {
    private final TxnScope scope;
    private volatile boolean ended;

    KvTransaction(TxnScope scope) {
        this.scope = scope;
    }

    /** Returns the key's value as text, or empty if it has none. */
    public Optional<String> get(String key) {
        return scope().get(encode(key)).map(PlainValues::decode);
    }

    /** Returns the key's value, or empty if it has none. */
    public Optional<byte[]> getBytes(String key) {
        return scope().get(encode(key)).map(ByteString::toByteArray);
    }

    /** Writes a value that never expires. */
    public void put(String key, String value) {
        scope().put(encode(key), encode(value));
    }

    /** Writes a value that never expires. */
    public void put(String key, byte[] value) {
        scope().put(encode(key), ByteString.copyFrom(value));
    }

    /** Writes a value with a time to live, from 1 ms to ten years. */
    public void put(String key, String value, Duration ttl) {
        scope().put(encode(key), encode(value), PlainValues.ttl(ttl));
    }

    /** Writes a value with a time to live, from 1 ms to ten years. */
    public void put(String key, byte[] value, Duration ttl) {
        scope().put(encode(key), ByteString.copyFrom(value), PlainValues.ttl(ttl));
    }

    /** Deletes the key. */
    public void delete(String key) {
        scope().delete(encode(key));
    }

    /**
     * Commits only if the cluster still grants the lock at that moment, however long this process was paused. Otherwise
     * {@link Kv#transact} throws a {@link KvException} with the reason {@link ClientReason#LOCK_LOST}.
     */
    public void requireHeld(KvLock lock) {
        scope().requireHeld(lock);
    }

    void end() {
        ended = true;
    }

    /** A later write would be lost. */
    private TxnScope scope() {
        if (ended) {
            throw new IllegalStateException("the transaction has ended; use it only in the function of transact");
        }
        return scope;
    }
}
