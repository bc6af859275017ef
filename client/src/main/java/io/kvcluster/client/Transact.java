package io.kvcluster.client;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The loop of {@link KvClient#transact}.
 *
 * <p><b>Must</b>: only a mismatch runs the function again. After an unknown outcome, that could apply it twice. The reads
 * are validated even if the function throws or writes nothing, because they may be inconsistent.
 */
record Transact(KvClient client, ClientContext engine) {
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(2);
    private static final Duration MAX_BACKOFF = Duration.ofMillis(200);
    private static final int RESERVE_DIVISOR = 10;
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    TxnOutcome run(Consumer<TxnScope> function, RequestOptions options) {
        options.rejectIdempotencyKey("transact");
        options.rejectKeyOptions("transact");
        long deadlineNanos = engine.nanoTime() + options.timeout().toNanos();
        Supplier<RequestOptions> timed = () -> options.at(Level.STRONG)
                .within(Duration.ofNanos(Math.max(MIN_TIMEOUT_NANOS, deadlineNanos - engine.nanoTime())));
        TxnOutcome conflict = null;
        long reserveNanos = 0;
        for (int runs = 1; ; runs++) {
            long startNanos = engine.nanoTime();
            long lastCommitNanos = deadlineNanos - reserveNanos;
            TxnOutcome earlier = conflict;
            TxnOutcome outcome = runOnce(
                    function,
                    timed,
                    txn -> earlier != null && lastCommitNanos - engine.nanoTime() <= 0
                            ? earlier
                            : client.txn(txn, timed.get()));
            long backoffNanos = engine.backoffNanos(INITIAL_BACKOFF, MAX_BACKOFF, runs);
            // A commit just before the deadline would probably have an unknown outcome. The limit is for a first run
            // that was slow because it opened the connections.
            reserveNanos =
                    Math.min(engine.nanoTime() - startNanos, options.timeout().toNanos() / RESERVE_DIVISOR);
            if (!(outcome instanceof TxnOutcome.Mismatch)
                    || deadlineNanos - engine.nanoTime() <= backoffNanos + 2 * reserveNanos) {
                return outcome;
            }
            conflict = outcome;
            try {
                TimeUnit.NANOSECONDS.sleep(backoffNanos);
            } catch (InterruptedException unused) {
                Thread.currentThread().interrupt();
                return outcome;
            }
        }
    }

    private TxnOutcome runOnce(
            Consumer<TxnScope> function, Supplier<RequestOptions> timed, Function<Txn, TxnOutcome> commit) {
        TxnScope scope = new TxnScope(key -> client.get(key, timed.get()));
        RuntimeException thrown = null;
        try {
            function.accept(scope);
        } catch (RuntimeException e) {
            thrown = e;
        }
        GetOutcome.Failed failed = scope.failedRead().orElse(null);
        if (failed != null) {
            return new TxnOutcome.NotApplied(
                    failed.reason(), failed.message(), failed.retryable(), OptionalInt.empty());
        }
        TxnOutcome outcome = scope.toTxn(thrown == null)
                .map(commit)
                .orElseGet(() -> new TxnOutcome.Applied(0, List.of(), new ServedBy("", Level.STRONG, 0)));
        if (!(outcome instanceof TxnOutcome.Applied applied)) {
            return outcome;
        }
        if (thrown != null) {
            throw thrown;
        }
        return OutcomeDetails.of(applied)
                .attachTo(new TxnOutcome.Applied(applied.version(), List.of(), applied.servedBy()));
    }
}
