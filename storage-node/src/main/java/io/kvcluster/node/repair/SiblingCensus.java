package io.kvcluster.node.repair;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.RecordMeta;
import io.kvcluster.proto.admin.SiblingCount;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Counts this store's keys that would lose a value under last-writer-wins, for as long as the ring has a sibling check
 * (ADR 60). Thread-safe.
 *
 * <p><b>Must</b>: under a read-only ring, a count starts after this node has ended its writes and then repaired with all
 * other replicas. The replica that ends its writes last thus has every acknowledged write of its partition.
 */
public final class SiblingCensus {
    private static final int PAGE_ROWS = 512;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MIN_REST_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A change can be held for days, so the scans take at most a tenth of the time. */
    private static final int REST_PER_SCAN = 9;

    private final NodeContext node;
    private final List<FeedReplica> replicas;
    private final NodeRepair repair;
    private final Consumer<IntConsumer> countWrites;
    private final LongSupplier nowMillis;
    private final Loop firstLoop;
    private volatile SiblingCount latest = SiblingCount.getDefaultInstance();

    /** Confined to {@link #firstLoop}. */
    private long startedEpoch;

    /**
     * @param replicas indexed by partition
     * @param countWrites counts the client writes that this node has admitted and not completed
     * @param nowMillis the time by which values expire
     */
    public SiblingCensus(
            NodeContext node,
            List<FeedReplica> replicas,
            NodeRepair repair,
            Consumer<IntConsumer> countWrites,
            LongSupplier nowMillis) {
        this.node = node;
        this.replicas = List.copyOf(replicas);
        this.repair = repair;
        this.countWrites = countWrites;
        this.nowMillis = nowMillis;
        this.firstLoop = node.loops().getFirst();
    }

    /** The latest complete count, which may be of an earlier ring. */
    public SiblingCount latest() {
        return latest;
    }

    public void ringAdopted() {
        Ring ring = node.rings().get();
        if (ring != null && ring.table().hasSiblingCheck()) {
            firstLoop.post(() -> {
                if (ring.epoch() > startedEpoch) {
                    startedEpoch = ring.epoch();
                    new Run(ring).start();
                }
            });
        }
    }

    /** The counts under one ring. Its steps run one after the other, on different loops, and end with the ring. */
    private final class Run {
        private final Ring ring;
        private final List<Integer> partitions;
        private final SiblingCount.Builder count = SiblingCount.newBuilder();
        private long beganNanos;

        Run(Ring ring) {
            this.ring = ring;
            this.partitions = ring.partitionsOf(node.storeId());
        }

        void start() {
            if (ring.isReadOnly()) {
                awaitWrites();
            } else {
                count();
            }
        }

        private void awaitWrites() {
            countWrites.accept(writes -> {
                if (writes == 0 && allMembersDrained()) {
                    repair.repairNow(_ -> true, false);
                    awaitRepair();
                } else {
                    after(POLL_NANOS, this::awaitWrites);
                }
            });
        }

        /** A store that has yet to drain a partition may hold the only replica of a write. */
        private boolean allMembersDrained() {
            return ring.members().stream()
                    .filter(member -> !member.getDiskGone())
                    .mapToLong(member -> member.getStoreId().equals(node.storeId())
                            ? repair.drainedEpoch()
                            : node.peers().drainedEpoch(member.getStoreId()))
                    .allMatch(epoch -> epoch >= ring.epoch());
        }

        /** A pair stays dirty until a session starts, and becomes dirty again if that fails. */
        private void awaitRepair() {
            repair.describe(reports -> {
                boolean repaired = reports.size() == partitions.size()
                        && reports.stream()
                                .flatMap(report -> report.pairs().stream())
                                .noneMatch(pair -> pair.dirty() || pair.running());
                if (repaired) {
                    count();
                } else {
                    after(POLL_NANOS, this::awaitRepair);
                }
            });
        }

        private void count() {
            beganNanos = node.clock().nanos();
            count.clear().setRingEpoch(ring.epoch());
            continueWith(0, Optional.empty());
        }

        private void continueWith(int index, Optional<Key> after) {
            if (!isCurrent()) {
                return;
            }
            if (index == partitions.size()) {
                latest = count.build();
                after(Math.max(MIN_REST_NANOS, REST_PER_SCAN * (node.clock().nanos() - beganNanos)), this::count);
                return;
            }
            Loop loop = node.loops().get(partitions.get(index) % node.loops().size());
            loop.post(() -> loop.postAfterIo(() -> scan(index, after)));
        }

        private void scan(int index, Optional<Key> after) {
            int partition = partitions.get(index);
            FeedReplica replica = replicas.get(partition);
            FeedReplica.Page page = replica.isSuspect() ? null : replica.scan(KeyRange.ALL, after, PAGE_ROWS);
            if (page == null) {
                count.removeKeys(partition);
                after(POLL_NANOS, () -> continueWith(index, Optional.empty()));
                return;
            }
            long millis = nowMillis.getAsLong();
            long found = page.rows().stream()
                    .filter(row -> hasOlderValue(row.record(), millis))
                    .count();
            if (found > 0) {
                count.putKeys(partition, count.getKeysOrDefault(partition, 0) + found);
            }
            continueWith(page.upTo().isPresent() ? index : index + 1, page.upTo());
        }

        private void after(long nanos, Runnable step) {
            if (isCurrent()) {
                firstLoop.post(() -> firstLoop.schedule(nanos, step));
            }
        }

        private boolean isCurrent() {
            Ring current = node.rings().get();
            return current != null && current.epoch() == ring.epoch();
        }
    }

    private static boolean hasOlderValue(RecordMeta record, long millis) {
        return record.siblings().stream()
                .skip(1)
                .anyMatch(sibling ->
                        !sibling.tombstone() && (sibling.expiryMillis() == 0 || sibling.expiryMillis() > millis));
    }
}
