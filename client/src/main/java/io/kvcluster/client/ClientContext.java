package io.kvcluster.client;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** The state shared by all operations of a client: nodes, discovery, timer, clock and random generator. */
record ClientContext(
        NodePool nodes,
        Discovery discovery,
        ScheduledExecutorService timer,
        LongSupplier clock,
        RandomGenerator random) {

    long nanoTime() {
        return clock.getAsLong();
    }

    /**
     * Returns an exponential backoff, capped at {@code longest}. Jitter of up to half the delay keeps clients from
     * retrying in lockstep.
     */
    long backoffNanos(Duration first, Duration longest, int attempt) {
        long full = Math.min(longest.toNanos(), first.toNanos() << Math.min(attempt - 1, 20));
        return full / 2 + random.nextLong(full / 2 + 1);
    }
}
