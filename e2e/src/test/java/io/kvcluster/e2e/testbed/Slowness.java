package io.kvcluster.e2e.testbed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Measures how much other workloads on the machine slow this process down, so that time limits and rates meant for idle
 * CPUs can be scaled. Load from this process and its children, including the nodes, does not count: the factor is 1
 * while other workloads use less than {@link #OTHERS_SHARE} of the CPUs. Only Linux is measured.
 */
public final class Slowness implements AutoCloseable {
    static final double OTHERS_SHARE = 0.1;

    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long PAUSE_MILLIS = 90;
    /** USER_HZ, the same on every Linux that a JDK runs on. */
    private static final double TICKS_PER_SECOND = 100;

    private static final Path PROCESSES = Path.of("/proc");

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final ScheduledThreadPoolExecutor sampler = new ScheduledThreadPoolExecutor(1);
    private final LongAdder wallNanos = new LongAdder();
    private final LongAdder cpuNanos = new LongAdder();
    private final boolean known = Files.isReadable(PROCESSES.resolve("stat"));
    private final long beginNanos = System.nanoTime();
    private final double beginAll = known ? busySeconds() : 0;
    private final double beginOwn = known ? ownSeconds() : 0;

    /** Starts measuring. */
    public static Slowness watch() {
        Slowness slowness = new Slowness();
        slowness.sampler.scheduleWithFixedDelay(slowness::burst, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        return slowness;
    }

    private Slowness() {}

    /** Returns the slowdown since the measurement started. It is at least {@code e2e.slowness}, which defaults to 1. */
    public double factor() {
        if (!known) {
            return Settings.slowness();
        }
        double available =
                (System.nanoTime() - beginNanos) / 1e9 * Runtime.getRuntime().availableProcessors();
        double others = Math.max(0, busySeconds() - beginAll - (ownSeconds() - beginOwn));
        return Math.max(
                Settings.slowness(),
                factor(others / available, (double) wallNanos.sum() / Math.max(1, cpuNanos.sum())));
    }

    /**
     * @param othersShare the share of the machine's CPU time that other workloads use, from 0 to 1
     * @param stretch the ratio of wall-clock time to CPU time
     */
    static double factor(double othersShare, double stretch) {
        return othersShare < OTHERS_SHARE ? 1 : Math.max(1, stretch);
    }

    /** Spins for a fixed CPU time and records the wall-clock time that it took. */
    private void burst() {
        long wall = System.nanoTime();
        long cpu = threads.getCurrentThreadCpuTime();
        long used = 0;
        while (used < BURST_NANOS) {
            used = threads.getCurrentThreadCpuTime() - cpu;
        }
        cpuNanos.add(used);
        wallNanos.add(System.nanoTime() - wall);
    }

    private static double busySeconds() {
        return busySeconds(read(PROCESSES.resolve("stat")));
    }

    /**
     * Returns the busy time of all CPUs since boot, including steal time.
     *
     * @param stat the text of /proc/stat
     */
    static double busySeconds(String stat) {
        String[] fields = stat.lines().findFirst().orElseThrow().trim().split(" +");
        double ticks = 0;
        for (int i = 1; i < Math.min(fields.length, 9); i++) {
            if (i != 4 && i != 5) { // skips idle and iowait
                ticks += Double.parseDouble(fields[i]);
            }
        }
        return ticks / TICKS_PER_SECOND;
    }

    /** Returns the CPU time of this process and its descendants, including those that have exited. */
    private static double ownSeconds() {
        return Stream.concat(
                        Stream.of(ProcessHandle.current()),
                        ProcessHandle.current().descendants())
                .mapToDouble(process -> processSeconds(read(PROCESSES.resolve(process.pid() + "/stat"))))
                .sum();
    }

    /**
     * @param stat the text of /proc/PID/stat; empty if the process has exited, in which case its parent accounts for it
     */
    static double processSeconds(String stat) {
        if (stat.isEmpty()) {
            return 0;
        }
        // The name in parentheses may contain spaces.
        List<String> fields =
                List.of(stat.substring(stat.lastIndexOf(')') + 1).trim().split(" +"));
        return fields.subList(11, 15).stream().mapToDouble(Double::parseDouble).sum() / TICKS_PER_SECOND;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (NoSuchFileException ended) {
            return "";
        } catch (IOException e) {
            if (Files.exists(file)) {
                throw new UncheckedIOException(e);
            }
            return "";
        }
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
