package io.kvcluster.raft;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BiConsumer;

/** Tracks disk writes in flight and the messages that must wait for them. */
final class DiskWrites {
    /**
     * @param last the durable log index once this write completes
     * @param begun the tick at which the write started
     */
    private record Write(long number, long last, long begun) {}

    private record Waiting(long number, String to, Message message) {}

    private final ArrayDeque<Write> inFlight = new ArrayDeque<>();
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long lastStarted;
    private long lastCompleted;
    private long durable;

    /** @param durable the last durable log index at startup */
    DiskWrites(long durable) {
        this.durable = durable;
    }

    /** The last log index that is durable. */
    long durable() {
        return durable;
    }

    /** The sequence number of the most recently started write. */
    long latest() {
        return lastStarted;
    }

    boolean isDone(long number) {
        return number <= lastCompleted;
    }

    long begin(long last, long now) {
        inFlight.add(new Write(++lastStarted, last, now));
        return lastStarted;
    }

    /** Discards entries from this index on, including those whose write is still in flight. */
    void truncate(long from) {
        durable = Math.min(durable, from - 1);
        for (int i = inFlight.size(); i > 0; i--) {
            Write write = inFlight.remove();
            inFlight.add(new Write(write.number(), Math.min(write.last(), from - 1), write.begun()));
        }
    }

    void complete(long number) {
        Write write = inFlight.poll();
        if (write == null || write.number() != number) {
            throw new IllegalStateException(
                    "write " + number + " was reported durable, but the oldest write in flight is " + write);
        }
        lastCompleted = number;
        durable = Math.max(durable, write.last());
    }

    /** Whether a write has been in flight for more than the given number of ticks. */
    boolean isStalled(long now, int ticks) {
        Write oldest = inFlight.peek();
        return oldest != null && now - oldest.begun() > ticks;
    }

    void sendWhenDone(long number, String to, Message message) {
        waiting.add(new Waiting(number, to, message));
    }

    /** Sends, in their original order, the messages whose writes are durable. */
    void release(BiConsumer<String, Message> send) {
        for (int i = waiting.size(); i > 0; i--) {
            Waiting next = waiting.remove();
            if (isDone(next.number())) {
                send.accept(next.to(), next.message());
            } else {
                waiting.add(next);
            }
        }
    }
}
