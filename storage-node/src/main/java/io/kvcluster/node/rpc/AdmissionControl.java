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
public final class AdmissionControl {
    public enum Decision {
        ADMITTED,
        OVERLOADED,
        CLOSED
    }

    private final int maxRequests;
    private final long maxBytes;
    private final AtomicInteger inFlightRequests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final LongAdder rejections = new LongAdder();
    private final CompletableFuture<Void> idle = new CompletableFuture<>();
    private volatile boolean closed;

    public AdmissionControl(RpcLimits limits) {
        this.maxRequests = limits.requests();
        this.maxBytes = limits.requestBytes();
    }

    /** Tries to admit a request. The caller must call {@link #release} if and only if the result is ADMITTED. */
    public Decision tryAdmit() {
        // Increment before reading `closed`, so that either close() sees this request or this request sees `closed`.
        int inFlight = inFlightRequests.incrementAndGet();
        if (closed) {
            release(0);
            return Decision.CLOSED;
        }
        if (inFlight > maxRequests) {
            release(0);
            rejections.increment();
            return Decision.OVERLOADED;
        }
        return Decision.ADMITTED;
    }

    /** Reserves bytes for an admitted request. Returns false, and reserves nothing, if the limit would be exceeded. */
    public boolean tryReserveBytes(long byteCount) {
        if (bytes.addAndGet(byteCount) > maxBytes) {
            bytes.addAndGet(-byteCount);
            rejections.increment();
            return false;
        }
        return true;
    }

    /** @param reservedBytes total bytes that the request reserved with {@link #tryReserveBytes} */
    public void release(long reservedBytes) {
        bytes.addAndGet(-reservedBytes);
        if (inFlightRequests.decrementAndGet() == 0 && closed) {
            idle.complete(null);
        }
    }

    /** Rejects all further requests. */
    public void close() {
        closed = true;
        if (inFlightRequests.get() == 0) {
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

    public int inFlightRequests() {
        return inFlightRequests.get();
    }

    /** Returns the number of overload rejections since startup. */
    public long rejections() {
        return rejections.sum();
    }
}
