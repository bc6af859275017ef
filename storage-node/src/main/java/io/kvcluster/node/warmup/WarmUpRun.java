package io.kvcluster.node.warmup;

import com.google.common.util.concurrent.Uninterruptibles;
import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.telemetry.ScratchLogFilter;
import io.kvcluster.node.telemetry.Tracing;
import io.kvcluster.security.SecurityVolume;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs rounds of the workload on scratch clusters until they are fast, on its own thread. Thread-safe. */
public final class WarmUpRun implements WarmUp.Workload {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUpRun.class);

    /** The heap that the scratch cluster and its clients use at most. */
    public static final long MEMORY_BYTES = 32 << 20;

    /** Smaller heaps have the serial collector, which would otherwise pause clients to collect the scratch cluster. */
    private static final long SERIAL_HEAP_BYTES = 512 << 20;

    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(4);
    private static final long QUIET_MILLIS = 400;
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    /** The first round is interpreted, and takes about this many times longer than the second. */
    private static final int FIRST_ROUND_FACTOR = 3;

    private final Clock clock = SystemEnvironment.systemClock();
    private final long deadlineNanos;
    private final ScratchRun.Setup setup;
    private final MemoryBudget memory;
    private final Progress progress = new Progress();
    private final ThreadGroup threads = new ThreadGroup("warm-up");
    private final Thread thread =
            Thread.ofPlatform().group(threads).name("warm-up").daemon().unstarted(this::run);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private int rounds;
    private long roundStartNanos = clock.nanos();
    private volatile boolean fast;
    private volatile boolean cancelled;

    private WarmUpRun(ScratchRun.Setup setup, MemoryBudget memory, Duration limit) {
        this.deadlineNanos = clock.nanos() + limit.toNanos();
        this.setup = setup;
        this.memory = memory;
    }

    /** The parameters describe the real node; see {@link ScratchRun.Setup}. */
    public static WarmUpRun start(
            String owner,
            ScratchNode.Starter starter,
            Optional<SecurityVolume> security,
            Optional<RedisSettings> redis,
            MemoryBudget memory,
            Duration limit) {
        WarmUpRun run = new WarmUpRun(new ScratchRun.Setup(owner, starter, security, redis), memory, limit);
        memory.account(MemoryUse.WARM_UP).charge(MEMORY_BYTES);
        run.thread.start();
        return run;
    }

    private void run() {
        Tracing.suppressOnThisThread();
        try (var _ = ScratchLogFilter.silenceThisThreadAndItsChildren()) {
            ScratchRun.repeat(setup, this::fail, this::runRound);
            if (!cancelled && memory.heapBytes() < SERIAL_HEAP_BYTES) {
                System.gc();
            }
            awaitIdleCompilers();
        } catch (Throwable failed) {
            fail(failed);
        } finally {
            memory.account(MemoryUse.WARM_UP).release(MEMORY_BYTES);
        }
    }

    private boolean runRound(ScratchRun run) throws Exception {
        try (HttpClient client = new HttpClient(run.admin(), run.nodes().getFirst())) {
            client.readStatusPages();
        }
        long before = cpuNanos();
        int failures = run.round().run();
        long cpuNanos = cpuNanos() - before;
        int allFailures = failures + run.round().sendLargeValues();
        ScratchLogFilter.unsilenced(() ->
                LOG.info("event=warm-up-round cpuMillis={} failedRequests={}", cpuNanos / 1_000_000, allFailures));
        fast = !progress.continuesAfter(cpuNanos);
        // A round that the time limit cuts off would leave its compilations and its garbage to the first clients.
        long now = clock.nanos();
        long nextNanos = (now - roundStartNanos) / (rounds++ == 0 ? FIRST_ROUND_FACTOR : 1);
        boolean anotherFits = deadlineNanos - now > nextNanos + SETTLE_NANOS;
        roundStartNanos = now;
        return !fast && anotherFits && !cancelled;
    }

    /** The compilers have a backlog after the last round, and would take half of the CPU time from the first clients. */
    private void awaitIdleCompilers() throws InterruptedException {
        CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
        long endNanos = clock.nanos() + SETTLE_NANOS;
        long before = -1;
        while (compilers != null && compilers.getTotalCompilationTime() != before && clock.nanos() - endNanos < 0) {
            before = compilers.getTotalCompilationTime();
            TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
        }
    }

    /** Returns the CPU time of the scratch nodes and their clients, without that of the compilers and the real node. */
    private long cpuNanos() {
        Thread[] all = new Thread[2 * threads.activeCount()];
        return Arrays.stream(all, 0, threads.enumerate(all))
                .mapToLong(
                        each -> Math.max(0, ManagementFactory.getThreadMXBean().getThreadCpuTime(each.threadId())))
                .sum();
    }

    private void fail(Throwable cause) {
        if (!cancelled) {
            failure.compareAndSet(null, cause);
            cancel();
        }
    }

    /** Cancels the workload, and blocks until it has removed its threads and files, or for ten seconds. */
    public void stop() {
        cancel();
        Uninterruptibles.joinUninterruptibly(thread, STOP_LIMIT);
    }

    @Override
    public boolean isDone() {
        return !thread.isAlive();
    }

    @Override
    public boolean isFast() {
        return fast;
    }

    @Override
    public @Nullable Throwable failure() {
        return failure.get();
    }

    @Override
    public void cancel() {
        cancelled = true;
        thread.interrupt();
    }
}
