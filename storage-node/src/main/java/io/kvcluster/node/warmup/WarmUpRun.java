package io.kvcluster.node.warmup;

import io.kvcluster.node.redis.RedisSettings;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.telemetry.ScratchLogFilter;
import io.kvcluster.node.telemetry.Tracing;
import io.kvcluster.security.SecurityVolume;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs rounds of the workload on a scratch cluster until they are fast, on its own thread. Thread-safe. */
public final class WarmUpRun implements WarmUp.Workload {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUpRun.class);

    /** The heap that the scratch cluster and its clients use at most. */
    public static final long MEMORY_BYTES = 32 << 20;

    /** Smaller heaps have the serial collector, which would otherwise pause clients to collect the scratch cluster. */
    private static final long SERIAL_HEAP_BYTES = 512 << 20;

    private final ScratchRun.Setup setup;
    private final MemoryBudget memory;
    private final ThreadGroup threads = new ThreadGroup("warm-up");
    private final Thread thread =
            Thread.ofPlatform().group(threads).name("warm-up").daemon().unstarted(this::run);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean cancelled;

    private WarmUpRun(ScratchRun.Setup setup, MemoryBudget memory) {
        this.setup = setup;
        this.memory = memory;
    }

    /** The parameters describe the real node; see {@link ScratchRun.Setup}. */
    public static WarmUpRun start(
            String owner,
            ScratchNode.Starter starter,
            Optional<SecurityVolume> security,
            Optional<RedisSettings> redis,
            MemoryBudget memory) {
        WarmUpRun run = new WarmUpRun(new ScratchRun.Setup(owner, starter, security, redis), memory);
        memory.account(MemoryUse.WARM_UP).charge(MEMORY_BYTES);
        run.thread.start();
        return run;
    }

    private void run() {
        Tracing.suppressOnThisThread();
        try (var _ = ScratchLogFilter.silenceThisThreadAndItsChildren()) {
            ScratchRun.with(setup, this::fail, this::runUntilFast);
            if (!cancelled && memory.heapBytes() < SERIAL_HEAP_BYTES) {
                System.gc();
            }
        } catch (Throwable failed) {
            fail(failed);
        } finally {
            memory.account(MemoryUse.WARM_UP).release(MEMORY_BYTES);
        }
    }

    private void runUntilFast(ScratchRun run) throws Exception {
        try (HttpClient client = new HttpClient(run.admin(), run.nodes().getFirst())) {
            client.readStatusPages();
        }
        Progress progress = new Progress();
        while (!progress.isWarm() && !cancelled) {
            long before = cpuNanos();
            int failures = run.rounds().run();
            long cpuNanos = cpuNanos() - before;
            progress.record(cpuNanos);
            ScratchLogFilter.unsilenced(() ->
                    LOG.debug("event=warm-up-round cpuMillis={} failedRequests={}", cpuNanos / 1_000_000, failures));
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

    @Override
    public boolean isDone() {
        return !thread.isAlive();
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
