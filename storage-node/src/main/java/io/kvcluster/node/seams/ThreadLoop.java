package io.kvcluster.node.seams;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A {@link Loop} on its own platform thread. It runs due timers between batches of tasks, and parks when idle. The
 * thread sets {@code parked} before its last check of the mailbox, and producers read the flag after adding a task, so
 * a wake-up is never lost.
 */
final class ThreadLoop implements Loop {
    private static final int BATCH = 256;
    private static final int PURGE_THRESHOLD = 1_024;

    private final int capacity;
    private final Consumer<Throwable> onBug;
    private final ConcurrentLinkedQueue<Runnable> mailbox = new ConcurrentLinkedQueue<>();
    private final AtomicInteger depth = new AtomicInteger();
    private final Thread thread;
    private volatile boolean parked;
    private volatile boolean stopped;

    // Owned by the thread.
    private final PriorityQueue<ScheduledTask> timers = new PriorityQueue<>(
            Comparator.<ScheduledTask>comparingLong(due -> due.dueNanos).thenComparingLong(due -> due.order));
    private final long origin = System.nanoTime();
    private long timerSequence;
    private int cancelled;

    ThreadLoop(String name, int capacity, Consumer<Throwable> onBug) {
        this.capacity = capacity;
        this.onBug = onBug;
        this.thread = Thread.ofPlatform().name(name).daemon(true).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Stops the thread after the current task. Queued tasks are dropped. */
    void stop() {
        stopped = true;
        LockSupport.unpark(thread);
    }

    /** Waits until the thread has ended after {@link #stop}, or the time has passed. */
    void awaitStop(Duration limit) throws InterruptedException {
        if (!isCurrent()) {
            thread.join(limit);
        }
    }

    @Override
    public boolean offer(Runnable task) {
        if (depth.get() >= capacity) {
            return false;
        }
        post(task);
        return true;
    }

    @Override
    public void post(Runnable task) {
        depth.incrementAndGet();
        mailbox.add(task);
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public Timer schedule(long nanos, Runnable task) {
        ScheduledTask due = new ScheduledTask(now() + Math.max(0, nanos), task);
        if (isCurrent()) {
            enqueueTimer(due);
        } else {
            post(() -> enqueueTimer(due));
        }
        return due;
    }

    @Override
    public boolean isCurrent() {
        return Thread.currentThread().threadId() == thread.threadId();
    }

    @Override
    public int depth() {
        return depth.get();
    }

    private void run() {
        try {
            while (!stopped) {
                if (runTasks() + runTimers() == 0) {
                    idle();
                }
            }
        } catch (Throwable bug) {
            onBug.accept(bug);
        }
    }

    private int runTasks() {
        int ran = 0;
        while (ran < BATCH && !stopped) {
            Runnable task = mailbox.poll();
            if (task == null) {
                break;
            }
            depth.decrementAndGet();
            task.run();
            ran++;
        }
        return ran;
    }

    private int runTimers() {
        int ran = 0;
        while (ran < BATCH && !stopped) {
            ScheduledTask due = timers.peek();
            if (due == null || due.dueNanos > now()) {
                break;
            }
            timers.poll();
            due.queued = false;
            if (due.cancelled) {
                cancelled--;
            } else {
                due.task.run();
                ran++;
            }
        }
        return ran;
    }

    private void idle() {
        parked = true;
        if (mailbox.isEmpty() && !stopped) {
            ScheduledTask due = timers.peek();
            if (due == null) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, due.dueNanos - now());
            }
        }
        parked = false;
    }

    private void enqueueTimer(ScheduledTask due) {
        due.order = timerSequence++;
        due.queued = true;
        timers.add(due);
    }

    private long now() {
        return System.nanoTime() - origin;
    }

    private final class ScheduledTask implements Timer {
        private final long dueNanos;
        private final Runnable task;
        private long order;
        private boolean queued;
        private boolean cancelled;

        private ScheduledTask(long dueNanos, Runnable task) {
            this.dueNanos = dueNanos;
            this.task = task;
        }

        /**
         * Removal from the heap takes linear time, so cancelled timers stay until they are due or make up more than
         * half of the heap.
         */
        @Override
        public void cancel() {
            if (cancelled || !queued) {
                cancelled = true;
                return;
            }
            cancelled = true;
            ThreadLoop.this.cancelled++;
            if (ThreadLoop.this.cancelled > PURGE_THRESHOLD && ThreadLoop.this.cancelled > timers.size() / 2) {
                timers.removeIf(due -> due.cancelled);
                ThreadLoop.this.cancelled = 0;
            }
        }
    }
}
