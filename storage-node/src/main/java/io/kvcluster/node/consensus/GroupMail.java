package io.kvcluster.node.consensus;

import com.google.protobuf.ByteString;
import io.kvcluster.node.peer.Envelopes;
import io.kvcluster.raft.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Sends one replica's Raft messages, reading evicted entries back when needed. Confined to the partition's loop. */
final class GroupMail {
    /** How long a message may wait at the receiver for the ring under which it was sent. */
    private static final int MESSAGE_MILLIS = 10_000;

    private final GroupTies ties;
    private final int partition;
    private final HeldEntries entries;
    private final EvictedEntries evicted;
    private final Map<String, HeldAppends> delayed = new HashMap<>();
    /** Followers for which an append waits until its entries are read from the log. */
    private final Map<String, Queue<Message.Append>> loading = new HashMap<>();

    GroupMail(GroupTies ties, int partition, HeldEntries entries, EvictedEntries evicted) {
        this.ties = ties;
        this.evicted = evicted;
        this.partition = partition;
        this.entries = entries;
    }

    void send(String to, Message message) {
        if (!(message instanceof Message.Append append)) {
            tell(to, message.term().ring(), GroupCodec.encode(message, List.of()));
            return;
        }
        HeldAppends held = delayed.get(to);
        if (append.entries().isEmpty()) {
            Message beat = held == null || held.isEmpty() ? append : held.withoutHeld(append);
            tell(to, message.term().ring(), GroupCodec.encode(beat, List.of()));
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
            HeldEntry entry = entries.get(append.previous().index() + i);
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
                sendEntries(to, append, loaded.stream().map(HeldEntry::bytes).toList());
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
        HeldAppends held = delayed.get(to);
        ByteString encoded = GroupCodec.encode(append, bytes);
        long delay = ties.delays().next(to);
        if (delay == 0 && (held == null || held.isEmpty())) {
            tell(to, append.term().ring(), encoded);
        } else {
            delayed.computeIfAbsent(to, this::holdFor).hold(append, encoded, delay);
        }
    }

    private HeldAppends holdFor(String to) {
        return new HeldAppends(ties.loop(), ties.clock(), (ring, held) -> tell(to, ring, held));
    }

    private void tell(String to, long ring, ByteString message) {
        ties.peers()
                .tell(
                        to,
                        Envelopes.next()
                                .setEpoch(ring)
                                .setPartition(partition)
                                .setDeadlineMillis(MESSAGE_MILLIS)
                                .setGroupMessage(message));
    }
}
