package io.kvcluster.client;

import io.grpc.MethodDescriptor;
import io.kvcluster.proto.kv.Reason;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The retry loop of a single operation.
 *
 * <p>A write is retried only after an attempt that is known to have had no effect, unless its {@link Kind} allows more. A
 * read is retried after any retryable error. If other nodes are available, an attempt that can be repeated gets half of
 * the remaining time, so that a silent node does not use up the timeout. It continues beyond its share, and its
 * late success still counts. On a slow cluster, the ever shorter attempts would otherwise all fail.
 */
final class RetryingCall<Q, R, O> {
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(10);
    private static final Duration INITIAL_OVERLOAD_BACKOFF = Duration.ofMillis(100);
    private static final Duration MAX_BACKOFF = Duration.ofMillis(500);
    private static final long MIN_READ_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MIN_WRITE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ATTEMPTS = 10_000;

    /** Half the least time for which a cluster keeps a receipt. */
    static final long MAX_RESEND_NANOS = TimeUnit.MINUTES.toNanos(5);
    /** Redirects beyond this number use backoff, because two nodes may each name the other as the leader. */
    private static final int MAX_IMMEDIATE_REDIRECTS = 5;

    private final ClientContext engine;
    private final MethodDescriptor<Q, R> method;
    private final Target target;
    private final LongFunction<Q> request;
    private final Function<R, O> mapResponse;
    private final Function<CallFailure, O> mapFailure;
    private final Kind kind;
    private final long startNanos;
    private final long deadlineNanos;
    /** Read on the caller's thread, because retries run on others. */
    private final String traceparent = CallerTrace.traceparent();

    private final CompletableFuture<O> outcome = new CompletableFuture<>();
    private Set<Node> tried = Set.of();
    private @Nullable CallFailure previousFailure;

    /** The last attempt of a write that may have been applied. */
    private @Nullable CallFailure unsettled;

    private int attempts;
    private int redirects;

    enum Kind {
        READ,
        WRITE,
        /** A write with an idempotency key. Every attempt must have the same one. */
        KEYED_WRITE,
        /** A write whose caller accepts that it applies more than once. */
        REPEATABLE_WRITE
    }

    /** Selects the node for each attempt. */
    interface Target {
        Node choose(Set<Node> tried);

        /** Sends one attempt, as {@link Node#send} does. */
        default <Q, R> void send(
                Set<Node> tried,
                MethodDescriptor<Q, R> method,
                Q request,
                long timeoutNanos,
                String traceparent,
                Consumer<UnaryCall.CallResult<R>> callback) {
            choose(tried).send(method, request, timeoutNanos, traceparent, callback);
        }

        /** Returns whether a retry can go to a different node. */
        boolean hasAlternatives();

        /**
         * Records the leader named by a redirect.
         *
         * @return whether the next attempt can reach the leader, directly or through a follower
         */
        default boolean followRedirect(String leader) {
            return false;
        }
    }

    /**
     * @param request builds the request from the client's current ring epoch
     * @param mapResponse converts a response to the outcome
     * @param mapFailure converts the final failure to the outcome
     */
    RetryingCall(
            ClientContext engine,
            Kind kind,
            MethodDescriptor<Q, R> method,
            Target target,
            Duration timeout,
            LongFunction<Q> request,
            Function<R, O> mapResponse,
            Function<CallFailure, O> mapFailure) {
        this.engine = engine;
        this.kind = kind;
        this.method = method;
        this.target = target;
        this.request = request;
        this.mapResponse = mapResponse;
        this.mapFailure = mapFailure;
        this.startNanos = engine.nanoTime();
        this.deadlineNanos = startNanos + timeout.toNanos();
    }

    /**
     * Starts the operation; call only once. The future never completes exceptionally. Its continuations run on a
     * network thread and must not block.
     */
    CompletableFuture<O> start() {
        attempt();
        return outcome;
    }

    private void attempt() {
        if (outcome.isDone()) {
            return;
        }
        attempts++;
        long remainingNanos = Math.max(1, deadlineNanos - engine.nanoTime());
        long attemptTimeoutNanos =
                kind != Kind.WRITE && target.hasAlternatives() && remainingNanos / 2 > MIN_READ_TIMEOUT_NANOS
                        ? remainingNanos / 2
                        : remainingNanos;
        Q message = request.apply(engine.nodes().topology().epoch());
        // The first attempt of a read is cancelled instead, which saves a timer on the most frequent path.
        if ((kind == Kind.READ && attempts == 1) || attemptTimeoutNanos == remainingNanos) {
            target.send(tried, method, message, attemptTimeoutNanos, traceparent, this::onResult);
        } else {
            sendOverlapping(message, attemptTimeoutNanos, remainingNanos);
        }
    }

    /** Treats the attempt as unanswered after its share of the time, but does not cancel it. */
    private void sendOverlapping(Q message, long shareNanos, long remainingNanos) {
        Node node = target.choose(tried);
        AtomicBoolean current = new AtomicBoolean(true);
        Future<?> overdue;
        try {
            overdue = engine.timer()
                    .schedule(
                            () -> {
                                if (current.getAndSet(false)) {
                                    onFailure(CallFailure.ofTimeout(true, node.toString()), node);
                                }
                            },
                            shareNanos,
                            TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException unused) {
            onClientClosed();
            return;
        }
        node.send(method, message, remainingNanos, traceparent, answer -> {
            overdue.cancel(false);
            if (current.getAndSet(false) || answer instanceof UnaryCall.CallResult.Success) {
                onResult(answer);
            }
        });
    }

    private void onResult(UnaryCall.CallResult<R> answer) {
        switch (answer) {
            case UnaryCall.CallResult.Success(R response, Node node) -> {
                node.recordServed();
                outcome.complete(mapResponse.apply(response));
            }
            case UnaryCall.CallResult.Failed(CallFailure failure, Node node) -> onFailure(failure, node);
        }
    }

    private void onFailure(CallFailure reported, Node node) {
        CallFailure failure = withTarget(reported, node);
        engine.discovery().onRingEpoch(failure.ringEpoch(), node);
        if (failure.nodeSuspect()) {
            node.markSuspect();
            engine.discovery().requestRefresh();
        } else {
            node.recordServed();
        }
        if (kind != Kind.READ && !failure.nothingApplied()) {
            unsettled = failure;
        }
        boolean safe = unsettled == null || (kind != Kind.WRITE && engine.nanoTime() - startNanos < MAX_RESEND_NANOS);
        // Once a second node is overloaded too, quick retries would only add load.
        boolean overloaded = attempts > 1 && failure.reason().equals(Reason.OVERLOADED.name());
        long backoffNanos =
                engine.backoffNanos(overloaded ? INITIAL_OVERLOAD_BACKOFF : INITIAL_BACKOFF, MAX_BACKOFF, attempts);
        boolean hasTime = deadlineNanos - engine.nanoTime() - backoffNanos > minRemainingNanos();
        boolean retryable = isRetryable(failure, node);
        if (!retryable || !safe || !hasTime || attempts >= MAX_ATTEMPTS) {
            CallFailure best = unlessUnsettled(withLeaderHint(mostSpecificFailure(failure, node)));
            outcome.complete(mapFailure.apply(attempts == 1 ? best : withAttemptCount(best)));
            return;
        }
        previousFailure = failure;
        boolean canTryAnotherNode = target.hasAlternatives() && !tried.contains(node);
        tried = triedPlus(node);
        boolean redirected = !failure.leader().isEmpty() && target.followRedirect(failure.leader());
        if (redirected) {
            tried = Set.of(node); // A node that was tried earlier may have become the leader since.
            redirects++;
        }
        boolean immediately =
                redirected ? redirects <= MAX_IMMEDIATE_REDIRECTS : canTryAnotherNode && attempts <= 2 && !overloaded;
        scheduleRetry(immediately ? 0 : backoffNanos);
    }

    /** Names the node in an unknown outcome, which the node's own message does not. */
    private CallFailure withTarget(CallFailure failure, Node node) {
        return kind == Kind.READ
                        || failure.nothingApplied()
                        || failure.reason().equals(ClientReason.NO_ANSWER.name())
                        || failure.reason().equals(ClientReason.PROTOCOL.name())
                ? failure
                : failure.withMessage(failure.message() + " (sent to " + node + ")");
    }

    private boolean isRetryable(CallFailure failure, Node node) {
        return (!failure.nothingApplied() && kind != Kind.READ)
                || (target.hasAlternatives() ? engine.nodes().mayRetry(failure, node, tried) : failure.retryable());
    }

    /** <b>Must</b>: after an unknown outcome, only an error from the evaluation of a transaction shows that nothing was applied. */
    private CallFailure unlessUnsettled(CallFailure last) {
        CallFailure unknown = unsettled;
        if (unknown == null
                || !last.nothingApplied()
                || (kind == Kind.KEYED_WRITE && last.index().isPresent())) {
            return last;
        }
        return unknown.withMessage(
                unknown.message() + "; a later attempt failed with " + last.reason() + ": " + last.message());
    }

    private CallFailure withLeaderHint(CallFailure failure) {
        return failure.leader().isEmpty() || !engine.nodes().forwardsToLeader()
                ? failure
                : failure.withMessage(failure.message() + "; this client has no connection to the leader's address");
    }

    /** If a read timed out, prefers the error of the previous attempt, which is more specific. */
    private CallFailure mostSpecificFailure(CallFailure last, Node node) {
        CallFailure before = previousFailure;
        boolean timedOut = kind == Kind.READ
                && (last.reason().equals(ClientReason.NO_ANSWER.name())
                        || last.equals(CallFailure.ofTimeout(false, node.toString())));
        return timedOut && before != null ? before : last;
    }

    /**
     * Returns the minimum time that must remain for a retry. A write sent just before its deadline would probably have
     * an unknown outcome, whereas an unsent write is known not to be applied.
     */
    private long minRemainingNanos() {
        return kind == Kind.READ || unsettled != null
                ? 0
                : Math.min(MIN_WRITE_TIMEOUT_NANOS, (deadlineNanos - startNanos) / 3);
    }

    /** Schedules the next attempt. Every eighth attempt makes all nodes eligible again. */
    private void scheduleRetry(long pauseNanos) {
        if (attempts % 8 == 0) {
            tried = Set.of();
        }
        try {
            engine.timer().schedule(this::attempt, pauseNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException unused) {
            onClientClosed();
        }
    }

    private void onClientClosed() {
        outcome.complete(mapFailure.apply(new CallFailure(
                ClientReason.CLIENT_CLOSED.name(), "the client was closed", unsettled == null, false, false)));
    }

    private Set<Node> triedPlus(Node node) {
        Set<Node> more = new HashSet<>(tried);
        more.add(node);
        return more;
    }

    private CallFailure withAttemptCount(CallFailure last) {
        double seconds = (engine.nanoTime() - startNanos) / 1e9;
        return last.withMessage(
                String.format(Locale.ROOT, "%s (%d attempts in %.1f s)", last.message(), attempts, seconds));
    }
}
