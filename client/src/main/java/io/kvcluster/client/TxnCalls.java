package io.kvcluster.client;

import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.TxnRequest;
import io.kvcluster.proto.kv.TxnResponse;
import java.time.Instant;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends transactions. One that writes always has an idempotency key, and is sent again after an unknown outcome.
 * Thread-safe.
 */
final class TxnCalls {
    /** A higher sequence overwrites the key's receipt, so the cluster stores as many as there are requests in flight. */
    private record PooledKey(String key, long sequence) {}

    /** Permanent errors that an earlier call may not have had. */
    private static final Set<String> UNSETTLING = Set.of(Reason.READ_ONLY.name(), ClientReason.CLIENT_CLOSED.name());

    private final ClientContext engine;
    private final Targets targets;
    private final Deque<PooledKey> idleKeys = new ConcurrentLinkedDeque<>();

    TxnCalls(ClientContext engine, Targets targets) {
        this.engine = engine;
        this.targets = targets;
    }

    CompletableFuture<TxnOutcome> send(Txn txn, RequestOptions options) {
        if (!txn.writes()) {
            return call(
                            txn,
                            options,
                            RetryingCall.Kind.READ,
                            txn::request,
                            failure -> Messages.txnFailure(txn, failure))
                    .start();
        }
        if (options.resend() instanceof Resend.Idempotent own && own.key().isPresent()) {
            Instant started = own.firstAttempt().orElseGet(Instant::now);
            History history = own.firstAttempt().isPresent()
                    ? History.REPEATED
                    : own.isNew() ? History.NEW : History.MAYBE_REPEATED;
            return new Write(txn, own.key().get(), 0, started, history).send(options);
        }
        PooledKey pooled = Objects.requireNonNullElseGet(
                idleKeys.pollFirst(), () -> new PooledKey(UUID.randomUUID().toString(), 1));
        return new Write(txn, pooled.key(), pooled.sequence(), Instant.now(), History.NEW)
                .send(options)
                .thenApply(outcome -> {
                    // The receipt of an unfinished transaction would delay the key's next one.
                    if (!(outcome instanceof TxnOutcome.Unknown)) {
                        idleKeys.addFirst(new PooledKey(pooled.key(), pooled.sequence() + 1));
                    }
                    return outcome;
                });
    }

    /** Whether an earlier call had the same key and sequence. */
    private enum History {
        NEW,
        MAYBE_REPEATED,
        REPEATED
    }

    private final class Write {
        private final Txn txn;
        private final String key;
        private final long sequence;
        private final Instant firstAttempt;
        private final History history;

        Write(Txn txn, String key, long sequence, Instant firstAttempt, History history) {
            this.txn = txn;
            this.key = key;
            this.sequence = sequence;
            this.firstAttempt = firstAttempt;
            this.history = history;
        }

        CompletableFuture<TxnOutcome> send(RequestOptions options) {
            long firstAttemptMillis = history == History.REPEATED ? Math.max(1, firstAttempt.toEpochMilli()) : 0;
            Function<CallFailure, TxnOutcome> failed = failure -> outcome(failure, options);
            Supplier<TxnRequest.Builder> request = () -> txn.request()
                    .setIdempotencyKey(key)
                    .setSequence(sequence)
                    .setFirstAttemptMillis(firstAttemptMillis);
            return call(txn, options, RetryingCall.Kind.KEYED_WRITE, request, failed)
                    .start();
        }

        private TxnOutcome outcome(CallFailure failure, RequestOptions options) {
            if (failure.nothingApplied() && settles(failure)) {
                return Messages.txnFailure(txn, failure);
            }
            String message = failure.nothingApplied()
                    ? "this call failed (" + failure.message()
                            + "), but an earlier one with its idempotency key may have been applied"
                    : failure.message();
            Write again = new Write(txn, key, sequence, firstAttempt, History.REPEATED);
            return new OutcomeDetails(false, Optional.empty(), timeout -> again.send(options.within(timeout)))
                    .attachTo(new TxnOutcome.Unknown(failure.reason(), message));
        }

        /** <b>Must</b>: a caller that is told "not applied" may submit its request again with a new key. */
        private boolean settles(CallFailure failure) {
            if (history == History.NEW
                    || failure.index().isPresent()
                    || failure.receipt() == CallFailure.Receipt.ABSENT
                    || failure.reason().equals(Reason.IDEMPOTENCY_KEY_REUSED.name())) {
                return true;
            }
            boolean invalid = !failure.retryable() && !UNSETTLING.contains(failure.reason());
            return history == History.MAYBE_REPEATED
                    && failure.receipt() == CallFailure.Receipt.NOT_REPORTED
                    && invalid;
        }
    }

    private RetryingCall<TxnRequest, TxnResponse, TxnOutcome> call(
            Txn txn,
            RequestOptions options,
            RetryingCall.Kind kind,
            Supplier<TxnRequest.Builder> request,
            Function<CallFailure, TxnOutcome> failed) {
        return new RetryingCall<>(
                engine,
                kind,
                KvServiceGrpc.getTxnMethod(),
                targets.ofKey(txn.firstKey(), true),
                options.timeout(),
                epoch -> request.get()
                        .setRingEpoch(epoch)
                        .setForwardToLeader(engine.nodes().forwardsToLeader())
                        .setReplication(options.replication().wire())
                        .build(),
                response -> {
                    engine.discovery().onRingEpoch(response.getServedBy().getRingEpoch());
                    return Messages.applied(response);
                },
                failed);
    }
}
