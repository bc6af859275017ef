package io.kvcluster.client;

import io.kvcluster.proto.kv.WatchResponse;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open watch, from {@link KvClient#watch}. Take its events with {@link #next}, and close it afterwards.
 *
 * <p>After a retryable error, a broken connection or 25 s without a message, {@code next} reconnects with the latest
 * token, to another node if there is one. It keeps trying until the watch is closed.
 *
 * <p>A caller that stops taking events pauses the stream. The client then holds at most two messages and one HTTP/2
 * flow-control window for this watch, and other operations are not affected.
 *
 * <p>Thread-safe, but usually one thread takes the events. Any thread may call {@link #close} to end its wait.
 */
public final class Watch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watch.class);

    /** Nodes send a keep-alive every 10 s, so this tolerates one that is missing. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(25);

    private static final long MEMBERSHIP_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIN_ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(20);
    private static final Duration MAX_OPENING_BACKOFF = Duration.ofMillis(500);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);

    private final ClientContext engine;
    private final Watches watches;
    private final WatchOptions options;
    private final long openDeadlineNanos;
    private final AtomicReference<@Nullable WatchCall> call = new AtomicReference<>();
    private final CompletableFuture<WatchException> end = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile String token;
    private volatile Consumer<WatchException> reconnectListener = unused -> {};

    /** Guards the remaining fields after {@link #establish}. Network threads never take it. */
    private final ReentrantLock consumer = new ReentrantLock();

    /** The undelivered events of one message. A reconnect happens only when this is empty. */
    private final Queue<WatchEvent> events = new ArrayDeque<>();

    private final Set<Node> tried = new HashSet<>();
    private boolean established;
    private @Nullable CallFailure openingFailure;
    private int failuresSinceSynced;
    private long credentialGeneration;
    private long connectAtNanos;
    private long silentSinceNanos;
    private long silenceLimitNanos;

    Watch(ClientContext engine, Watches watches, WatchOptions options) {
        this.engine = engine;
        this.watches = watches;
        this.options = options;
        this.token = options.resume();
        this.connectAtNanos = engine.nanoTime();
        this.openDeadlineNanos = connectAtNanos + options.timeout().toNanos();
    }

    /** Waits for the first message, or ends the watch and throws. */
    void establish() {
        try {
            while (!established) {
                throwIfEnded();
                advance(Long.MAX_VALUE);
            }
        } catch (InterruptedException unused) {
            Thread.currentThread().interrupt();
            close();
            throw new WatchException.Failed(ClientReason.INTERRUPTED.name(), "interrupted while waiting", true);
        }
    }

    /**
     * Waits for the next event.
     *
     * @throws WatchException if the watch has ended; every later call throws it again
     */
    public WatchEvent next() throws InterruptedException {
        return next(ChronoUnit.FOREVER.getDuration()).orElseThrow();
    }

    /**
     * Waits for the next event, up to the timeout. A timeout of zero polls. The watch stays open after a timeout or an
     * interrupt.
     *
     * @return empty if no event arrived in time
     * @throws WatchException if the watch has ended; every later call throws it again
     */
    public Optional<WatchEvent> next(Duration timeout) throws InterruptedException {
        long timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        long start = engine.nanoTime();
        if (!consumer.tryLock(timeoutNanos, TimeUnit.NANOSECONDS)) {
            return Optional.empty();
        }
        try {
            throwIfEnded();
            while (events.isEmpty()) {
                advance(Math.max(0, timeoutNanos - (engine.nanoTime() - start)));
                throwIfEnded();
                if (events.isEmpty() && engine.nanoTime() - start >= timeoutNanos) {
                    return Optional.empty();
                }
            }
            return Optional.of(deliver(events.remove()));
        } finally {
            consumer.unlock();
        }
    }

    /**
     * Returns the token that continues after the events that {@link #next} has returned. Before the first {@link
     * WatchEvent.Checkpoint}, this is the token of the options, which may be empty. It remains available after the
     * watch has ended.
     */
    public String token() {
        return token;
    }

    /** Returns the address of the node that the watch currently uses, or empty between attempts. */
    public Optional<Address> address() {
        return Optional.ofNullable(call.get()).map(current -> current.node().address());
    }

    /**
     * Sets a listener for the errors after which the watch reconnects. It runs on the thread that calls {@link #next}.
     * The next {@link WatchEvent.Synced} means that the watch has caught up again.
     */
    public void onReconnect(Consumer<WatchException> listener) {
        reconnectListener = Objects.requireNonNull(listener, "listener");
    }

    /** Ends the watch. Waiting and later calls of {@link #next} throw {@link WatchException.Closed}. */
    @Override
    public void close() {
        end(new WatchException.Closed());
    }

    private WatchEvent deliver(WatchEvent event) {
        if (event instanceof WatchEvent.Checkpoint checkpoint) {
            token = checkpoint.token();
        }
        if (event instanceof WatchEvent.Synced) {
            failuresSinceSynced = 0;
            tried.clear();
        }
        return event;
    }

    /** Takes one step: waits for the backoff, connects, or waits for a message. */
    private void advance(long maxWaitNanos) throws InterruptedException {
        WatchCall current = call.get();
        if (current != null) {
            receive(current, maxWaitNanos);
            return;
        }
        long backoffNanos = connectAtNanos - engine.nanoTime();
        if (backoffNanos > 0) {
            boolean unused = ended.await(Math.min(backoffNanos, maxWaitNanos), TimeUnit.NANOSECONDS);
        } else {
            connect();
        }
    }

    private void connect() {
        Node node = watches.acquire(tried);
        credentialGeneration = node.credentialGeneration();
        silentSinceNanos = engine.nanoTime();
        silenceLimitNanos = established ? SILENCE_NANOS : openingAttemptNanos();
        call.set(WatchCall.start(node, options.resuming(token)));
        if (end.isDone()) {
            disconnect(); // A concurrent close did not see this call.
        }
    }

    /** Leaves half of the remaining time for another node, in case this one is paused. */
    private long openingAttemptNanos() {
        long remaining = openDeadlineNanos - engine.nanoTime();
        boolean shared = engine.nodes().all().size() > 1 && remaining / 2 > MIN_ATTEMPT_NANOS;
        return Math.min(SILENCE_NANOS, shared ? remaining / 2 : remaining);
    }

    private void receive(WatchCall current, long maxWaitNanos) throws InterruptedException {
        if (established && !engine.nodes().contains(current.node())) {
            onFailure(
                    current.node(),
                    new CallFailure(
                            ClientReason.NODE_UNREACHABLE.name(),
                            current.node() + " is no longer the address of a member",
                            true,
                            true,
                            false));
            return;
        }
        long untilSilent = silenceLimitNanos - (engine.nanoTime() - silentSinceNanos);
        switch (current.poll(Math.min(Math.min(maxWaitNanos, untilSilent), MEMBERSHIP_CHECK_NANOS))) {
            case WatchCall.Result.Message(WatchResponse response) -> {
                established = true;
                silentSinceNanos = engine.nanoTime();
                silenceLimitNanos = SILENCE_NANOS;
                response.getEventsList()
                        .forEach(event -> Messages.watchEvent(event).ifPresent(events::add));
            }
            case WatchCall.Result.Ended(CallFailure failure) -> onFailure(current.node(), failure);
            case null -> {
                long silentNanos = engine.nanoTime() - silentSinceNanos;
                if (silentNanos >= silenceLimitNanos) {
                    onFailure(current.node(), current.timedOut(silentNanos));
                }
            }
        }
    }

    private void onFailure(Node node, CallFailure failure) {
        disconnect();
        if (end.isDone()) {
            return;
        }
        if (failure.concernsCredentials()
                && engine.nodes()
                        .credentials()
                        .changedSince(credentialGeneration)
                        .join()) {
            backOff(failure); // The channel may not use the new credentials yet.
            return;
        }
        if (!engine.nodes().mayRetry(failure, node, tried)) {
            end(WatchException.of(failure));
            return;
        }
        if (failure.nodeSuspect()) {
            node.markSuspect();
        }
        engine.discovery().requestRefresh();
        if (!tried.add(node)) {
            tried.retainAll(Set.of(node)); // Every usable node was tried, so start over.
        }
        backOff(failure);
        if (established) {
            LOG.debug("reconnecting a watch: {} [{}]", failure.message(), failure.reason());
            reconnectListener.accept(WatchException.of(failure));
        }
    }

    /** Delays the next attempt, or ends the watch if it cannot open before its deadline. */
    private void backOff(CallFailure failure) {
        failuresSinceSynced++;
        connectAtNanos = engine.nanoTime()
                + engine.backoffNanos(
                        INITIAL_BACKOFF, established ? MAX_BACKOFF : MAX_OPENING_BACKOFF, failuresSinceSynced);
        if (!established) {
            endIfOutOfTime(failure);
        }
    }

    private void endIfOutOfTime(CallFailure last) {
        // The last attempt may be too short for a response, so an earlier error is more specific.
        CallFailure best =
                openingFailure != null && last.reason().equals(ClientReason.NO_ANSWER.name()) ? openingFailure : last;
        openingFailure = best;
        if (connectAtNanos - openDeadlineNanos >= 0) {
            end(WatchException.of(best));
        }
    }

    private void disconnect() {
        WatchCall current = call.getAndSet(null);
        if (current != null) {
            current.cancel();
            watches.release(current.node());
        }
    }

    private void end(WatchException cause) {
        end.complete(cause);
        ended.countDown();
        disconnect();
        watches.remove(this);
    }

    private void throwIfEnded() {
        if (end.isDone()) {
            throw end.join();
        }
    }
}
