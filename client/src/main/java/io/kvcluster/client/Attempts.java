package io.kvcluster.client;

import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The retry loop of a single operation.
 *
 * <p>A write is retried only after an attempt that is known to have had no effect, so it is applied at most once. A
 * read is retried after any retryable error. If other nodes are available, each read attempt gets half of the remaining
 * time.
 */
final class Attempts<Q, R, O> {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(10);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);
    private static final long SHORTEST_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long FAIR_WRITE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MOST_ATTEMPTS = 10_000;
    /** Redirects beyond this number use backoff, because two nodes may each name the other as the leader. */
    private static final int MOST_REDIRECTS = 5;

    private final Engine engine;
    private final MethodDescriptor<Q, R> method;
    private final Target target;
    private final LongFunction<Q> request;
    private final Function<R, O> done;
    private final Function<CallFailure, O> failed;
    private final Kind kind;
    private final long begin;
    private final long deadline;
    /** Read on the caller's thread, because retries run on others. */
    private final String traceparent = CallerTrace.traceparent();

    private final CompletableFuture<O> outcome = new CompletableFuture<>();
    private Set<Node> tried = Set.of();
    private @Nullable CallFailure earlier;
    private int attempts;
    private int redirects;

    enum Kind {
        READ,
        WRITE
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
                Consumer<UnaryCall.Answer<R>> then) {
            choose(tried).send(method, request, timeoutNanos, traceparent, then);
        }

        /** Returns whether a retry can go to a different node. */
        boolean hasAlternatives();

        /**
         * Records the leader named by a redirect.
         *
         * @return whether the next attempt can reach the leader, directly or through a follower
         */
        default boolean canAsk(String leader) {
            return false;
        }
    }

    /**
     * @param request builds the request from the client's current ring epoch
     * @param done converts a response to the outcome
     * @param failed converts the final failure to the outcome
     */
    Attempts(
            Engine engine,
            Kind kind,
            MethodDescriptor<Q, R> method,
            Target target,
            Duration timeout,
            LongFunction<Q> request,
            Function<R, O> done,
            Function<CallFailure, O> failed) {
        this.engine = engine;
        this.kind = kind;
        this.method = method;
        this.target = target;
        this.request = request;
        this.done = done;
        this.failed = failed;
        this.begin = engine.nanoTime();
        this.deadline = begin + timeout.toNanos();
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
        attempts++;
        long left = Math.max(1, deadline - engine.nanoTime());
        long given = kind == Kind.READ && target.hasAlternatives() && left / 2 > SHORTEST_READ_NANOS ? left / 2 : left;
        Q message = request.apply(engine.nodes().topology().epoch());
        target.send(tried, method, message, given, traceparent, this::answered);
    }

    private void answered(UnaryCall.Answer<R> answer) {
        switch (answer) {
            case UnaryCall.Answer.Got(R response, Node node) -> {
                node.served();
                outcome.complete(done.apply(response));
            }
            case UnaryCall.Answer.Missed(CallFailure failure, Node node) -> missed(failure, node);
        }
    }

    private void missed(CallFailure failure, Node node) {
        engine.discovery().heard(failure.ringEpoch(), node);
        if (failure.nodeSuspect()) {
            node.distrust();
            engine.discovery().want();
        } else {
            node.served();
        }
        boolean safe = kind == Kind.READ || failure.nothingApplied();
        long pause = engine.pauseNanos(FIRST_PAUSE, LONGEST_PAUSE, attempts);
        boolean time = deadline - engine.nanoTime() - pause > fairNanos();
        if (!failure.retryable() || !safe || !time || attempts >= MOST_ATTEMPTS) {
            CallFailure best = explained(mostTelling(failure));
            outcome.complete(failed.apply(attempts == 1 ? best : summary(best)));
            return;
        }
        earlier = failure;
        boolean elsewhere = target.hasAlternatives() && !tried.contains(node);
        tried = with(node);
        boolean redirected = !failure.leader().isEmpty() && target.canAsk(failure.leader());
        if (redirected) {
            tried = Set.of(node); // A node that was tried earlier may have become the leader since.
            redirects++;
        }
        boolean atOnce = redirected ? redirects <= MOST_REDIRECTS : elsewhere && attempts <= 2;
        again(atOnce ? 0 : pause, failure);
    }

    private CallFailure explained(CallFailure failure) {
        return failure.leader().isEmpty() || !engine.nodes().forwardsToLeader()
                ? failure
                : failure.withMessage(failure.message() + "; this client has no connection to the leader's address");
    }

    /** If a read timed out, prefers the error of the previous attempt, which is more specific. */
    private CallFailure mostTelling(CallFailure last) {
        CallFailure before = earlier;
        boolean cutOff = kind == Kind.READ && last.reason().equals(ClientReason.NO_ANSWER.name());
        return cutOff && before != null ? before : last;
    }

    /**
     * Returns the minimum time that must remain for a retry. A write sent just before its deadline would probably have
     * an unknown outcome, whereas an unsent write is known not to be applied.
     */
    private long fairNanos() {
        return kind == Kind.READ ? 0 : Math.min(FAIR_WRITE_NANOS, (deadline - begin) / 3);
    }

    /** Schedules the next attempt. Every eighth attempt makes all nodes eligible again. */
    private void again(long pauseNanos, CallFailure last) {
        if (attempts % 8 == 0) {
            tried = Set.of();
        }
        try {
            engine.timer().schedule(this::attempt, pauseNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            outcome.complete(failed.apply(new CallFailure(
                    ClientReason.CLIENT_CLOSED.name(), "the client was closed", last.nothingApplied(), false, false)));
        }
    }

    private Set<Node> with(Node node) {
        Set<Node> more = new HashSet<>(tried);
        more.add(node);
        return more;
    }

    private CallFailure summary(CallFailure last) {
        double seconds = (engine.nanoTime() - begin) / 1e9;
        return last.withMessage(
                String.format(Locale.ROOT, "%s (%d attempts in %.1f s)", last.message(), attempts, seconds));
    }
}
