package io.kvcluster.node.storage.log;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The queue of entries for the log loop: many producers, one consumer, bounded by count and by bytes. */
final class AppendQueue {
    private final int maxEntries;
    private final long maxBytes;
    private final ConcurrentLinkedQueue<LogEntry> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger entries = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean wakeupPending = new AtomicBoolean();

    AppendQueue(int maxEntries, long maxBytes) {
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
    }

    /**
     * Adds the entry, or returns false if the queue is full. Thread-safe.
     *
     * @param ignoreLimits whether to bypass the limits
     */
    boolean offer(LogEntry entry, boolean ignoreLimits) {
        if (!ignoreLimits && (entries.get() >= maxEntries || bytes.get() >= maxBytes)) {
            return false;
        }
        entries.incrementAndGet();
        bytes.addAndGet(entry.payloadBytes());
        waiting.add(entry);
        return true;
    }

    /** Returns true if the caller must wake the consumer because no wakeup is pending. Thread-safe. */
    boolean tryClaimWakeup() {
        return !wakeupPending.get() && wakeupPending.compareAndSet(false, true);
    }

    /** Clears the pending wakeup, so that the next producer wakes the consumer again. */
    void clearWakeup() {
        wakeupPending.set(false);
    }

    @Nullable LogEntry peek() {
        return waiting.peek();
    }

    /** Removes and returns the first entry. The queue must not be empty. */
    LogEntry take() {
        LogEntry head = waiting.remove();
        entries.decrementAndGet();
        bytes.addAndGet(-head.payloadBytes());
        return head;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    int depth() {
        return entries.get();
    }
}
