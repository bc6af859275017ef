package io.kvcluster.client;

import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.TxnRequest;
import io.kvcluster.proto.kv.TxnResponse;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Sends transactions. One that writes always has an idempotency key, and is sent again after an unknown outcome.
 * Thread-safe.
 */
final class TxnCalls {
    /** A higher sequence overwrites the key's receipt, so the cluster stores as many as there are requests in flight. */
    private record PooledKey(String key, long sequence) {}

    private final ClientContext engine;
    private final Targets targets;
    private final LinkCheck linkCheck;
    private final Deque<PooledKey> idleKeys = new ConcurrentLinkedDeque<>();

    TxnCalls(ClientContext engine, Targets targets, LinkCheck linkCheck) {
        this.engine = engine;
        this.targets = targets;
        this.linkCheck = linkCheck;
    }

    CompletableFuture<TxnOutcome> send(Txn txn, RequestOptions options) {
        if (!txn.writes()) {
            return call(txn, options, RetryingCall.Kind.READ, "", 0).start();
        }
        Optional<String> own = options.idempotencyKey();
        if (own.isPresent()) {
            return write(txn, options, own.get(), 0);
        }
        PooledKey pooled = Objects.requireNonNullElseGet(
                idleKeys.pollFirst(), () -> new PooledKey(UUID.randomUUID().toString(), 0));
        return write(txn, options, pooled.key(), pooled.sequence()).thenApply(outcome -> {
            // The receipt of an unfinished transaction would delay the key's next one.
            if (!(outcome instanceof TxnOutcome.Unknown)) {
                idleKeys.addFirst(new PooledKey(pooled.key(), pooled.sequence() + 1));
            }
            return outcome;
        });
    }

    private CompletableFuture<TxnOutcome> write(Txn txn, RequestOptions options, String key, long sequence) {
        RetryingCall<TxnRequest, TxnResponse, TxnOutcome> call =
                call(txn, options, RetryingCall.Kind.KEYED_WRITE, key, sequence);
        return linkCheck.guard(
                options, call::start, refusal -> CompletableFuture.completedFuture(Messages.txnFailure(txn, refusal)));
    }

    private RetryingCall<TxnRequest, TxnResponse, TxnOutcome> call(
            Txn txn, RequestOptions options, RetryingCall.Kind kind, String key, long sequence) {
        return new RetryingCall<>(
                engine,
                kind,
                KvServiceGrpc.getTxnMethod(),
                targets.ofKey(txn.firstKey()),
                options.timeout(),
                epoch -> txn.request()
                        .setIdempotencyKey(key)
                        .setSequence(sequence)
                        .setRingEpoch(epoch)
                        .setForwardToLeader(engine.nodes().forwardsToLeader())
                        .setReplication(options.replication().wire())
                        .build(),
                response -> {
                    engine.discovery().onRingEpoch(response.getServedBy().getRingEpoch());
                    return Messages.applied(response);
                },
                failure -> Messages.txnFailure(txn, failure));
    }
}
