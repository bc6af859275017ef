package io.kvcluster.node.storage.log;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The queue of entries for the log loop: many producers, one consumer, bounded by count and by bytes. */
final class LogInbox {
    private final int maxEntries;
    private final long maxBytes;
    private final ConcurrentLinkedQueue<LogEntry> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger entries = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean takerIsCalled = new AtomicBoolean();

    LogInbox(int maxEntries, long maxBytes) {
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
    }

    /**
     * Adds the entry, or returns false if the queue is full. Thread-safe.
     *
     * @param must whether to bypass the limits
     */
    boolean offer(LogEntry entry, boolean must) {
        if (!must && (entries.get() >= maxEntries || bytes.get() >= maxBytes)) {
            return false;
        }
        entries.incrementAndGet();
        bytes.addAndGet(entry.payloadBytes());
        waiting.add(entry);
        return true;
    }

    /** Returns true if the caller must wake the consumer because no wakeup is pending. Thread-safe. */
    boolean shouldCall() {
        return !takerIsCalled.get() && takerIsCalled.compareAndSet(false, true);
    }

    /** Clears the pending wakeup, so that the next producer wakes the consumer again. */
    void called() {
        takerIsCalled.set(false);
    }

    @Nullable
    LogEntry peek() {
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
