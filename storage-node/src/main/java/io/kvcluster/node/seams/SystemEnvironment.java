package io.kvcluster.node.seams;

import com.sun.management.OperatingSystemMXBean;
import io.kvcluster.node.seams.memory.MemoryBudget;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The production environment: platform threads, the system clocks and a file system directory. Closing it stops its
 * threads.
 */
public final class SystemEnvironment implements Environment, AutoCloseable {
    /** Exit code for a violated invariant (EX_SOFTWARE in sysexits.h). */
    public static final int EXIT_BUG = 70;

    private static final Logger log = LoggerFactory.getLogger(SystemEnvironment.class);

    /** Limits the wait for the tasks of loops and workers, which could otherwise write files after {@link #close}. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(2);

    private final Clock clock;
    private final Disk disk;
    private final MemoryBudget memory;
    private final List<ThreadLoop> loops = new CopyOnWriteArrayList<>();
    private final List<ThreadWorker> workers = new CopyOnWriteArrayList<>();
    private final String threadPrefix;

    /** Replaces the halt of the process, for a scratch node. */
    private final @Nullable Consumer<Throwable> scratchFailure;

    private @Nullable EventLoops network;

    public SystemEnvironment(Disk disk) {
        this(disk, systemClock());
    }

    /** Creates an environment with a custom clock, for experiment mode. */
    public SystemEnvironment(Disk disk, Clock clock) {
        this(disk, clock, Runtime.getRuntime().maxMemory(), null);
    }

    private SystemEnvironment(Disk disk, Clock clock, long heapBytes, @Nullable Consumer<Throwable> scratchFailure) {
        this.disk = disk;
        this.clock = clock;
        this.memory = new MemoryBudget(heapBytes, EventLoops.directMemoryBytes(), clock);
        this.scratchFailure = scratchFailure;
        this.threadPrefix = scratchFailure == null ? "" : "warm-up-";
    }

    /**
     * Returns the environment of a temporary node that shares the process with a real one.
     *
     * @param failed called instead of halting the process
     */
    public static SystemEnvironment scratch(Disk disk, long heapBytes, Consumer<Throwable> failed) {
        return new SystemEnvironment(disk, systemClock(), heapBytes, failed);
    }

    public static Clock systemClock() {
        return new SystemClock();
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public RandomGenerator newRandom(String purpose) {
        return new SplittableRandom(new SecureRandom().nextLong());
    }

    @Override
    public Loop newLoop(String name, int mailbox) {
        ThreadLoop loop = new ThreadLoop(threadPrefix + name, mailbox, haltOnFailure(name));
        loops.add(loop);
        loop.start();
        return loop;
    }

    /** Returns the network event loops, which are also the core loops. The first call creates them. */
    public EventLoops network(int threads) {
        EventLoops existing = network;
        if (existing == null) {
            existing = new EventLoops(threadPrefix + "core", threads, haltOnFailure("a core loop"));
            network = existing;
        }
        return existing;
    }

    @Override
    public List<Loop> newCoreLoops(int count, int mailbox) {
        return network(count).loops(mailbox);
    }

    @Override
    public Worker newWorker(String name, int threads, int queue) {
        return newWorker(name, threads, queue, 0);
    }

    @Override
    public Worker newWorker(String name, int threads, int queue, long stackBytes) {
        ThreadWorker worker = new ThreadWorker(threadPrefix + name, threads, queue, stackBytes, haltOnFailure(name));
        workers.add(worker);
        return worker;
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public double cpuLoad() {
        return Math.max(
                0,
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getCpuLoad());
    }

    @Override
    public String bootId() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id"), StandardCharsets.US_ASCII)
                    .strip();
        } catch (IOException notLinux) {
            return "";
        }
    }

    @Override
    public void halt(int exitCode, String reason) {
        if (scratchFailure != null) {
            IllegalStateException failure = new IllegalStateException(reason);
            scratchFailure.accept(failure);
            throw failure;
        }
        try {
            log.error("Halting with exit code {}: {}", exitCode, reason);
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }

    @Override
    public void close() {
        loops.forEach(ThreadLoop::stop);
        workers.forEach(Worker::close);
        EventLoops existing = network;
        if (existing != null) {
            existing.close();
        }
        long deadline = System.nanoTime() + STOP_LIMIT.toNanos();
        try {
            for (ThreadLoop loop : loops) {
                loop.awaitStop(Duration.ofNanos(deadline - System.nanoTime()));
            }
            for (ThreadWorker worker : workers) {
                worker.awaitStop(Duration.ofNanos(deadline - System.nanoTime()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Consumer<Throwable> haltOnFailure(String name) {
        if (scratchFailure != null) {
            return scratchFailure;
        }
        return bug -> {
            try {
                log.error("Uncaught exception in {}", name, bug);
                halt(EXIT_BUG, "uncaught exception in " + name + ": " + bug);
            } finally {
                // Reached only if logging failed, for example when out of memory.
                Runtime.getRuntime().halt(EXIT_BUG);
            }
        };
    }
}
