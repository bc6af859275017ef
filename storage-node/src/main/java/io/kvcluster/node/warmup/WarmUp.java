package io.kvcluster.node.warmup;

import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when a node that has joined its cluster takes clients. Runs on one loop, and never blocks it. */
public final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final Duration POLL = Duration.ofMillis(50);

    /** Why a warm-up ended. */
    public enum Result {
        WARM("warm"),
        TIME_LIMIT("time-limit"),
        /** The cluster has data, and no other member takes clients. */
        OUTAGE("outage"),
        FAILED("failed"),
        /** The node is stopping, or needs the memory. */
        STOPPED("stopped");

        private final String label;

        Result(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /** The state of the real node. */
    public interface Host {
        /** Whether the cluster has data, and no other member takes clients. */
        boolean clientsAreWaiting();

        /** Whether a peer that may take clients has not reported its state yet. */
        boolean awaitsFirstHeartbeat();

        /** Whether the node has no link to any peer, and a handshake has timed out. */
        boolean isUnlinkedAfterTimeout();

        /** The loops that read the peers' heartbeats. */
        List<Loop> coreLoops();

        /** Whether a replica may still lack writes from the time when the node was down. */
        boolean isCatchingUp();

        boolean isStopping();

        /** Whether the node's own work leaves too little memory for the workload. */
        boolean lacksMemory();
    }

    /** The requests that make the JVM compile the node's code. They run on other threads. */
    public interface Workload {
        /** Whether it has ended and released its resources. */
        boolean isDone();

        /** Whether it has reached its goal. Otherwise it ended because too little time was left. */
        boolean isFast();

        /** The reason why it ended early, or null. */
        @Nullable Throwable failure();

        /** Does not wait for the end. */
        void cancel();
    }

    private final Loop loop;
    private final Clock clock;
    private final Host host;
    private final OutageDetector outages;
    private final long limitNanos;
    private final Supplier<Workload> workloads;
    private final BiConsumer<Result, Duration> ended;
    private final long startNanos;
    private @Nullable Workload workload;

    /** @param ended called once, when the node should take clients */
    public static void start(
            Loop loop,
            Clock clock,
            Duration limit,
            Host host,
            Supplier<Workload> workloads,
            BiConsumer<Result, Duration> ended) {
        new WarmUp(loop, clock, limit, host, workloads, ended).poll();
    }

    private WarmUp(
            Loop loop,
            Clock clock,
            Duration limit,
            Host host,
            Supplier<Workload> workloads,
            BiConsumer<Result, Duration> ended) {
        this.loop = loop;
        this.clock = clock;
        this.host = host;
        this.outages = new OutageDetector(host, clock);
        this.limitNanos = limit.toNanos();
        this.workloads = workloads;
        this.ended = ended;
        this.startNanos = clock.nanos();
    }

    private void poll() {
        Duration elapsed = Duration.ofNanos(clock.nanos() - startNanos);
        Result result = result(elapsed.toNanos() >= limitNanos);
        Workload running = workload;
        if (result == null) {
            // The workload would slow down a node that is about to take clients.
            if (running == null && !host.clientsAreWaiting()) {
                LOG.info(
                        "event=warming-up limitSeconds={}",
                        Duration.ofNanos(limitNanos).toSeconds());
                workload = workloads.get();
            }
            loop.schedule(POLL.toNanos(), this::poll);
            return;
        }
        if (running != null) {
            running.cancel();
            if (result == Result.FAILED) {
                LOG.warn("event=warm-up-failed: the node takes clients, but is slow at first", running.failure());
            }
        }
        LOG.info("event=warm-up-ended result={} millis={}", result.label(), elapsed.toMillis());
        ended.accept(result, elapsed);
    }

    /** Returns null while the warm-up continues. */
    private @Nullable Result result(boolean timeIsUp) {
        if (host.isStopping()) {
            return Result.STOPPED;
        }
        if (outages.isOutage()) {
            return Result.OUTAGE;
        }
        Workload running = workload;
        if (running != null && running.failure() != null) {
            return timeIsUp || !host.isCatchingUp() ? Result.FAILED : null;
        }
        if (running != null && running.isDone()) {
            if (!host.isCatchingUp()) {
                return running.isFast() ? Result.WARM : Result.TIME_LIMIT;
            }
        } else if (host.lacksMemory()) {
            return Result.STOPPED;
        }
        return timeIsUp ? Result.TIME_LIMIT : null;
    }
}
