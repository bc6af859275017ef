package io.kvcluster.node.seams;

import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adapts a Netty event loop to {@link Loop}. Tasks run in submission order, interleaved with network I/O. */
final class NetworkLoop implements Loop {
    /** Delays of at least this length use the timing wheel, and may fire up to two ticks late. */
    private static final long MIN_WHEEL_DELAY_NANOS = 2 * DeadlineWheel.TICK_NANOS;

    private final EventLoop eventLoop;
    private final int capacity;
    private final Consumer<Throwable> onBug;
    private final AtomicInteger depth = new AtomicInteger();
    /**
     * Each operation sets and cancels a deadline or two. In Netty's scheduler, each of those would cost a heap
     * operation.
     */
    private final DeadlineWheel deadlines = new DeadlineWheel(this::scheduleInNetty, new SystemClock());

    NetworkLoop(EventLoop eventLoop, int capacity, Consumer<Throwable> onBug) {
        this.eventLoop = eventLoop;
        this.capacity = capacity;
        this.onBug = onBug;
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
        try {
            eventLoop.execute(() -> {
                depth.decrementAndGet();
                run(task);
            });
        } catch (RejectedExecutionException ended) {
            depth.decrementAndGet(); // The node is stopping, so the task is dropped.
        }
    }

    /** Reports exceptions as bugs. Netty would only log them and continue. */
    private void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable bug) {
            onBug.accept(bug);
        }
    }

    @Override
    public Timer schedule(long nanos, Runnable task) {
        if (nanos >= MIN_WHEEL_DELAY_NANOS && eventLoop.inEventLoop()) {
            WheelTimer deadline = new WheelTimer(System.nanoTime() + nanos, task);
            deadlines.add(deadline);
            return deadline;
        }
        return scheduleInNetty(nanos, task);
    }

    private Timer scheduleInNetty(long nanos, Runnable task) {
        NettyTimer due = new NettyTimer(task);
        try {
            due.future = eventLoop.schedule(due, Math.max(0, nanos), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException ended) {
            due.cancelled = true;
        }
        return due;
    }

    @Override
    public boolean isCurrent() {
        return eventLoop.inEventLoop();
    }

    @Override
    public int depth() {
        return depth.get();
    }

    private final class WheelTimer extends DeadlineWheel.Entry implements Timer {
        private final Runnable task;
        private boolean done;

        private WheelTimer(long nanos, Runnable task) {
            super(nanos);
            this.task = task;
        }

        @Override
        protected void expired() {
            cancel();
            run(task);
        }

        @Override
        public void cancel() {
            if (!done) {
                done = true;
                deadlines.remove(this);
            }
        }
    }

    private final class NettyTimer implements Timer, Runnable {
        private final Runnable task;
        private @Nullable Future<?> future;
        private volatile boolean cancelled;

        private NettyTimer(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (!cancelled) {
                NetworkLoop.this.run(task);
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
            Future<?> queued = future;
            if (queued != null) {
                queued.cancel(false);
            }
        }
    }
}
