package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.raft.Message;
import io.kvcluster.raft.Place;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Delays appends to one follower, for fault injection. Heartbeats are sent immediately, as if the delayed entries did
 * not exist yet, so that the follower keeps its leader and reads are confirmed. Confined to its loop.
 */
final class HeldAppends {
    /** @see GroupCodec#encode */
    interface Send {
        void now(long ring, ByteString message);
    }

    private record Held(Message.Append append, ByteString message, long dueNanos) {
        Place previous() {
            return append.previous();
        }
    }

    private final Loop loop;
    private final Clock clock;
    private final Send send;
    private final Deque<Held> held = new ArrayDeque<>();
    private boolean awaited;

    HeldAppends(Loop loop, Clock clock, Send send) {
        this.loop = loop;
        this.clock = clock;
        this.send = send;
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** @param message the encoded append; it replaces any delayed appends that it repeats */
    void hold(Message.Append append, ByteString message, long delayNanos) {
        long now = clock.nanos();
        long due = now + delayNanos;
        while (!held.isEmpty()
                && held.getLast().previous().index() >= append.previous().index()) {
            due = Math.min(due, held.removeLast().dueNanos());
        }
        if (!held.isEmpty()) {
            due = Math.max(due, held.getLast().dueNanos());
        }
        held.add(new Held(append, message, due));
        releaseLater();
    }

    /** The timer may fire slightly early, because it need not agree with the clock. */
    private void releaseLater() {
        if (!awaited && !held.isEmpty()) {
            awaited = true;
            loop.after(Math.max(0, held.getFirst().dueNanos() - clock.nanos()), this::release);
        }
    }

    private void release() {
        awaited = false;
        long now = clock.nanos();
        while (!held.isEmpty() && held.getFirst().dueNanos() <= now) {
            Held next = held.removeFirst();
            send.now(next.append().term().ring(), next.message());
        }
        releaseLater();
    }

    /** The heartbeat that the leader would send if it had not sent the delayed entries. */
    Message.Append withoutHeld(Message.Append beat) {
        Place previous = held.getFirst().previous();
        return previous.index() >= beat.previous().index()
                ? beat
                : new Message.Append(
                        beat.term(),
                        previous,
                        beat.entries(),
                        Math.min(beat.commit(), previous.index()),
                        beat.round(),
                        beat.everywhere(),
                        beat.heals());
    }
}
