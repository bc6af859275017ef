package io.kvcluster.history;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Records the invocation of an operation before its request is sent, and its completion after the response arrives.
 * Thread-safe if the sink is, as {@link HistoryFile} and concurrent queues are.
 */
public final class HistoryRecorder {
    private final LongSupplier nanos;
    private final Consumer<HistoryEvent> sink;
    private final AtomicLong ids;

    /** @param nanos the clock: System::nanoTime, or virtual time */
    public HistoryRecorder(LongSupplier nanos, Consumer<HistoryEvent> sink) {
        this(nanos, sink, 1);
    }

    /** @param firstId the first operation ID; recorders whose histories will be merged need disjoint ranges */
    public HistoryRecorder(LongSupplier nanos, Consumer<HistoryEvent> sink, long firstId) {
        this.nanos = nanos;
        this.sink = sink;
        this.ids = new AtomicLong(firstId);
    }

    /** Call before the first byte is sent. */
    public Invocation invoke(String client, String key, Action action) {
        long id = ids.getAndIncrement();
        sink.accept(new HistoryEvent.Invoked(id, nanos.getAsLong(), client, key, action));
        return new Invocation(id);
    }

    /** An operation in flight. If it never completes, its outcome is unknown. */
    public final class Invocation {
        private final long id;

        private Invocation(long id) {
            this.id = id;
        }

        /** Call once, when the outcome is known. */
        public void complete(Outcome outcome) {
            sink.accept(new HistoryEvent.Completed(id, nanos.getAsLong(), outcome));
        }
    }
}
