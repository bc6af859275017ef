package io.kvcluster.node.seams;

import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A hashed timing wheel (Varghese and Lauck, 1987) for the deadlines of one loop, nearly all of which are cancelled
 * before they expire. It has 1,024 buckets of 10 ms; adding and removing take constant time. A deadline more than one
 * revolution away stays in its bucket until it is due. The wheel sleeps through empty buckets, because each
 * wake-up costs an idle node CPU time.
 */
public final class DeadlineWheel {
    public static final long TICK_NANOS = 10_000_000;
    private static final int BUCKETS = 1_024;

    /** A timer may fire slightly early, because it need not agree with the clock. */
    private static final long MIN_SLEEP_NANOS = 1_000_000;

    private final BiFunction<Long, Runnable, Loop.Timer> scheduler;
    private final Clock clock;
    private final long originNanos;
    private final @Nullable Entry[] buckets = new @Nullable Entry[BUCKETS];
    private int size;
    private Loop.@Nullable Timer timer;

    /** The timer fires when this tick has ended. */
    private long wakeTick;

    /** The buckets of all earlier ticks have been processed. */
    private long nextTick;

    /** One deadline, linked into its bucket. */
    public abstract static class Entry {
        private final long deadlineNanos;
        private int bucket;
        private @Nullable Entry previous;
        private @Nullable Entry next;

        /** @param deadlineNanos on the wheel's clock */
        protected Entry(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }

        /** Called at most two ticks after the deadline. Must {@link #remove} the entry. */
        protected abstract void expired();
    }

    public DeadlineWheel(Loop loop, Clock clock) {
        this(loop::schedule, clock);
    }

    /** @param scheduler runs a task on the loop after a delay in nanoseconds */
    DeadlineWheel(BiFunction<Long, Runnable, Loop.Timer> scheduler, Clock clock) {
        this.scheduler = scheduler;
        this.clock = clock;
        this.originNanos = clock.nanos();
    }

    public void add(Entry entry) {
        if (timer == null) {
            nextTick = tickOf(clock.nanos());
        }
        long tick = Math.max(nextTick, tickOf(entry.deadlineNanos));
        if (timer == null || tick < wakeTick) {
            sleepUntilEndOf(tick);
        }
        entry.bucket = (int) (tick % BUCKETS);
        Entry head = buckets[entry.bucket];
        entry.next = head;
        if (head != null) {
            head.previous = entry;
        }
        buckets[entry.bucket] = entry;
        size++;
    }

    /** Removes an entry. Must be called exactly once for each added entry. */
    public void remove(Entry entry) {
        Entry before = entry.previous;
        Entry after = entry.next;
        if (before == null) {
            buckets[entry.bucket] = after;
        } else {
            before.next = after;
        }
        if (after != null) {
            after.previous = before;
        }
        entry.previous = null;
        entry.next = null;
        size--;
    }

    private void sleepUntilEndOf(long tick) {
        if (timer != null) {
            timer.cancel();
        }
        wakeTick = tick;
        long nanos = originNanos + (tick + 1) * TICK_NANOS - clock.nanos();
        timer = scheduler.apply(Math.max(MIN_SLEEP_NANOS, nanos), this::onTick);
    }

    private void onTick() {
        wakeTick = Long.MIN_VALUE; // Entries that the callbacks add are found below.
        long now = clock.nanos();
        long nowTick = tickOf(now);
        // A bucket is processed after its tick has ended. After a long pause, one revolution covers all buckets.
        long last = Math.min(nowTick - 1, nextTick + BUCKETS - 1);
        for (long tick = nextTick; tick <= last; tick++) {
            expire((int) (tick % BUCKETS), now);
        }
        nextTick = Math.max(nextTick, nowTick);
        timer = null;
        if (size > 0) {
            long tick = nextTick;
            while (buckets[(int) (tick % BUCKETS)] == null) {
                tick++;
            }
            sleepUntilEndOf(tick);
        }
    }

    private void expire(int bucket, long now) {
        Entry entry = buckets[bucket];
        while (entry != null) {
            Entry after = entry.next;
            if (entry.deadlineNanos - now <= 0) {
                entry.expired();
                // The callback may have changed the list, so restart from its head.
                after = buckets[bucket];
            }
            entry = after;
        }
    }

    private long tickOf(long nanos) {
        return Math.max(0, (nanos - originNanos) / TICK_NANOS);
    }
}
