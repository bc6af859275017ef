package io.kvcluster.node.peer;

import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The bounded send queue of one link. Any thread may add messages; only the link's thread removes them. Exactly one
 * producer is chosen to wake the link, which then stays awake until a flush finds the queue empty.
 */
final class Outbox {
    private final int maxMessages;
    private final long maxBytes;
    private final ConcurrentLinkedQueue<OutgoingMessage> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger messages = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean awake = new AtomicBoolean();

    /** A dequeued message that did not fit into the previous frame. Link thread only. */
    private @Nullable OutgoingMessage carryOver;

    Outbox(int maxMessages, long maxBytes) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /** Queues a request. Returns false if the limit for requests has been reached. */
    boolean offerRequest(OutgoingMessage request) {
        return offer(request, maxMessages, maxBytes);
    }

    /** Queues a response. Responses have three times the limit of requests, so that requests cannot starve them. */
    boolean offerResponse(OutgoingMessage response) {
        return offer(response, 3 * maxMessages, 3 * maxBytes);
    }

    /**
     * Queues a message without checking the limits. Heartbeats and rings use this: they are rare, and matter most when
     * the queue is full.
     */
    void add(OutgoingMessage message) {
        messages.incrementAndGet();
        bytes.addAndGet(message.bytes);
        queue.add(message);
    }

    private boolean offer(OutgoingMessage message, int messageLimit, long byteLimit) {
        // The check is not atomic with the add. Each thread may exceed the limit by one message, which is acceptable.
        if (messages.get() >= messageLimit || bytes.get() + message.bytes > byteLimit) {
            return false;
        }
        add(message);
        return true;
    }

    /** Returns true if the caller must wake the link. Returns true only once until the link next goes idle. */
    boolean tryMarkAwake() {
        return !awake.get() && awake.compareAndSet(false, true);
    }

    /**
     * Marks the link idle after it found the queue empty. Returns true if a message arrived concurrently and the link
     * must keep flushing.
     */
    boolean markIdleAndRecheck() {
        awake.set(false);
        return messages.get() > 0 && tryMarkAwake();
    }

    /**
     * Moves queued messages into a frame, up to {@code frameBytes} but at least one. Returns false if there was nothing
     * to send. Link thread only.
     */
    boolean drainTo(PeerFrame.Builder frame, int frameBytes) {
        int size = 0;
        for (OutgoingMessage next = poll(); next != null; next = poll()) {
            if (size > 0 && size + next.bytes > frameBytes) {
                carryOver = next;
                return true;
            }
            messages.decrementAndGet();
            bytes.addAndGet(-next.bytes);
            if (next.whileQueued != null) {
                next.whileQueued.charge(-next.memoryBytes());
            }
            PeerMessage message = next.message;
            if (message != null) {
                next.sent = true;
                size += next.bytes;
                frame.addMessages(message);
            }
        }
        return size > 0;
    }

    private @Nullable OutgoingMessage poll() {
        OutgoingMessage first = carryOver;
        carryOver = null;
        return first == null ? queue.poll() : first;
    }

    int depth() {
        return messages.get();
    }
}
