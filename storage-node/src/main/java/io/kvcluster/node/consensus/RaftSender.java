package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.peer.PeerMessageBuilders;
import io.kvcluster.raft.Message;
import io.kvcluster.ring.LogName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Sends one replica's Raft messages, reading evicted entries back when needed. Confined to the log's loop. */
final class RaftSender {
    /** How long a message may wait at the receiver for the ring under which it was sent. */
    static final int MESSAGE_MILLIS = 10_000;

    private final RaftContext context;
    private final LogName log;
    private final RetainedEntries entries;
    private final EvictedEntries evicted;
    private final Map<String, DelayedAppends> delayed = new HashMap<>();
    /** Followers for which an append waits until its entries are read from the log. */
    private final Map<String, Queue<Message.Append>> loading = new HashMap<>();

    RaftSender(RaftContext context, LogName log, RetainedEntries entries, EvictedEntries evicted) {
        this.context = context;
        this.evicted = evicted;
        this.log = log;
        this.entries = entries;
    }

    void send(String to, Message message) {
        if (!(message instanceof Message.Append append)) {
            transmit(to, message.term().epoch(), RaftCodec.encode(message, List.of()));
            return;
        }
        DelayedAppends held = delayed.get(to);
        if (append.entries().isEmpty()) {
            Message heartbeat = held == null || held.isEmpty() ? append : held.heartbeatWithoutDelayed(append);
            transmit(to, message.term().epoch(), RaftCodec.encode(heartbeat, List.of()));
            return;
        }
        Queue<Message.Append> waiting = loading.isEmpty() ? null : loading.get(to);
        if (waiting != null) {
            enqueue(waiting, append);
            return;
        }
        List<ByteString> bytes = resident(append);
        if (bytes != null) {
            sendEntries(to, append, bytes);
        } else {
            loading.put(to, new ArrayDeque<>());
            load(to, append);
        }
    }

    /** An append that repeats entries replaces those that wait, so that retries do not pile up. */
    private static void enqueue(Queue<Message.Append> waiting, Message.Append append) {
        waiting.removeIf(older -> older.previous().index() >= append.previous().index());
        waiting.add(append);
    }

    /** Null if an entry is evicted. */
    private @Nullable List<ByteString> resident(Message.Append append) {
        List<ByteString> bytes = new ArrayList<>(append.entries().size());
        for (int i = 1; i <= append.entries().size(); i++) {
            RaftEntry entry = entries.get(append.previous().index() + i);
            if (entry.isEvicted()) {
                return null;
            }
            bytes.add(entry.bytes());
        }
        return bytes;
    }

    /** An append whose entries were compacted or truncated during the read is dropped, like a lost message. */
    private void load(String to, Message.Append append) {
        evicted.read(append.previous().index() + 1, append.entries(), loaded -> {
            if (!loaded.isEmpty()) {
                sendEntries(to, append, loaded);
            }
            Message.Append next = Objects.requireNonNull(loading.get(to)).poll();
            if (next == null) {
                loading.remove(to);
            } else {
                load(to, next);
            }
        });
    }

    private void sendEntries(String to, Message.Append append, List<ByteString> bytes) {
        DelayedAppends held = delayed.get(to);
        ByteString encoded = RaftCodec.encode(append, bytes);
        long delay = context.delays().next(to);
        if (delay == 0 && (held == null || held.isEmpty())) {
            transmit(to, append.term().epoch(), encoded);
        } else {
            delayed.computeIfAbsent(to, this::newDelayQueue).delay(append, encoded, delay);
        }
    }

    private DelayedAppends newDelayQueue(String to) {
        return new DelayedAppends(context.loop(), context.clock(), (ring, held) -> transmit(to, ring, held));
    }

    private void transmit(String to, long ring, ByteString message) {
        context.peers()
                .sendOneWay(
                        to,
                        PeerMessageBuilders.next()
                                .setEpoch(ring)
                                .setPartition(log.head())
                                .setSharedLog(log.shared())
                                .setDeadlineMillis(MESSAGE_MILLIS)
                                .setGroupMessage(message));
    }
}
