package io.kvcluster.node.storage.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The queue of entries for the log loop: many producers, one consumer, bounded by count and by bytes. */
final class AppendQueue {
    private final int maxEntries;
    private final long maxBytes;
    private final ConcurrentLinkedQueue<LogEntry> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger entries = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean wakeupPending = new AtomicBoolean();

    // Owned by the consumer.
    private final ArrayDeque<LogEntry> ahead = new ArrayDeque<>();
    private boolean othersWait;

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
        return ahead.isEmpty() && !othersWait ? waiting.peek() : ahead.peek();
    }

    /** If true, only the relocated entries that are queued now can be taken. They are older than any entry that they pass. */
    void offerOnlyRelocations(boolean only) {
        othersWait = only;
        if (only) {
            ahead.addAll(extract(waiting, LogEntry::isRelocation));
        }
    }

    /** Removes the matching entries. <b>Must</b>: the others keep their place, because producers add entries meanwhile. */
    List<LogEntry> remove(Predicate<LogEntry> test) {
        List<LogEntry> removed = extract(ahead, test);
        removed.addAll(extract(waiting, test));
        removed.forEach(this::onRemoved);
        return removed;
    }

    private static List<LogEntry> extract(Iterable<LogEntry> from, Predicate<LogEntry> test) {
        List<LogEntry> found = new ArrayList<>();
        for (Iterator<LogEntry> each = from.iterator(); each.hasNext(); ) {
            LogEntry entry = each.next();
            if (test.test(entry)) {
                each.remove();
                found.add(entry);
            }
        }
        return found;
    }

    boolean hasRelocation() {
        return !ahead.isEmpty() || waiting.stream().anyMatch(LogEntry::isRelocation);
    }

    /** Removes and returns the first entry. The queue must not be empty. */
    LogEntry take() {
        LogEntry head = ahead.isEmpty() ? waiting.remove() : ahead.remove();
        onRemoved(head);
        return head;
    }

    private void onRemoved(LogEntry entry) {
        entries.decrementAndGet();
        bytes.addAndGet(-entry.payloadBytes());
    }

    /** Whether no entry can be taken. */
    boolean isEmpty() {
        return peek() == null;
    }

    int depth() {
        return entries.get();
    }
}
