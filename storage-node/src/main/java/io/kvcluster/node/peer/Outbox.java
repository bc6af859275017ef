package io.kvcluster.node.peer;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bounded send queue of one link. Any thread may add messages; only the link's thread removes them. Exactly one
 * producer is chosen to wake the link, which then stays awake until a flush finds the queue empty.
 *
 * <p>Small messages overtake large ones, and are never overtaken.
 * Otherwise a backlog of large values would delay small requests and heartbeats until
 * they time out. Large Raft appends take turns with the other large messages.
 *
 * <p><b>Must</b>: the appends of one Raft group keep their order, and so do writes of the same record (ADR 27).
 */
final class Outbox {
    private final int maxMessages;
    private final long maxBytes;
    private final ConcurrentLinkedQueue<OutgoingMessage> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger messages = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean awake = new AtomicBoolean();

    // Link thread only.
    private final ArrayDeque<OutgoingMessage> small = new ArrayDeque<>();
    private final ArrayDeque<OutgoingMessage> large = new ArrayDeque<>();
    private final ArrayDeque<OutgoingMessage> largeRaft = new ArrayDeque<>();
    private final List<ArrayDeque<OutgoingMessage>> turns = List.of(small, largeRaft, small, large);
    private int turn;
    private long arrivals;

    /** The groups of the messages in {@link #largeRaft}. */
    private final Multiset<Integer> delayedGroups = HashMultiset.create();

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
        for (OutgoingMessage next = queue.poll(); next != null; next = queue.poll()) {
            sort(next);
        }
        for (int i = 0; i < turns.size(); i++) {
            turn = (turn + 1) % turns.size();
            if (drain(turns.get(turn), frame, frameBytes)) {
                return true;
            }
        }
        return false;
    }

    private void sort(OutgoingMessage message) {
        message.sequence = arrivals++;
        if (message.group == OutgoingMessage.NO_GROUP) {
            (message.large ? large : small).add(message);
        } else if (message.large
                || (!delayedGroups.isEmpty() && delayedGroups.contains(message.group) && message.continuesLog())) {
            delayedGroups.add(message.group);
            largeRaft.add(message);
        } else {
            small.add(message);
        }
    }

    @SuppressWarnings("ReferenceEquality") // compares queue identity
    private boolean drain(ArrayDeque<OutgoingMessage> from, PeerFrame.Builder frame, int frameBytes) {
        int size = 0;
        while (!from.isEmpty()
                && (small.isEmpty() || from.getFirst().sequence <= small.getFirst().sequence)
                && (size == 0 || size + from.getFirst().bytes <= frameBytes)) {
            OutgoingMessage next = from.removeFirst();
            if (from == largeRaft) {
                delayedGroups.remove(next.group);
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

    int depth() {
        return messages.get();
    }
}
