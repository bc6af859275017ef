package io.kvcluster.node.link;

import io.kvcluster.node.repair.LinkFloors;
import io.kvcluster.proto.link.LinkCheckpoint;
import io.kvcluster.ring.Ring;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The latest known checkpoint of each partition, in both directions. They are kept only in memory, so every floor is 0
 * after a restart and for a new link. Thread-safe.
 */
public final class Checkpoints implements LinkFloors {
    private final Supplier<@Nullable Ring> rings;
    private final Direction sent;
    private final Direction received;

    /** @param rings supplies the current ring, or null before the first */
    public Checkpoints(Supplier<@Nullable Ring> rings, int partitions) {
        this.rings = rings;
        this.sent = new Direction(partitions);
        this.received = new Direction(partitions);
    }

    /** <b>Must</b>: this has no time limit. Otherwise the other cluster could keep a deleted value forever. */
    @Override
    public long sent(int partition) {
        Ring ring = rings.get();
        return ring != null && ring.link().exports() && !ring.link().isDiverged()
                ? sent.get(ring.link().id(), partition).getFloor()
                : Long.MAX_VALUE;
    }

    @Override
    public long received(int partition) {
        Ring ring = rings.get();
        if (ring != null && ring.link().isRecopying()) {
            return 0;
        }
        return ring != null && ring.link().imports() && !ring.link().isDiverged()
                ? received.get(ring.link().id(), partition).getFloor()
                : Long.MAX_VALUE;
    }

    Direction outgoing() {
        return sent;
    }

    Direction incoming() {
        return received;
    }

    /** False for the placeholder of a partition without a checkpoint. */
    static boolean exists(LinkCheckpoint checkpoint) {
        return checkpoint.getRoundMillis() != 0;
    }

    /** The checkpoints of one direction. */
    final class Direction {
        private record Entry(String linkId, LinkCheckpoint checkpoint) {}

        private final AtomicReferenceArray<@Nullable Entry> entries;

        private Direction(int partitions) {
            this.entries = new AtomicReferenceArray<>(partitions);
        }

        /** Returns a placeholder if none is known. */
        LinkCheckpoint get(String linkId, int partition) {
            Entry entry = entries.get(partition);
            return entry != null && entry.linkId().equals(linkId)
                    ? entry.checkpoint()
                    : LinkCheckpoint.newBuilder().setPartition(partition).build();
        }

        boolean isValid(LinkCheckpoint checkpoint) {
            return Integer.compareUnsigned(checkpoint.getPartition(), entries.length()) < 0
                    && checkpoint.getFloor() >= 0;
        }

        /** Keeps the later round and the higher floor. Ignores a checkpoint of another link. */
        void merge(String linkId, LinkCheckpoint checkpoint) {
            Ring ring = rings.get();
            if (ring != null && ring.link().id().equals(linkId) && exists(checkpoint) && isValid(checkpoint)) {
                entries.updateAndGet(
                        checkpoint.getPartition(),
                        old -> new Entry(
                                linkId,
                                old == null || !old.linkId().equals(linkId)
                                        ? checkpoint
                                        : latest(old.checkpoint(), checkpoint)));
            }
        }

        private static LinkCheckpoint latest(LinkCheckpoint known, LinkCheckpoint offered) {
            // Must: the floor of an earlier history does not carry over, because the receiver has lost those records.
            if (known.getRecoveryEpoch() != offered.getRecoveryEpoch()) {
                return known.getRecoveryEpoch() > offered.getRecoveryEpoch() ? known : offered;
            }
            LinkCheckpoint later = offered.getRoundMillis() >= known.getRoundMillis() ? offered : known;
            long floor = Math.max(known.getFloor(), offered.getFloor());
            return later.getFloor() == floor
                    ? later
                    : later.toBuilder().setFloor(floor).build();
        }
    }
}
