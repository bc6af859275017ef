package io.kvcluster.node.rpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Admission control: limits the number and total size of in-flight requests, and signals when they have drained.
 * Thread-safe.
 */
public final class Admission {
    public enum Verdict {
        ADMITTED,
        OVERLOADED,
        CLOSED
    }

    private final int maxRequests;
    private final long maxBytes;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final LongAdder refused = new LongAdder();
    private final CompletableFuture<Void> idle = new CompletableFuture<>();
    private volatile boolean closed;

    public Admission(RpcLimits limits) {
        this.maxRequests = limits.requests();
        this.maxBytes = limits.requestBytes();
    }

    /** Tries to admit a request. The caller must call {@link #leave} if and only if the result is ADMITTED. */
    public Verdict enter() {
        // Increment before reading `closed`, so that either close() sees this request or this request sees `closed`.
        int now = requests.incrementAndGet();
        if (closed) {
            leave(0);
            return Verdict.CLOSED;
        }
        if (now > maxRequests) {
            leave(0);
            refused.increment();
            return Verdict.OVERLOADED;
        }
        return Verdict.ADMITTED;
    }

    /** Reserves bytes for an admitted request. Returns false, and reserves nothing, if the limit would be exceeded. */
    public boolean take(long more) {
        if (bytes.addAndGet(more) > maxBytes) {
            bytes.addAndGet(-more);
            refused.increment();
            return false;
        }
        return true;
    }

    /** @param taken total bytes that the request reserved with {@link #take} */
    public void leave(long taken) {
        bytes.addAndGet(-taken);
        if (requests.decrementAndGet() == 0 && closed) {
            idle.complete(null);
        }
    }

    /** Rejects all further requests. */
    public void close() {
        closed = true;
        if (requests.get() == 0) {
            idle.complete(null);
        }
    }

    /** Blocks until all requests have completed, and returns false on timeout. Call {@link #close} first. */
    public boolean awaitIdle(Duration grace) throws InterruptedException {
        try {
            idle.get(grace.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException late) {
            return false;
        } catch (ExecutionException never) {
            throw new IllegalStateException(never);
        }
    }

    public int requests() {
        return requests.get();
    }

    /** Returns the number of overload rejections since startup. */
    public long refused() {
        return refused.sum();
    }
}
