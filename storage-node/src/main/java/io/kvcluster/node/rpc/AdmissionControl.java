package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.wire.InvalidRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Admission control: limits the number of in-flight requests, and signals when they have drained.
 * Thread-safe.
 */
public final class AdmissionControl {
    public enum Decision {
        ADMITTED,
        OVERLOADED,
        CLOSED
    }

    private final int maxRequests;
    private final MemoryAccount memory;
    private final ClientConnections connections;
    private final AtomicInteger inFlightRequests = new AtomicInteger();

    private final LongAdder rejections = new LongAdder();
    private volatile @Nullable CompletableFuture<Void> idle;
    private volatile boolean closed;

    public AdmissionControl(RpcLimits limits) {
        this.maxRequests = limits.requests();
        this.memory = limits.memory().account(MemoryUse.REQUESTS);
        this.connections = limits.connections();
    }

    /** Tries to admit a request. The caller must call {@link #release} if and only if the result is ADMITTED. */
    public Decision tryAdmit() {
        connections.onRequest();
        // Increment before reading `closed`, so that either awaitIdle() sees this request or this request sees
        // `closed`.
        int inFlight = inFlightRequests.incrementAndGet();
        if (closed) {
            release();
            return Decision.CLOSED;
        }
        if (inFlight > maxRequests) {
            release();
            rejections.increment();
            return Decision.OVERLOADED;
        }
        return Decision.ADMITTED;
    }

    /** Returns an empty lease for the memory of one request. */
    public MemoryLease newLease() {
        return memory.newLease();
    }

    /** Whether requests of this priority may take more memory. */
    public boolean hasRoom(Priority priority) {
        return memory.hasRoom(priority);
    }

    /** Counts a request that got no memory, and returns its error. */
    public InvalidRequest outOfMemory() {
        rejections.increment();
        return new InvalidRequest(
                Reason.OVERLOADED, "", "", "", "this node has too many request bytes in flight; try again later");
    }

    public void release() {
        CompletableFuture<Void> awaited = inFlightRequests.decrementAndGet() == 0 ? idle : null;
        if (awaited != null) {
            awaited.complete(null);
        }
    }

    /** Rejects all further requests. */
    public void close() {
        closed = true;
    }

    /** Blocks until no request is in flight, and returns false on timeout. For one thread at a time. */
    public boolean awaitIdle(Duration grace) throws InterruptedException {
        CompletableFuture<Void> awaited = new CompletableFuture<>();
        idle = awaited;
        if (inFlightRequests.get() == 0) {
            return true;
        }
        try {
            awaited.get(grace.toMillis(), TimeUnit.MILLISECONDS);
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
