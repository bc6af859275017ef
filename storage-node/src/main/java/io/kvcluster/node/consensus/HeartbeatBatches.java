package io.kvcluster.node.consensus;

import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerMessageBuilders;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.proto.raft.GroupHeartbeats;
import io.kvcluster.raft.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Combines the heartbeats that the groups of one loop send together, and their responses, into one message per peer
 * (ADR 52). It keeps at most {@link #MAX_GROUPS} small messages per peer, for one heartbeat interval. Confined to its loop.
 */
final class HeartbeatBatches {
    /** Keeps a batch below the size at which a link lets other messages overtake it. */
    private static final int MAX_GROUPS = 512;

    private static final class Batch {
        final GroupHeartbeats.Builder heartbeats = GroupHeartbeats.newBuilder();
        long epoch;
    }

    private final Peers peers;
    private final Map<String, Batch> batches = new LinkedHashMap<>();
    private boolean collecting;

    HeartbeatBatches(Peers peers) {
        this.peers = peers;
    }

    /** Runs the task, which may add messages. They wait for the next {@link #flush}. */
    void collect(Runnable task) {
        collecting = true;
        task.run();
        collecting = false;
    }

    void flush() {
        batches.forEach(this::send);
        batches.clear();
    }

    /** Whether {@link #add} may be called now. */
    boolean isOpen() {
        return collecting;
    }

    /** @param message has no entries */
    void add(String peer, int partition, Message message) {
        Batch batch = batches.computeIfAbsent(peer, _ -> new Batch());
        if (batch.heartbeats.getPartitionsCount() == MAX_GROUPS) {
            send(peer, batch);
            batch.heartbeats.clear();
        }
        batch.heartbeats.addPartitions(partition).addMessages(RaftCodec.encode(message, List.of()));
        batch.epoch = Math.max(batch.epoch, message.term().epoch());
    }

    private void send(String peer, Batch batch) {
        peers.sendOneWay(
                peer,
                PeerMessageBuilders.next()
                        .setEpoch(batch.epoch)
                        .setPartition(batch.heartbeats.getPartitions(0))
                        .setDeadlineMillis(RaftSender.MESSAGE_MILLIS)
                        .setGroupHeartbeats(batch.heartbeats.build()));
    }

    static void validate(GroupHeartbeats batch, int partitions) throws MalformedMessageException {
        if (batch.getPartitionsCount() != batch.getMessagesCount()) {
            throw new MalformedMessageException("a batch of heartbeats has " + batch.getPartitionsCount()
                    + " partitions and " + batch.getMessagesCount() + " messages; the numbers must be equal");
        }
        for (int i = 0; i < batch.getPartitionsCount(); i++) {
            if (Integer.compareUnsigned(batch.getPartitions(i), partitions) >= 0) {
                throw new MalformedMessageException("a batch of heartbeats names partition "
                        + Integer.toUnsignedString(batch.getPartitions(i)) + "; it must be below " + partitions);
            }
        }
    }
}
