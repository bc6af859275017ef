package io.kvcluster.client.cli.undo;

import com.google.protobuf.ByteString;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Reading;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.ValueType;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.bulk.KeyState;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.Remedies;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.Sibling;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Compares one key with its earlier state, and writes that state back. Thread-safe.
 *
 * <p><b>Must</b>: a write is conditional on the version that was compared, so that it cannot replace a concurrent write.
 * After an unknown outcome, it is repeated only if the key is unchanged.
 *
 * @param clock the cluster's, by which values expire
 * @param undone the differences to undo; empty for a preview
 * @param includeTtl whether to undo keys with a TTL, except for locks
 */
record KeyUndo(
        KvClient client,
        RequestOptions options,
        Instant time,
        Clock clock,
        Set<Difference> undone,
        boolean includeTtl) {
    private static final Duration MAX_RETRY = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS = 200;

    /** @param unknown whether a write may have been applied */
    private record Failure(String reason, String message, boolean retryable, boolean unknown) {
        Failure(String reason, String message, boolean retryable) {
            this(reason, message, retryable, false);
        }
    }

    /** Returns the difference that was found, and undone if it is among {@link #undone}. Blocks. */
    Comparison run(ByteString key, List<Sibling> earlier) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + MAX_RETRY.toNanos();
        Comparison attempted = null;
        KeyState beforeUnknownWrite = null;
        while (true) {
            Reading current = client.read(key, options);
            Failure failure;
            if (current.outcome() instanceof GetOutcome.Failed(String reason, String message, boolean retryable)) {
                failure = new Failure(reason, message, retryable);
            } else {
                Instant now = clock.instant();
                Comparison comparison = Comparison.of(earlier, time, current, now, includeTtl);
                Difference difference = comparison.difference();
                if (!undone.contains(difference)) {
                    // An attempt with an unknown outcome may have been applied.
                    boolean equal = difference == Difference.UNCHANGED || difference == Difference.ABSENT;
                    return attempted != null && equal ? attempted : comparison;
                }
                KeyState state = KeyState.of(current.outcome());
                if (beforeUnknownWrite != null && !beforeUnknownWrite.equals(state)) {
                    throw new IOException(
                            "key " + KeyText.abbreviated(key)
                                    + ": its undo has an unknown outcome, and was not repeated because the key has changed since. Check its value");
                }
                attempted = comparison;
                failure = write(key, Difference.liveAt(now, earlier), current.outcome());
                if (failure == null) {
                    return comparison;
                }
                beforeUnknownWrite = failure.unknown() ? state : beforeUnknownWrite;
            }
            if (!failure.retryable()
                    || failure.reason().equals(Reason.DISK_FULL.name())
                    || System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("key " + KeyText.abbreviated(key) + ": "
                        + Remedies.explain(failure.message(), failure.reason()));
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    /** @param values empty to delete the key */
    private @Nullable Failure write(ByteString key, List<Sibling> values, GetOutcome current) {
        Txn.Builder txn = Txn.builder().ifVersion(key, KeyState.of(current).version());
        if (values.isEmpty()) {
            txn.delete(key);
        } else {
            Sibling newest = values.getFirst();
            ValueType type = ValueType.of(newest.getValueType());
            if (newest.getExpiresAtMillis() == 0) {
                txn.put(key, type, newest.getValue(), Duration.ZERO);
            } else {
                txn.putUntil(key, type, newest.getValue(), Instant.ofEpochMilli(newest.getExpiresAtMillis()));
            }
        }
        return switch (client.txn(txn.build(), options)) {
            case TxnOutcome.Applied _ -> null;
            case TxnOutcome.Mismatch _ -> new Failure(Reason.CONDITION_FAILED.name(), "it keeps changing", true);
            case TxnOutcome.Unknown lost -> new Failure(lost.reason(), lost.message(), true, true);
            case TxnOutcome.NotApplied refused ->
                KeyState.forbidsConditions(refused.reason())
                        ? writeAfter(key, values, current)
                        : new Failure(refused.reason(), refused.message(), refused.retryable());
        };
    }

    /** Writes with the context of the read. If the cluster keeps siblings, a concurrent write becomes one. */
    private @Nullable Failure writeAfter(ByteString key, List<Sibling> values, GetOutcome current) {
        RequestOptions after = options.after(KeyState.of(current).context());
        if (values.isEmpty()) {
            return failureOf(client.delete(key, after));
        }
        for (Sibling value : values.reversed()) {
            Failure failure = failureOf(
                    value.getExpiresAtMillis() == 0
                            ? client.put(key, value.getValue(), after)
                            : client.putUntilAsync(
                                            key,
                                            value.getValue(),
                                            Instant.ofEpochMilli(value.getExpiresAtMillis()),
                                            after)
                                    .join());
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    private static @Nullable Failure failureOf(WriteOutcome outcome) {
        return switch (outcome) {
            case WriteOutcome.Applied _ -> null;
            case WriteOutcome.NotApplied refused ->
                new Failure(refused.reason(), refused.message(), refused.retryable());
            case WriteOutcome.Unknown lost -> new Failure(lost.reason(), lost.message(), true, true);
        };
    }
}
