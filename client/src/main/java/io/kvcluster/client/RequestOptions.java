package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * The options of one operation. Start with {@link #DEFAULT}. The constructor and the copy methods throw {@link
 * IllegalArgumentException} for a duration that is out of range.
 *
 * @param level the consistency level
 * @param timeout the time limit including retries, from 1 ms to 1 hour
 * @param context the causal context of an earlier response for the same key, or empty
 * @param ttl the time to live of a put, from 1 ms to 3650 days and truncated to milliseconds, or zero for no expiry
 * @param replication when a write reaches the linked cluster
 * @param resend what follows an unknown outcome of a put or a delete
 */
public record RequestOptions(
        Level level, Duration timeout, ByteString context, Duration ttl, Replication replication, Resend resend) {
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);
    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);
    static final Duration MAX_TTL = Duration.ofDays(3650);

    /** The cluster's default level and replication, a timeout of 5 s, no context and no TTL. */
    public static final RequestOptions DEFAULT =
            new RequestOptions(Level.DEFAULT, Duration.ofSeconds(5), ByteString.EMPTY, Duration.ZERO);

    public RequestOptions {
        Objects.requireNonNull(level, "level");
        Objects.requireNonNull(context, "context");
        Objects.requireNonNull(replication, "replication");
        Objects.requireNonNull(resend, "resend");
        checkTimeout(timeout);
        ttlMillis(ttl);
    }

    /** Creates options with which no write is sent again after an unknown outcome. */
    public RequestOptions(Level level, Duration timeout, ByteString context, Duration ttl, Replication replication) {
        this(level, timeout, context, ttl, replication, new Resend.Never());
    }

    /** Creates options with the cluster's default replication. */
    public RequestOptions(Level level, Duration timeout, ByteString context, Duration ttl) {
        this(level, timeout, context, ttl, Replication.DEFAULT);
    }

    static void checkTimeout(Duration timeout) {
        if (timeout.compareTo(MIN_TIMEOUT) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
            throw new IllegalArgumentException("timeout is " + timeout + ", but must be between 1 ms and 1 h");
        }
    }

    /**
     * Validates a TTL and converts it to milliseconds.
     *
     * @throws IllegalArgumentException unless it is zero or between 1 ms and 3650 days
     */
    static long ttlMillis(Duration ttl) {
        if (ttl.isNegative() || ttl.compareTo(MAX_TTL) > 0 || (!ttl.isZero() && ttl.toMillis() == 0)) {
            throw new IllegalArgumentException(
                    "ttl is " + ttl + ", but must be between 1 ms and ten years, or 0 for none");
        }
        return ttl.toMillis();
    }

    /** Returns a copy with this consistency level. */
    public RequestOptions at(Level newLevel) {
        return new RequestOptions(newLevel, timeout, context, ttl, replication, resend);
    }

    /** Returns a copy with this timeout, from 1 ms to 1 hour. */
    public RequestOptions within(Duration newTimeout) {
        return new RequestOptions(level, newTimeout, context, ttl, replication, resend);
    }

    /** Returns a copy with this causal context, taken from an earlier response for the same key. */
    public RequestOptions after(ByteString newContext) {
        return new RequestOptions(level, timeout, newContext, ttl, replication, resend);
    }

    /** Returns a copy with this time to live, from 1 ms to 3650 days, or zero for no expiry. */
    public RequestOptions lasting(Duration newTtl) {
        return new RequestOptions(level, timeout, context, newTtl, replication, resend);
    }

    /** Returns a copy with this replication mode. */
    public RequestOptions replicated(Replication newReplication) {
        return new RequestOptions(level, timeout, context, ttl, newReplication, resend);
    }

    /**
     * Returns a copy with which a put or a delete is sent again after an unknown outcome, and still applies at most once.
     * The write runs as a transaction, at {@link Level#STRONG}. Transactions always behave like this.
     */
    public RequestOptions idempotent() {
        return resending(new Resend.Idempotent(Optional.empty()));
    }

    /**
     * Like {@link #idempotent()}, with the caller's own key. For the cluster's {@code spec.idempotencyPeriod}, another call
     * with the same key and request returns the first outcome, even from another process. Use a new key for each write. An
     * error that does not rule out an earlier call's success gives an unknown outcome.
     *
     * @param key 1 to 255 printable ASCII characters without spaces
     */
    public RequestOptions idempotent(String key) {
        return resending(new Resend.Idempotent(Optional.of(key)));
    }

    /** Like {@link #idempotent(String)}, for the first call with this key. An error then says that nothing was applied. */
    public RequestOptions withNewKey(String key) {
        return resending(new Resend.Idempotent(Optional.of(key), true, Optional.empty()));
    }

    /**
     * Like {@link #idempotent(String)}, for a repetition after any delay. If the receipt may be gone, the outcome is unknown
     * with the reason {@code IDEMPOTENCY_KEY_EXPIRED}, and the request is not applied again.
     *
     * @param firstAttempt when the first call with the key started
     */
    public RequestOptions repeating(String key, Instant firstAttempt) {
        return resending(new Resend.Idempotent(Optional.of(key), false, Optional.of(firstAttempt)));
    }

    /**
     * Returns a copy with which a put or a delete at {@link Level#ONE} or {@link Level#EVENTUAL} is sent to another replica
     * after an unknown outcome. <b>It can then apply twice, or after a later write.</b> Other levels ignore this.
     */
    public RequestOptions atLeastOnce() {
        return resending(new Resend.AtLeastOnce());
    }

    private RequestOptions resending(Resend newResend) {
        return new RequestOptions(level, timeout, context, ttl, replication, newResend);
    }

    Optional<String> idempotencyKey() {
        return resend instanceof Resend.Idempotent idempotent ? idempotent.key() : Optional.empty();
    }

    /** For a call whose operations have their own TTLs and causal contexts. */
    void rejectKeyOptions(String call) {
        if (!ttl.isZero() || !context.isEmpty()) {
            throw new IllegalArgumentException(
                    "the options have " + (ttl.isZero() ? "a causal context" : "the TTL " + ttl) + ", but " + call
                            + " takes that only from each operation");
        }
    }

    /** For a call that sends several different requests. */
    void rejectIdempotencyKey(String call) {
        if (idempotencyKey().isPresent()) {
            throw new IllegalArgumentException("the options have an idempotency key, but " + call + " supports none");
        }
    }
}
