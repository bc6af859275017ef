package io.kvcluster.node.link;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.feed.RecordFeed;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.link.LinkCheckpoint;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingLink;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends, over one link, the changes of the partitions of which this node is the first reachable replica. Two nodes may
 * send a partition at the same time, which is safe because imports are merges. Confined to the link's loop.
 */
final class Sender {
    private final LinkServices services;
    private final LinkConnection connection;
    private final LinkCalls calls;
    private final CheckpointGossip gossip;
    private final RecordFeed.Source feeds;
    private final RingLink link;
    private final long remoteRecoveryEpoch;
    private final SendQueue queue;
    /** By partition: the read-only ring epoch at which all its writes were delivered. */
    private final Map<Integer, Long> drainedEpochs = new TreeMap<>();

    private @Nullable Run run;
    private @Nullable ReceiptSender receipts;
    private boolean exchanging;
    private boolean sendingCheckpoints;
    private long checkpointsDueNanos;
    private boolean closed;

    Sender(
            LinkServices services,
            LinkConnection connection,
            LinkCalls calls,
            CheckpointGossip gossip,
            RecordFeed.Source feeds,
            RingLink link,
            long remoteRecoveryEpoch) {
        this.remoteRecoveryEpoch = remoteRecoveryEpoch;
        this.services = services;
        this.connection = connection;
        this.calls = calls;
        this.gossip = gossip;
        this.feeds = feeds;
        this.link = link;
        this.queue = new SendQueue(
                services,
                calls,
                ring -> calls.isConnected(ring, link.id()) && continues(connection.state(ring)),
                this::resume);
        this.checkpointsDueNanos = services.nanos();
    }

    /** Why records are being sent again; empty if none is. */
    String failure() {
        return receipts == null || !queue.failure().isEmpty() ? queue.failure() : receipts.failure();
    }

    long memoryBytes() {
        return queue.memoryBytes();
    }

    /** Whether the other cluster still has the history to which this sender delivers. */
    boolean continues(LinkConnection.State state) {
        return state.remoteRecoveryEpoch() == remoteRecoveryEpoch;
    }

    /** <b>Must</b>: a delivery counts only while the other cluster is known to have kept it. */
    List<Integer> drainedPartitions(Ring ring) {
        LinkConnection.State state = connection.state(ring);
        if (!state.isConnected()
                || state.remoteLostData()
                || state.remote().getHistory().getLacksMajority()) {
            return List.of();
        }
        return drainedEpochs.entrySet().stream()
                .filter(each -> each.getValue() == ring.epoch())
                .map(Map.Entry::getKey)
                .filter(partition -> !needsReceipts() || hasSentReceipts(ring, partition))
                .toList();
    }

    private boolean needsReceipts() {
        return link.isPrimary() && services.transactions().mayHaveReceipts();
    }

    private boolean hasSentReceipts(Ring ring, int partition) {
        return receipts != null && receipts.epoch() == ring.epoch() && receipts.isComplete(partition);
    }

    private void sendReceipts(Ring ring, boolean connected) {
        if (receipts != null && receipts.epoch() != ring.epoch()) {
            receipts.close();
            receipts = null;
        }
        if (connected && gossip.allQuiesced(ring) && needsReceipts()) {
            receipts = receipts == null ? new ReceiptSender(services, calls, ring) : receipts;
            receipts.send(List.copyOf(drainedEpochs.keySet()));
        }
    }

    void tick(Ring ring) {
        queue.tick();
        boolean connected = calls.isConnected(ring, link.id());
        if (run != null && connected) {
            run.startRound(ring);
        }
        sendReceipts(ring, connected);
        if (services.nanos() - checkpointsDueNanos >= 0) {
            checkpointsDueNanos =
                    services.nanos() + services.settings().checkpointInterval().toNanos();
            List<Integer> assigned = IntStream.range(0, ring.partitions())
                    .filter(partition -> isResponsible(ring, partition))
                    .boxed()
                    .toList();
            exchangeCheckpoints(ring, assigned);
            if (connected) {
                sendCheckpoints(ring, assigned);
            }
        }
    }

    void close() {
        closed = true;
        queue.close();
        if (receipts != null) {
            receipts.close();
        }
        closeRun();
    }

    private boolean isResponsible(Ring ring, int partition) {
        List<Member> replicas = ring.replicas(partition);
        return services.reachesMajority(replicas)
                && replicas.stream()
                        .filter(services::isReachable)
                        .findFirst()
                        .filter(services::isSelf)
                        .isPresent();
    }

    /** A feed opens after an exchange, so that it continues where the previous sender stopped. */
    private void exchangeCheckpoints(Ring ring, List<Integer> assigned) {
        if (!exchanging) {
            exchanging = true;
            gossip.exchange(ring, assigned, () -> {
                exchanging = false;
                if (!closed && (run == null || !run.partitions.equals(assigned))) {
                    closeRun();
                    openRun(assigned);
                }
            });
        }
    }

    private void sendCheckpoints(Ring ring, List<Integer> assigned) {
        List<LinkCheckpoint> checkpoints = assigned.stream()
                .map(this::checkpoint)
                .filter(Checkpoints::exists)
                .map(checkpoint -> checkpoint.toBuilder().clearCursor().build())
                .toList();
        if (!sendingCheckpoints && !checkpoints.isEmpty()) {
            sendingCheckpoints = true;
            calls.sendCheckpoints(ring, checkpoints, () -> sendingCheckpoints = false);
        }
    }

    private LinkCheckpoint checkpoint(int partition) {
        return services.checkpoints().outgoing().get(link.id(), partition);
    }

    private void openRun(List<Integer> assigned) {
        Ring ring = services.ring();
        if (ring != null
                && !assigned.isEmpty()
                && calls.isConnected(ring, link.id())
                && queue.hasRoom()
                && continues(connection.state(ring))) {
            LinkConnection.State state = connection.state(ring);
            SortedMap<Integer, RecordFeed.Position> starts = new TreeMap<>();
            assigned.forEach(partition -> starts.put(partition, start(partition, state)));
            run = new Run(ring, starts);
        }
    }

    /**
     * The watermark never passes a change that was not sent, so it is a safe floor if no replica remembers one.
     *
     * <p><b>Must</b>: not during the initial copy, which also needs the records from before the link, and not after the other cluster has lost data.
     */
    private RecordFeed.Position start(int partition, LinkConnection.State state) {
        LinkCheckpoint checkpoint = checkpoint(partition);
        boolean remoteLoading = state.remote().getLoading() || state.remoteLostData();
        if (Checkpoints.exists(checkpoint)
                && (!state.remoteLostData() || checkpoint.getRecoveryEpoch() == remoteRecoveryEpoch)) {
            return new RecordFeed.Position(checkpoint.getCursor(), checkpoint.getFloor());
        }
        return new RecordFeed.Position("", remoteLoading ? 0 : services.repair().durableWatermark(partition));
    }

    private void closeRun() {
        if (run != null) {
            run.feed.close();
            run = null;
        }
    }

    private void resume() {
        if (run != null) {
            run.feed.resume();
        }
    }

    /** One feed, for a fixed set of partitions. */
    private final class Run implements RecordFeed.Listener {
        final List<Integer> partitions;
        final RecordFeed feed;
        private boolean inRound = true;

        /** The other cluster may have lost its own writes too. */
        private boolean recopying;

        private long roundMillis = services.millis();
        /** The read-only ring epoch whose last writes the current round delivers; 0 for an ordinary round. */
        private long drainEpoch;

        Run(Ring ring, SortedMap<Integer, RecordFeed.Position> starts) {
            this.recopying = connection.state(ring).remoteLostData();
            this.partitions = List.copyOf(starts.keySet());
            this.feed = feeds.openForLink(ring, starts, key -> link.exports(key.bytes()), this);
        }

        /**
         * <b>Must</b>: a round that proves the drain starts after all members have ended their writes, and includes all
         * replicas. Otherwise a switchover leaves acknowledged writes behind.
         */
        void startRound(Ring ring) {
            if (!inRound) {
                inRound = true;
                roundMillis = services.millis();
                recopying = connection.state(ring).remoteLostData();
                drainEpoch = gossip.allQuiesced(ring) ? ring.epoch() : 0;
                feed.startRound(drainEpoch != 0);
            }
        }

        @Override
        public boolean isReady() {
            return queue.hasRoom();
        }

        @Override
        public void onRecord(Key key, KeyRecord record) {
            if (recopying || !isFromRemote(record)) {
                queue.add(LinkCalls.export(key, record));
            }
        }

        /** Sending such a record back would be harmless, but useless. */
        private boolean isFromRemote(KeyRecord record) {
            return link.imports()
                    && record.siblings().stream()
                            .allMatch(sibling -> connection.isRemoteStore(
                                    sibling.dot().actor().storeId()));
        }

        @Override
        public void onPartitionCompleted(int partition, Supplier<RecordFeed.Position> reached) {
            RecordFeed.Position position = reached.get();
            LinkCheckpoint checkpoint = LinkCheckpoint.newBuilder()
                    .setPartition(partition)
                    .setFloor(position.floor())
                    .setCursor(position.cursor())
                    .setRoundMillis(roundMillis)
                    .setRecoveryEpoch(remoteRecoveryEpoch)
                    .build();
            long drained = drainEpoch;
            queue.whenDelivered(partition, () -> {
                services.checkpoints().outgoing().merge(link.id(), checkpoint);
                drainedEpochs.merge(partition, drained, Math::max);
            });
        }

        @Override
        public void onRoundCompleted() {
            inRound = false;
            queue.flush();
        }

        @Override
        public void onFailure(boolean historyLost) {
            run = null;
        }
    }
}
