package io.kvcluster.node.rpc;

import com.google.common.collect.Sets;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of the connections to all client ports. A new connection is always accepted, because it may be a health
 * probe; at the limit, the one that has been idle longest is closed. Also tells a stopping node whether clients still use it.
 * Thread-safe.
 */
public final class ClientConnections {
    private static final Logger log = LoggerFactory.getLogger(ClientConnections.class);

    /** A stopping node expects no further request on a connection that has been idle for this long. */
    private static final long DRAIN_IDLE_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** After a request, its client may connect again, and a Service with outdated endpoints may choose this node. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Keeps the loops from writing to a shared field for every request. */
    private static final long REQUEST_RESOLUTION_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Leaves file descriptors for the store. */
    private static final int MAX_CONNECTIONS = 16_384;

    /** A connection with an open request counts as if it had been used this much later. */
    private static final long BUSY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** Each KiB of buffered input counts as a second of idleness, so that a client that fills the memory is closed first. */
    private static final long NANOS_PER_BUFFERED_BYTE = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final MemoryAccount memory;
    private final Clock clock;
    private final Set<Connection> open = Sets.newConcurrentHashSet();
    private final LongAdder evictions = new LongAdder();
    private volatile long nextLogNanos;
    private volatile long lastRequestNanos;
    private volatile boolean draining;

    public ClientConnections(MemoryBudget budget, Clock clock) {
        this.memory = budget.account(MemoryUse.CONNECTIONS);
        this.clock = clock;
        this.nextLogNanos = clock.nanos();
        this.lastRequestNanos = clock.nanos() - RECONNECT_NANOS;
    }

    /**
     * Tracks an accepted connection until it closes.
     *
     * @param idleBytes the heap that it takes without a request
     */
    public Connection add(Channel channel, int idleBytes) {
        Connection connection = new Connection(channel, idleBytes);
        connection.lease.charge(idleBytes);
        enforceLimit();
        open.add(connection);
        var _ = channel.closeFuture().addListener(_ -> connection.remove());
        return connection;
    }

    /** Closes the socket without waiting for open calls, or for TLS to deliver its pending output. */
    public static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }

    /** From now on, each HTTP and Redis connection ends after a response, when its client can notice that in time. */
    public void beginDrain() {
        draining = true;
    }

    /** Whether a client is likely to send another request, on an open connection or on a new one. */
    public boolean expectsRequests() {
        long now = clock.nanos();
        return now - lastRequestNanos < RECONNECT_NANOS
                || open.stream().anyMatch(each -> each.awaited && now - each.usedNanos < DRAIN_IDLE_NANOS);
    }

    void onRequest() {
        long now = clock.nanos();
        if (now - lastRequestNanos > REQUEST_RESOLUTION_NANOS) {
            lastRequestNanos = now;
        }
    }

    public int count() {
        return open.size();
    }

    /** Returns the number of connections that were closed at the limit since startup. */
    public long evictions() {
        return evictions.sum();
    }

    private void enforceLimit() {
        while ((!memory.hasRoom() || open.size() >= MAX_CONNECTIONS) && !open.isEmpty()) {
            open.stream().min(Comparator.comparingLong(Connection::rankNanos)).ifPresent(this::evict);
        }
    }

    private void evict(Connection connection) {
        if (!connection.remove()) {
            return;
        }
        evictions.increment();
        // Not from within the connection's own handlers.
        connection.channel.eventLoop().execute(() -> abort(connection.channel));
        if (clock.nanos() - nextLogNanos >= 0) {
            nextLogNanos = clock.nanos() + LOG_INTERVAL_NANOS;
            log.warn(
                    "event=connection_limit open={} closed={}: closing the client connections that have been idle longest; use smaller connection pools, or raise the memory limit",
                    open.size(),
                    evictions.sum());
        }
    }

    /** One connection. Call its methods on its event loop. */
    public final class Connection {
        private final Channel channel;
        private final int idleBytes;
        private final MemoryLease lease = memory.newLease();
        private volatile long usedNanos = clock.nanos();
        private volatile boolean removed;
        private volatile boolean awaited = true;

        private Connection(Channel channel, int idleBytes) {
            this.channel = channel;
            this.idleBytes = idleBytes;
        }

        /**
         * Records activity.
         *
         * @param busy whether a request or stream is open
         * @param bufferedBytes the input that the connection holds, and that no request has reserved
         */
        public void update(boolean busy, long bufferedBytes) {
            usedNanos = clock.nanos() + (busy ? BUSY_NANOS : 0);
            boolean grows = idleBytes + bufferedBytes > lease.bytes();
            lease.resize(idleBytes + bufferedBytes);
            if (grows) {
                enforceLimit();
            }
        }

        /** Sets whether a stopping node waits for the connection's next request, as it does by default. */
        public void setAwaited(boolean awaited) {
            this.awaited = awaited;
        }

        /** See {@link #beginDrain}. Thread-safe. */
        public boolean isDraining() {
            return draining;
        }

        /** Whether the connection is about to close, so that its input must be dropped. */
        public boolean isEvicted() {
            return removed;
        }

        private long rankNanos() {
            return usedNanos - (lease.bytes() - idleBytes) * NANOS_PER_BUFFERED_BYTE;
        }

        private boolean remove() {
            removed = true;
            lease.close();
            return open.remove(this);
        }
    }
}
