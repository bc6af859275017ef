package io.kvcluster.node.seams.memory;

import io.kvcluster.node.seams.Loop;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The work that waits for the memory of one account. It is served by priority, and then in order of arrival, except that
 * smaller work overtakes larger work by up to a second.
 */
public final class MemoryQueue {
    /** Fewer than a session may have pending. It must keep reading, or its further requests would time out before they start. */
    private static final int MAX_WAITERS = 512;

    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_OVERTAKE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long OVERTAKE_NANOS_PER_BYTE = 500;

    private record Waiter(long bytes, Priority priority, long rankNanos, long number, Consumer<MemoryLease> granted) {}

    private final MemoryAccount account;
    private final MemoryBudget budget;

    /** The granted bytes that count against the {@link AdmissionWindow}. */
    private final AtomicLong running = new AtomicLong();

    private final TreeSet<Waiter> waiters = new TreeSet<>(Comparator.comparing(Waiter::priority)
            .reversed()
            .thenComparingLong(Waiter::rankNanos)
            .thenComparingLong(Waiter::number));

    private long arrivals;
    private volatile int size;

    MemoryQueue(MemoryAccount account, MemoryBudget budget) {
        this.account = account;
        this.budget = budget;
    }

    /** Returns how long a request with this much time left may wait, so that it still has time to run. */
    public static long waitNanos(long remainingNanos) {
        return Math.clamp(remainingNanos / 2, 0, MAX_WAIT_NANOS);
    }

    /**
     * Call on {@code loop}.
     *
     * @param then runs once on that loop, at once if the memory is free; receives null if it did not become free in time
     */
    public void acquire(
            long bytes, Priority priority, long waitNanos, Loop loop, Consumer<@Nullable MemoryLease> then) {
        MemoryLease free = size == 0 ? tryAcquire(bytes, priority) : null;
        if (free != null) {
            then.accept(free);
            return;
        }
        CompletableFuture<Loop.Timer> timeout = new CompletableFuture<>();
        Waiter waiter = add(
                bytes,
                priority,
                lease -> loop.post(() -> {
                    timeout.resultNow().cancel();
                    then.accept(lease);
                }));
        if (waiter == null || (waitNanos == 0 && withdraw(waiter))) {
            then.accept(null);
            return;
        }
        timeout.complete(loop.schedule(waitNanos, () -> {
            if (withdraw(waiter)) {
                then.accept(null);
            }
        }));
    }

    /** Like {@link #acquire}, for a thread that may block. */
    public @Nullable MemoryLease await(long bytes, Priority priority, long waitNanos) {
        CompletableFuture<MemoryLease> granted = new CompletableFuture<>();
        Waiter waiter = add(bytes, priority, granted::complete);
        if (waiter == null) {
            return null;
        }
        boolean inTime = granted.thenApply(_ -> true)
                .completeOnTimeout(false, waitNanos, TimeUnit.NANOSECONDS)
                .join();
        return inTime || !withdraw(waiter) ? granted.join() : null;
    }

    /** Returns null instead of waiting. Work with normal priority continues an operation that has passed the window already. */
    public @Nullable MemoryLease tryAcquire(long bytes, Priority priority) {
        long windowBytes = priority == Priority.NORMAL ? 0 : bytes;
        if ((windowBytes > 0 && running.get() >= budget.window().bytes()) || !account.take(0, bytes, priority)) {
            return null;
        }
        running.addAndGet(windowBytes);
        return new MemoryLease(account, bytes, windowBytes);
    }

    void leaveWindow(long bytes) {
        running.addAndGet(-bytes);
    }

    /** Returns a check that is true while work is waiting, or once any has been refused since this call. */
    public BooleanSupplier watchDemand() {
        long refusals = account.refusals();
        return () -> size > 0 || account.refusals() != refusals;
    }

    public int size() {
        return size;
    }

    private synchronized @Nullable Waiter add(long bytes, Priority priority, Consumer<MemoryLease> granted) {
        if (size == MAX_WAITERS) {
            account.countRefusal();
            return null;
        }
        long rankNanos = budget.clock().nanos() + Math.min(MAX_OVERTAKE_NANOS, bytes * OVERTAKE_NANOS_PER_BYTE);
        Waiter waiter = new Waiter(bytes, priority, rankNanos, arrivals++, granted);
        waiters.add(waiter);
        size = waiters.size();
        grant();
        return waiter;
    }

    /** Returns false if the waiter has its memory already. */
    private synchronized boolean withdraw(Waiter waiter) {
        if (!waiters.remove(waiter)) {
            return false;
        }
        size = waiters.size();
        account.countRefusal();
        grant();
        return true;
    }

    /** Takes no lock unless work is waiting. */
    void grant() {
        if (size == 0) {
            return;
        }
        synchronized (this) {
            while (!waiters.isEmpty()) {
                MemoryLease lease =
                        tryAcquire(waiters.first().bytes(), waiters.first().priority());
                if (lease == null) {
                    return;
                }
                Waiter first = waiters.removeFirst();
                size = waiters.size();
                first.granted().accept(lease);
            }
        }
    }
}
