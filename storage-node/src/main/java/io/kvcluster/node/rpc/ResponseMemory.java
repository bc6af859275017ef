package io.kvcluster.node.rpc;

import com.google.common.collect.Sets;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.EventLoops;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.Priority;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the memory of undelivered responses across all clients of one server. Above half of the limit, stalled clients
 * are disconnected. At the limit, read responses are rejected. Thread-safe.
 */
public final class ResponseMemory {
    /** Bytes by which responses that cannot be refused may exceed the limit before their clients are disconnected. */
    private static final int OVERDRAFT_BYTES = 2 << 20;

    /** A busy client often reads nothing for a second, and a disconnect leaves the outcomes of its writes unknown. */
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long STALL_CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The outcome of a read whose response does not fit in the budget. */
    public static final Outcome.NotApplied FULL = new Outcome.NotApplied(
            Reason.OVERLOADED,
            true,
            "this node's response buffers are full because clients are reading too slowly; try again later");

    private final MemoryAccount account;
    private final Clock clock;

    private final Set<Client> clients = Sets.newConcurrentHashSet();
    private final LongAdder rejections = new LongAdder();
    private long checkedShortages;

    /** Does not check for stalled clients. */
    public ResponseMemory(MemoryAccount account, Clock clock) {
        this.account = account;
        this.clock = clock;
    }

    /** Returns an instance that checks for stalled clients until the loops stop. */
    public static ResponseMemory start(MemoryAccount account, Clock clock, EventLoops loops) {
        ResponseMemory memory = new ResponseMemory(account, clock);
        var _ = loops.group()
                .scheduleWithFixedDelay(
                        memory::disconnectStalled,
                        STALL_CHECK_INTERVAL_NANOS,
                        STALL_CHECK_INTERVAL_NANOS,
                        TimeUnit.NANOSECONDS);
        return memory;
    }

    /**
     * Returns the error for a finished response that does not fit in the budget.
     *
     * @param batch true for a batch, whose writes may have been applied
     */
    public static Problem full(boolean batch) {
        return batch ? Problem.of(Outcome.Unknown.of(FULL.reason(), FULL.message(), true), true) : Problem.of(FULL);
    }

    /** Returns the outcome of a transaction whose response does not fit in the budget. */
    public static Outcome insteadOfTransaction(boolean wrote) {
        return wrote ? Outcome.Unknown.of(FULL.reason(), FULL.message(), true) : FULL;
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

    /** Whether responses of this priority may take more memory. */
    public boolean hasRoom(Priority priority) {
        return account.hasRoom(priority);
    }

    long used() {
        return account.used();
    }

    void disconnectStalled() {
        long shortages = account.shortages();
        boolean pressure = shortages != checkedShortages || !account.hasRoom(Priority.LOW);
        checkedShortages = shortages;
        if (!pressure) {
            return;
        }
        long now = clock.nanos();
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

        private volatile boolean overdrawn;

        private Client(Runnable disconnect) {
            this.disconnect = disconnect;
        }

        /** Reserves bytes. Returns false, and reserves nothing, if the budget is exhausted. */
        public boolean tryReserve(long bytes) {
            return tryExtend(0, bytes);
        }

        private boolean tryExtend(long heldBytes, long bytes) {
            if (!account.tryExtend(heldBytes, bytes, Priority.forSize(bytes))) {
                rejections.increment();
                return false;
            }
            add(bytes);
            return true;
        }

        /** Reserves bytes even above the limit, for a response that must be sent, such as that of an applied write. */
        public void forceReserve(long bytes) {
            account.charge(bytes);
            add(bytes);
            if (!overdrawn
                    && reservedBytes.get() > Priority.SMALL_BYTES
                    && account.used() > account.max() + OVERDRAFT_BYTES) {
                overdrawn = true;
                disconnect.run();
            }
        }

        /** Whether the client is being disconnected, so that its further requests must be dropped. */
        public boolean isOverdrawn() {
            return overdrawn;
        }

        private void add(long bytes) {
            if (reservedBytes.get() == 0) {
                onProgress();
            }
            reservedBytes.addAndGet(bytes);
        }

        /** The client has consumed part of a response. */
        public void onProgress() {
            lastProgressNanos = clock.nanos();
        }

        /** Releases bytes that were delivered or dropped. */
        public void release(long bytes) {
            if (bytes > 0) {
                onProgress();
                reservedBytes.addAndGet(-bytes);
                account.release(bytes);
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

        /** Grows to the size of the encoded response, which replaces the values that were reserved so far. */
        public boolean tryGrowTo(long bytes) {
            long missing = bytes - reservedBytes.get();
            return missing <= 0 || (client.tryExtend(client.reservedBytes.get(), missing) && addUnlessClosed(missing));
        }

        /** Releases the reservation permanently, after the response was delivered or dropped. */
        public void close() {
            client.release(reservedBytes.getAndSet(CLOSED));
        }
    }
}
