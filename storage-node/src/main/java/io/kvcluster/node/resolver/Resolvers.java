package io.kvcluster.node.resolver;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.resolver.ResolverEvents.Failure;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.resolver.ConflictResolver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks up this node's custom conflict resolvers by name and runs them. */
public final class Resolvers {
    /** Maximum concurrent calls. */
    public static final int THREADS = 2;

    /** Maximum queued calls. */
    public static final int QUEUE = 256;

    private static final Logger log = LoggerFactory.getLogger(Resolvers.class);

    private final Map<String, ConflictResolver> byName;
    private final Environment.Worker worker;
    private final ResolverEvents events;
    /** Calls that have timed out but are still running. */
    private final AtomicInteger overdue = new AtomicInteger();

    /** @param worker a dedicated pool with {@link #THREADS} threads and a queue of {@link #QUEUE} */
    public Resolvers(Map<String, ConflictResolver> byName, Environment.Worker worker, ResolverEvents events) {
        this.byName = Map.copyOf(byName);
        this.worker = worker;
        this.events = events;
    }

    /**
     * Merges the values in the given order. {@code done} is called on {@code loop}, possibly before this method returns
     * and at the latest after {@link Limits#RESOLVER_MILLIS}. It receives null on failure, and the values then remain
     * siblings.
     *
     * @param values at least two values; not modified
     */
    public void resolve(String name, Key key, List<byte[]> values, Loop loop, Consumer<byte @Nullable []> done) {
        ConflictResolver resolver = byName.get(name);
        if (resolver == null) {
            events.failed(Failure.MISSING);
            done.accept(null);
            return;
        }
        Call call = new Call(resolver, key, List.copyOf(values), loop, done);
        if (overdue.get() >= THREADS || !worker.offer(call::run)) {
            events.failed(Failure.BUSY);
            done.accept(null);
            return;
        }
        call.timeoutTimer = loop.schedule(Limits.RESOLVER_MILLIS * 1_000_000L, call::onTimeout);
    }

    /**
     * One resolver call. It runs on the worker, and completes on the loop with its result or a timeout, whichever comes
     * first.
     */
    private final class Call {
        private final ConflictResolver resolver;
        private final Key key;
        private final List<byte[]> values;
        private final Loop loop;
        private final Consumer<byte @Nullable []> done;
        /** Accessed only on the loop. */
        Loop.@Nullable Timer timeoutTimer;

        private boolean ended;
        private final AtomicInteger state = new AtomicInteger(WAITING);

        private static final int WAITING = 0;
        private static final int RUNNING = 1;
        private static final int OVERDUE = 2;
        private static final int DONE = 3;

        Call(ConflictResolver resolver, Key key, List<byte[]> values, Loop loop, Consumer<byte @Nullable []> done) {
            this.resolver = resolver;
            this.key = key;
            this.values = values;
            this.loop = loop;
            this.done = done;
        }

        /** Runs on the worker. */
        void run() {
            if (!state.compareAndSet(WAITING, RUNNING)) {
                return; // timed out in the queue
            }
            byte @Nullable [] result = null;
            Failure failure = null;
            try {
                result = merged();
                failure = result.length > Limits.VALUE_BYTES ? Failure.TOO_LARGE : null;
            } catch (Throwable thrown) { // user code: even an Error must not stop the node
                failure = Failure.THREW;
                log.warn("event=resolver-threw resolver={} key={} error={}", resolver.name(), key, thrown.toString());
            }
            if (state.getAndSet(DONE) == OVERDUE) {
                overdue.decrementAndGet();
                return;
            }
            byte[] value = failure == null ? result : null;
            Failure why = failure;
            loop.post(() -> complete(value, why));
        }

        private byte[] merged() {
            byte[] merged = values.getFirst().clone();
            for (byte[] value : values.subList(1, values.size())) {
                merged = resolver.merge(key.bytes().clone(), merged, value.clone());
                if (merged == null) {
                    throw new NullPointerException("merge returned null");
                }
            }
            return merged;
        }

        private void onTimeout() {
            if (state.compareAndSet(RUNNING, OVERDUE)) {
                overdue.incrementAndGet();
            } else {
                state.compareAndSet(WAITING, DONE);
            }
            complete(null, Failure.TOO_SLOW);
        }

        private void complete(byte @Nullable [] value, @Nullable Failure why) {
            if (ended) {
                return;
            }
            ended = true;
            if (timeoutTimer != null) {
                timeoutTimer.cancel();
            }
            if (why == null) {
                events.resolved(values.size());
            } else {
                events.failed(why);
            }
            done.accept(value);
        }
    }
}
