package io.kvcluster.node.seams.memory;

import io.kvcluster.node.seams.Clock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * Divides a node's memory. Each component has a guaranteed share, and borrows from one shared pool beyond it. The shares and
 * the pool add up to {@link #limit}.
 */
public final class MemoryBudget {
    /** Left for the node's fixed objects, and for copies that last only one task of a thread. */
    private static final int UNCOUNTED_PERCENT = 15;

    private static final long MIN_UNCOUNTED_BYTES = 28L << 20;

    /** With more in use, long-lived objects would overflow the old generation, and every collection would be a full one. */
    private static final int CACHE_FILLS_TO_PERCENT = 52;

    /** More concurrent large writes add no throughput, but delay the small ones that share their links and their log. */
    private static final long MAX_LARGE_REQUEST_BYTES = 48L << 20;

    private final long heapBytes;
    private final long limit;
    private final long poolBytes;
    private final Clock clock;
    private final AdmissionWindow window;
    private final List<MemoryAccount> accounts;
    private final List<MemoryAccount> borrowers;
    private final List<Runnable> caches = new CopyOnWriteArrayList<>();

    public MemoryBudget(long heapBytes, long directBytes, Clock clock) {
        this.heapBytes = heapBytes;
        this.clock = clock;
        this.accounts = Stream.of(MemoryUse.values())
                .map(use ->
                        new MemoryAccount(this, percent(use.guaranteedPercent), max(use, directBytes), use.borrowing))
                .toList();
        this.borrowers = Stream.of(MemoryUse.values())
                .filter(use -> use != MemoryUse.RECORD_CACHE)
                .map(this::account)
                .toList();
        this.window = new AdmissionWindow(
                clock, () -> accounts.forEach(account -> account.queue().grant()));
        long guaranteed = accounts.stream().mapToLong(MemoryAccount::guaranteed).sum();
        this.poolBytes =
                Math.max(0, heapBytes - Math.max(MIN_UNCOUNTED_BYTES, percent(UNCOUNTED_PERCENT)) - guaranteed);
        this.limit = guaranteed + poolBytes;
    }

    private long percent(int percent) {
        return heapBytes * percent / 100;
    }

    /** gRPC moves responses and events to direct memory. Half of that is left for the log and for socket buffers. */
    private long max(MemoryUse use, long directBytes) {
        return Math.min(
                percent(use.maxPercent),
                switch (use) {
                    case RESPONSES -> directBytes / 3;
                    case WATCH_EVENTS -> directBytes / 6;
                    case LARGE_REQUESTS -> MAX_LARGE_REQUEST_BYTES;
                    default -> Long.MAX_VALUE;
                });
    }

    @SuppressWarnings("EnumOrdinal") // The list was built from the same enum.
    public MemoryAccount account(MemoryUse use) {
        return accounts.get(use.ordinal());
    }

    public AdmissionWindow window() {
        return window;
    }

    public long heapBytes() {
        return heapBytes;
    }

    public long limit() {
        return limit;
    }

    /** Returns the part of the limit that no component uses, apart from the record caches, which can shrink. */
    public long unusedBytes() {
        return limit - borrowers.stream().mapToLong(MemoryAccount::used).sum();
    }

    /** Returns the size that the record caches may have now, together. */
    public long cacheLimit() {
        long free = percent(CACHE_FILLS_TO_PERCENT);
        for (MemoryAccount account : borrowers) {
            free -= account.used();
        }
        return Math.clamp(free, 0, account(MemoryUse.RECORD_CACHE).max());
    }

    /** The task runs on any thread when the caches exceed {@link #cacheLimit}. It must not block. */
    public void registerCache(Runnable shrink) {
        caches.add(shrink);
    }

    void onGrowth() {
        if (account(MemoryUse.RECORD_CACHE).used() > cacheLimit()) {
            caches.forEach(Runnable::run);
        }
    }

    /** Returns how much of the pool the account may have in total. */
    long poolFor(MemoryAccount borrower, Priority priority) {
        long free = priority.partOf(poolBytes);
        for (MemoryAccount account : borrowers) {
            if (!account.equals(borrower)) {
                free -= Math.max(0, account.used() - account.guaranteed());
            }
        }
        return Math.max(0, free);
    }

    Clock clock() {
        return clock;
    }
}
