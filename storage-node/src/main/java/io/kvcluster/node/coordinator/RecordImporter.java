package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.Hlc;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Merges records of another cluster into this one, with their original dots. Thread-safe.
 *
 * <p><b>Must</b>: a record is imported once it is durable on every replica, during a move on both sets. A failed record is sent again
 * until it succeeds. The caller must keep the watermark from advancing, because replicas acknowledge and drop older records.
 */
public final class RecordImporter {
    /** Each loop keeps at most this many records and bytes in flight for one batch. */
    private static final int WINDOW_RECORDS = 1_024;

    private static final long WINDOW_BYTES = 2 << 20;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A leaderless record and its encoded form. */
    public record Item(Key key, KeyRecord record, byte[] encoded) {}

    /** Follows one batch. Called on any core loop. */
    public interface Listener {
        boolean isCancelled();

        /** A record failed and will be sent again. */
        void onDelayed(String cause);

        /** Called once, unless the batch is cancelled. */
        void onImported();
    }

    private final NodeContext node;
    private final List<PartitionReplica> replicas;
    private final NodeHlc hlc;

    RecordImporter(Coordination.Setup setup) {
        this.node = setup.node();
        this.replicas = setup.replicas();
        this.hlc = setup.hlc();
    }

    /** @param ring any ring of this cluster */
    public void start(Ring ring, List<Item> batch, Listener listener) {
        AtomicInteger unfinished = new AtomicInteger(node.loops().size());
        List<LoopImport> imports = node.loops().stream()
                .map(loop -> new LoopImport(loop, listener, unfinished))
                .toList();
        for (Item item : batch) {
            imports.get(ring.partitionOf(item.key().bytes()) % imports.size())
                    .waiting
                    .add(item);
        }
        imports.forEach(each -> each.loop.post(each::send));
    }

    /** The part of a batch that belongs to one loop. */
    private final class LoopImport {
        private final Loop loop;
        private final Listener listener;
        private final AtomicInteger unfinished;
        private final ArrayDeque<Item> waiting = new ArrayDeque<>();
        private int inFlight;
        private long inFlightBytes;
        private boolean sending;
        private boolean paused;

        LoopImport(Loop loop, Listener listener, AtomicInteger unfinished) {
            this.loop = loop;
            this.listener = listener;
            this.unfinished = unfinished;
        }

        void send() {
            Ring ring = node.rings().get();
            if (sending || paused || ring == null || listener.isCancelled()) {
                return;
            }
            sending = true;
            while (!paused && !waiting.isEmpty() && inFlight < WINDOW_RECORDS && inFlightBytes < WINDOW_BYTES) {
                Item item = waiting.removeFirst();
                inFlight++;
                inFlightBytes += item.encoded().length;
                new Write(this, ring, item).start();
            }
            sending = false;
            if (inFlight == 0 && waiting.isEmpty() && unfinished.decrementAndGet() == 0) {
                listener.onImported();
            }
        }

        /** @param failure null if the record was imported */
        void onFinished(Item item, @Nullable String failure) {
            inFlight--;
            inFlightBytes -= item.encoded().length;
            if (failure != null) {
                waiting.add(item);
                pause(failure);
            }
            send();
        }

        private void pause(String cause) {
            if (!paused) {
                paused = true;
                listener.onDelayed(cause);
                loop.schedule(RETRY_NANOS, () -> {
                    paused = false;
                    send();
                });
            }
        }
    }

    /** One attempt to store one record. */
    private final class Write implements HolderWrite.Listener {
        private final LoopImport owner;
        private final Ring ring;
        private final Item item;
        private final int partition;
        private int outstanding;
        private @Nullable String failure;

        Write(LoopImport owner, Ring ring, Item item) {
            this.owner = owner;
            this.ring = ring;
            this.item = item;
            this.partition = ring.partitionOf(item.key().bytes());
        }

        void start() {
            // Must: the clock passes the record's timestamp. Otherwise, later writes would lose to it.
            if (!hlc.tryObserve(item.record().greatestHlc())) {
                owner.onFinished(
                        item,
                        "a record was written at "
                                + Instant.ofEpochMilli(Hlc.millis(item.record().greatestHlc()))
                                + ", which is ahead of this cluster's clock; check the clocks");
                return;
            }
            List<Member> holders = ring.holders(partition);
            outstanding = holders.size();
            for (Member holder : holders) {
                HolderWrite response = new HolderWrite(holder, this);
                if (holder.getStoreId().equals(node.storeId())) {
                    replicas.get(partition)
                            .writeBack(item.key(), item.record(), item.encoded(), ring.epoch(), false, response);
                } else {
                    node.peers()
                            .sendRequest(
                                    holder.getStoreId(),
                                    HolderWrite.request(ring, partition, item.key(), item.encoded(), ""),
                                    owner.loop,
                                    node.clock().nanos() + TIMEOUT_NANOS,
                                    response);
                }
            }
        }

        private void onResult() {
            if (--outstanding == 0) {
                Ring now = node.rings().get();
                boolean changed = now == null || now.changedEpoch(partition) > ring.epoch();
                owner.onFinished(item, changed ? "the replicas of partition " + partition + " have changed" : failure);
            }
        }

        @Override
        public void onStored(Member holder) {
            onResult();
        }

        @Override
        public void onFailed(Member holder, boolean diskFull, String cause) {
            failure = "member " + holder.getName()
                    + (diskFull
                            ? " has a full disk; increase spec.storage.size"
                            : " did not store a record (" + cause
                                    + "); make sure that all pods are running and can reach each other");
            onResult();
        }
    }
}
