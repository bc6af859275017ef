package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.raft.LogPosition;
import io.kvcluster.raft.Message;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Delays appends to one follower, for fault injection. Heartbeats are sent immediately, as if the delayed entries did
 * not exist yet, so that the follower keeps its leader and reads are confirmed. Confined to its loop.
 */
final class DelayedAppends {
    /** @see RaftCodec#encode */
    interface Send {
        void now(long ring, ByteString message);
    }

    private record Held(Message.Append append, ByteString message, long dueNanos) {
        LogPosition previous() {
            return append.previous();
        }
    }

    private final Loop loop;
    private final Clock clock;
    private final Send send;
    private final Deque<Held> delayed = new ArrayDeque<>();
    private boolean timerSet;

    DelayedAppends(Loop loop, Clock clock, Send send) {
        this.loop = loop;
        this.clock = clock;
        this.send = send;
    }

    boolean isEmpty() {
        return delayed.isEmpty();
    }

    /** @param message the encoded append; it replaces any delayed appends that it repeats */
    void delay(Message.Append append, ByteString message, long delayNanos) {
        long now = clock.nanos();
        long due = now + delayNanos;
        while (!delayed.isEmpty()
                && delayed.getLast().previous().index() >= append.previous().index()) {
            due = Math.min(due, delayed.removeLast().dueNanos());
        }
        if (!delayed.isEmpty()) {
            due = Math.max(due, delayed.getLast().dueNanos());
        }
        delayed.add(new Held(append, message, due));
        releaseLater();
    }

    /** The timer may fire slightly early, because it need not agree with the clock. */
    private void releaseLater() {
        if (!timerSet && !delayed.isEmpty()) {
            timerSet = true;
            loop.schedule(Math.max(0, delayed.getFirst().dueNanos() - clock.nanos()), this::release);
        }
    }

    private void release() {
        timerSet = false;
        long now = clock.nanos();
        while (!delayed.isEmpty() && delayed.getFirst().dueNanos() <= now) {
            Held next = delayed.removeFirst();
            send.now(next.append().term().epoch(), next.message());
        }
        releaseLater();
    }

    /** The heartbeat that the leader would send if it had not sent the delayed entries. */
    Message.Append heartbeatWithoutDelayed(Message.Append heartbeat) {
        LogPosition previous = delayed.getFirst().previous();
        return previous.index() >= heartbeat.previous().index()
                ? heartbeat
                : new Message.Append(
                        heartbeat.term(),
                        previous,
                        heartbeat.entries(),
                        Math.min(heartbeat.commit(), previous.index()),
                        heartbeat.round(),
                        heartbeat.minMatchIndex(),
                        heartbeat.restoredGeneration());
    }
}
