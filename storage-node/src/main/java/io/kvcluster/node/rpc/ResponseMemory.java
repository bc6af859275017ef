package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.Clock;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the memory of undelivered responses across all clients of one server. Above half of the limit, stalled clients
 * are disconnected. At the limit, read responses are rejected. Thread-safe.
 */
public final class ResponseMemory {
    /**
     * Responses up to this size may use the whole budget, larger ones only 75%, so that small requests keep working
     * under pressure.
     */
    public static final int SMALL_BYTES = 64 * 1024;

    private static final long STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STALL_CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The outcome of a read whose response does not fit in the budget. */
    public static final Outcome.NotApplied FULL = new Outcome.NotApplied(
            Reason.OVERLOADED,
            true,
            "this node's response buffers are full because clients are reading too slowly; try again later");

    private final long maxBytes;
    private final Clock clock;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong nextCheck;
    private final Queue<Client> clients = new ConcurrentLinkedQueue<>();
    private final LongAdder rejections = new LongAdder();

    public ResponseMemory(long maxBytes, Clock clock) {
        this.maxBytes = maxBytes;
        this.clock = clock;
        this.nextCheck = new AtomicLong(clock.nanos());
    }

    /**
     * Returns the error for a finished response that does not fit in the budget.
     *
     * @param batch true for a batch, whose writes may have been applied
     */
    public static Problem full(boolean batch) {
        return batch ? Problem.of(new Outcome.Unknown(FULL.reason(), FULL.message()), true) : Problem.of(FULL);
    }

    /** Returns the size of a key and the result of reading it. */
    static long size(Key key, Outcome.Read read) {
        long bytes = (long) key.bytes().length + read.contextToken().length;
        for (Outcome.Version sibling : read.siblings()) {
            bytes += sibling.length();
        }
        return bytes;
    }

    /** @param disconnect closes the client's connection; may be called repeatedly and from any thread */
    public Client registerClient(Runnable disconnect) {
        Client client = new Client(disconnect);
        clients.add(client);
        return client;
    }

    /** Returns the number of responses rejected since startup. */
    public long rejections() {
        return rejections.sum();
    }

    long used() {
        return used.get();
    }

    private void disconnectStalled() {
        long now = clock.nanos();
        long next = nextCheck.get();
        if (now - next < 0 || !nextCheck.compareAndSet(next, now + STALL_CHECK_INTERVAL_NANOS)) {
            return;
        }
        for (Client client : clients) {
            if (client.reservedBytes.get() > 0 && now - client.lastProgressNanos > STALL_TIMEOUT_NANOS) {
                client.disconnect.run();
            }
        }
    }

    /** Tracks the undelivered responses of one client. */
    public final class Client {
        private final Runnable disconnect;
        private final AtomicLong reservedBytes = new AtomicLong();
        /** Monotonic time at which the client last consumed data or had none pending. */
        private volatile long lastProgressNanos;

        private Client(Runnable disconnect) {
            this.disconnect = disconnect;
        }

        /** Reserves bytes. Returns false, and reserves nothing, if the budget is exhausted. */
        public boolean tryReserve(long bytes) {
            long limit = bytes > SMALL_BYTES ? maxBytes / 4 * 3 : maxBytes;
            if (used.get() + bytes > limit) {
                disconnectStalled();
                rejections.increment();
                return false;
            }
            forceReserve(bytes);
            return true;
        }

        /** Reserves bytes even above the limit, for a response that must be sent, such as that of an applied write. */
        public void forceReserve(long bytes) {
            if (reservedBytes.getAndAdd(bytes) == 0) {
                lastProgressNanos = clock.nanos();
            }
            if (used.addAndGet(bytes) > maxBytes / 2) {
                disconnectStalled();
            }
        }

        /** Releases bytes that were delivered or dropped. */
        public void release(long bytes) {
            if (bytes > 0) {
                lastProgressNanos = clock.nanos();
                reservedBytes.addAndGet(-bytes);
                used.addAndGet(-bytes);
            }
        }

        /** Unregisters the client after its connection has closed. Its reserved bytes must still be released. */
        public void unregister() {
            clients.remove(this);
        }

        /** Creates the reservation for one request. */
        public Reservation newReservation() {
            return new Reservation(this);
        }
    }

    /** The bytes reserved for one request until it completes. */
    public static final class Reservation {
        private static final long CLOSED = -1;

        private final Client client;
        private final AtomicLong reservedBytes = new AtomicLong();

        private Reservation(Client client) {
            this.client = client;
        }

        public Client client() {
            return client;
        }

        /**
         * Reserves bytes. Returns false, and reserves nothing, if the budget is exhausted or the request has completed.
         */
        public boolean tryReserve(long bytes) {
            return client.tryReserve(bytes) && addUnlessClosed(bytes);
        }

        /** See {@link Client#forceReserve}. */
        public void forceReserve(long bytes) {
            client.forceReserve(bytes);
            addUnlessClosed(bytes);
        }

        private boolean addUnlessClosed(long bytes) {
            boolean late = reservedBytes.getAndUpdate(before -> before == CLOSED ? CLOSED : before + bytes) == CLOSED;
            if (late) {
                client.release(bytes);
            }
            return !late;
        }

        /** Releases the bytes reserved so far, so that the encoded response can be reserved in place of the values. */
        public void release() {
            client.release(reservedBytes.getAndUpdate(before -> before == CLOSED ? CLOSED : 0));
        }

        /** Releases the reservation permanently, after the response was delivered or dropped. */
        public void close() {
            client.release(reservedBytes.getAndSet(CLOSED));
        }
    }
}
