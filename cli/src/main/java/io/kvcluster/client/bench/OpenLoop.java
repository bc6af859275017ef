package io.kvcluster.client.bench;

import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts operations at a fixed rate on one thread. Operation i is due at {@code begin + i / rate}, and its latency is
 * measured from that time. Delays in the servers or in this process are therefore included, which avoids coordinated
 * omission. At the in-flight limit, the next operation waits but keeps its due time.
 */
final class OpenLoop implements Load {
    private static final long POLL_MILLIS = 100;

    private final Operation operation;
    private final Pace.Open pace;
    private final long seed;
    private final Semaphore permits;
    private final LongAdder completed = new LongAdder();
    private final Thread thread;
    private volatile long begin;
    private volatile boolean stopped;

    OpenLoop(Operation operation, Pace.Open pace, long seed) {
        this.operation = operation;
        this.pace = pace;
        this.seed = seed;
        this.permits = new Semaphore(pace.inFlight());
        this.thread = Thread.ofPlatform().daemon().name("kv-bench-rate").unstarted(this::run);
    }

    @Override
    public void start() {
        begin = System.nanoTime();
        thread.start();
    }

    private void run() {
        SplittableRandom random = new SplittableRandom(seed);
        double interval = TimeUnit.SECONDS.toNanos(1) / pace.perSecond();
        for (long i = 0; !stopped; i++) {
            long due = begin + (long) (i * interval);
            if (waitFor(due) && acquirePermit()) {
                operation.start(random, due).whenComplete((_, _) -> {
                    completed.increment();
                    permits.release();
                });
            }
        }
    }

    private boolean waitFor(long due) {
        for (long left = due - System.nanoTime(); left > 0 && !stopped; left = due - System.nanoTime()) {
            LockSupport.parkNanos(Math.min(left, TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS)));
        }
        return !stopped;
    }

    private boolean acquirePermit() {
        try {
            while (!permits.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                if (stopped) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            stopped = true; // This thread is interrupted only when the process exits.
            return false;
        }
    }

    @Override
    public OptionalLong backlog() {
        double due = (System.nanoTime() - begin) / 1e9 * pace.perSecond();
        return OptionalLong.of(Math.max(0, (long) due - completed.sum()));
    }

    @Override
    public void stop() throws InterruptedException {
        stopped = true;
        thread.join();
        permits.acquire(pace.inFlight());
    }
}
