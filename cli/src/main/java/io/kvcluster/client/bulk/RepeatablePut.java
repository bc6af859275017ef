package io.kvcluster.client.bulk;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Condition;
import io.kvcluster.client.ConditionalOutcome;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Reading;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.Txn;
import io.kvcluster.client.TxnOutcome;
import io.kvcluster.client.ValueType;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.records.Entry;
import io.kvcluster.proto.kv.Reason;
import java.time.temporal.ChronoUnit;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The attempts to write one value, one at a time (ADR 56).
 *
 * <p><b>Must</b>: after an unknown outcome, the write is repeated only if the key is unchanged or already has the value. It
 * could otherwise apply twice, and replace the write of another client in between.
 */
final class RepeatablePut {
    private static final WriteOutcome CHANGING =
            new WriteOutcome.NotApplied(Reason.VERSION_MISMATCH.name(), "the key keeps changing", true);

    private final KvClient client;
    private final Entry entry;
    private final boolean readsFirst;
    /** The key's state before the attempt with the unknown outcome. Null if the write must not be repeated. */
    private volatile @Nullable KeyState before;

    private volatile WriteOutcome.@Nullable Unknown lost;

    /** @param readsFirst whether to read the key before the write, without which the write cannot be repeated */
    RepeatablePut(KvClient client, Entry entry, boolean readsFirst) {
        this.client = client;
        this.entry = entry;
        this.readsFirst = readsFirst;
    }

    Entry entry() {
        return entry;
    }

    /** Returns whether another attempt may follow an unknown outcome. */
    boolean isRepeatable() {
        return before != null;
    }

    CompletableFuture<WriteOutcome> attempt(RequestOptions options) {
        if (!readsFirst) {
            return write(options, OptionalLong.empty());
        }
        return client.readAsync(entry.key(), options).thenCompose(current -> {
            WriteOutcome.Unknown unknown = lost;
            if (current.outcome() instanceof GetOutcome.Failed failed && (failed.retryable() || unknown != null)) {
                return CompletableFuture.completedFuture(
                        new WriteOutcome.NotApplied(failed.reason(), failed.message(), failed.retryable()));
            }
            return unknown == null ? writeFirst(options, current) : repeat(options, current, unknown);
        });
    }

    /** The read has failed if this identity may only write. */
    private CompletableFuture<WriteOutcome> writeFirst(RequestOptions options, Reading current) {
        before = current.outcome() instanceof GetOutcome.Failed ? null : KeyState.of(current.outcome());
        return write(options, OptionalLong.empty()).thenApply(outcome -> {
            lost = outcome instanceof WriteOutcome.Unknown unknown ? unknown : null;
            return outcome;
        });
    }

    /** A key that has the value is written too, because only an acknowledgement proves the level and the replication. */
    private CompletableFuture<WriteOutcome> repeat(
            RequestOptions options, Reading current, WriteOutcome.Unknown unknown) {
        KeyState state = KeyState.of(current.outcome());
        boolean unchanged = state.equals(before);
        if (!unchanged && !hasValue(current)) {
            before = null;
            return CompletableFuture.completedFuture(new WriteOutcome.Unknown(
                    unknown.reason(), unknown.message() + "; it was not repeated, because the key has changed since"));
        }
        return write(options, OptionalLong.of(state.version())).thenCompose(outcome -> {
            if (!(outcome instanceof WriteOutcome.NotApplied refused)
                    || !KeyState.forbidsConditions(refused.reason())) {
                return CompletableFuture.completedFuture(outcome);
            }
            return !unchanged && current.outcome() instanceof GetOutcome.Found found
                    ? CompletableFuture.completedFuture(
                            new WriteOutcome.Applied(found.version(), found.context(), found.servedBy()))
                    : write(options, OptionalLong.empty());
        });
    }

    private boolean hasValue(Reading current) {
        return current.outcome() instanceof GetOutcome.Found found
                && found.value().equals(entry.value())
                && current.valueType() == entry.type()
                && (entry.ttl().isZero()
                        ? current.expiresAt().equals(entry.expiresAt().map(time -> time.truncatedTo(ChronoUnit.MILLIS)))
                        : current.expiresAt().isPresent());
    }

    private CompletableFuture<WriteOutcome> write(RequestOptions options, OptionalLong ifVersion) {
        if (entry.type() != ValueType.STRING) {
            return writeTyped(options, ifVersion);
        }
        ByteString key = entry.key();
        RequestOptions lasting = options.lasting(entry.ttl());
        if (ifVersion.isEmpty()) {
            return entry.expiresAt()
                    .map(time -> client.putUntilAsync(key, entry.value(), time, options))
                    .orElseGet(() -> client.putAsync(key, entry.value(), lasting));
        }
        Condition condition = new Condition.Version(ifVersion.getAsLong());
        return entry.expiresAt()
                .map(time -> client.putIfUntilAsync(condition, key, entry.value(), time, options))
                .orElseGet(() -> client.putIfAsync(condition, key, entry.value(), lasting))
                .thenApply(outcome -> outcome instanceof ConditionalOutcome.Ended ended ? ended.outcome() : CHANGING);
    }

    /** Only a transaction can write a hash or a set. */
    private CompletableFuture<WriteOutcome> writeTyped(RequestOptions options, OptionalLong ifVersion) {
        Txn.Builder txn = entry.expiresAt()
                .map(time -> Txn.builder().putUntil(entry.key(), entry.type(), entry.value(), time))
                .orElseGet(() -> Txn.builder().put(entry.key(), entry.type(), entry.value(), entry.ttl()));
        ifVersion.ifPresent(version -> txn.ifVersion(entry.key(), version));
        return client.txnAsync(txn.build(), options).thenApply(outcome -> switch (outcome) {
            case TxnOutcome.Applied applied ->
                new WriteOutcome.Applied(applied.version(), ByteString.EMPTY, applied.servedBy());
            case TxnOutcome.NotApplied refused ->
                new WriteOutcome.NotApplied(refused.reason(), refused.message(), refused.retryable());
            case TxnOutcome.Unknown unknown -> new WriteOutcome.Unknown(unknown.reason(), unknown.message());
            case TxnOutcome.Mismatch _ -> CHANGING;
        });
    }
}
