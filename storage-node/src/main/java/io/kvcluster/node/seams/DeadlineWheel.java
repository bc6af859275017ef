package io.kvcluster.node.seams;

import org.jspecify.annotations.Nullable;

/**
 * A hashed timing wheel (Varghese and Lauck, 1987) for the deadlines of one loop, nearly all of which are cancelled
 * before they expire. It has 1,024 buckets of 10 ms; adding and removing take constant time. A deadline more than one
 * revolution away stays in its bucket until it is due. The wheel ticks only while it has entries.
 */
public final class DeadlineWheel {
    public static final long TICK_NANOS = 10_000_000;
    private static final int BUCKETS = 1_024;

    private final Loop loop;
    private final Clock clock;
    private final long originNanos;
    private final @Nullable Entry[] buckets = new @Nullable Entry[BUCKETS];
    private int size;
    private boolean turning;

    /** The buckets of all earlier ticks have been processed. */
    private long nextTick;

    /** One deadline, linked into its bucket. */
    public abstract static class Entry {
        private final long deadlineNanos;
        private int bucket;
        private @Nullable Entry before;
        private @Nullable Entry after;

        /** @param deadlineNanos on the wheel's clock */
        protected Entry(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }

        /** Called at most two ticks after the deadline. Must {@link #remove} the entry. */
        protected abstract void expired();
    }

    public DeadlineWheel(Loop loop, Clock clock) {
        this.loop = loop;
        this.clock = clock;
        this.originNanos = clock.nanos();
    }

    public void add(Entry entry) {
        if (!turning) {
            nextTick = tickOf(clock.nanos());
            turning = true;
            loop.after(TICK_NANOS, this::turn);
        }
        entry.bucket = (int) (Math.max(nextTick, tickOf(entry.deadlineNanos)) % BUCKETS);
        Entry head = buckets[entry.bucket];
        entry.after = head;
        if (head != null) {
            head.before = entry;
        }
        buckets[entry.bucket] = entry;
        size++;
    }

    /** Removes an entry. Must be called exactly once for each added entry. */
    public void remove(Entry entry) {
        Entry before = entry.before;
        Entry after = entry.after;
        if (before == null) {
            buckets[entry.bucket] = after;
        } else {
            before.after = after;
        }
        if (after != null) {
            after.before = before;
        }
        entry.before = null;
        entry.after = null;
        size--;
    }

    private void turn() {
        long now = clock.nanos();
        long nowTick = tickOf(now);
        // A bucket is processed after its tick has ended. After a long pause, one revolution covers all buckets.
        long last = Math.min(nowTick - 1, nextTick + BUCKETS - 1);
        for (long tick = nextTick; tick <= last; tick++) {
            expire((int) (tick % BUCKETS), now);
        }
        nextTick = Math.max(nextTick, nowTick);
        if (size == 0) {
            turning = false;
        } else {
            loop.after(TICK_NANOS, this::turn);
        }
    }

    private void expire(int bucket, long now) {
        Entry entry = buckets[bucket];
        while (entry != null) {
            Entry after = entry.after;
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
