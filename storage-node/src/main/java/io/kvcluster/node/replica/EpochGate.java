package io.kvcluster.node.replica;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.ring.Ring;
import java.util.BitSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a replica may act on a message (ADR 2). A message is refused if its epoch is older than the
 * partition's last change. The check runs on arrival, and again when the write is durable. A message with a newer epoch
 * than this node's ring waits in the peer layer until that ring arrives.
 */
public final class EpochGate {
    private final Supplier<@Nullable Ring> rings;
    private final String storeId;

    /** Caches the partitions that this store holds in the most recently used ring. */
    private volatile @Nullable Holding heldPartitions;

    private record Holding(Ring ring, BitSet partitions) {}

    /** @param rings supplies the current ring, or null before the first; called on any thread */
    public EpochGate(Supplier<@Nullable Ring> rings, String storeId) {
        this.rings = rings;
        this.storeId = storeId;
    }

    /** Returns null if the replica may proceed. */
    public @Nullable Refusal check(int partition, long epoch) {
        Ring ring = rings.get();
        if (ring == null) {
            return Refusal.NOT_A_REPLICA;
        }
        if (epoch < ring.changedEpoch(partition)) {
            return Refusal.WRONG_EPOCH;
        }
        return holds(ring, partition) ? null : Refusal.NOT_A_REPLICA;
    }

    /** Runs for every message and every write. */
    @SuppressWarnings("ReferenceEquality") // a false mismatch only rebuilds the cache
    private boolean holds(Ring ring, int partition) {
        Holding known = heldPartitions;
        if (known == null || known.ring != ring) {
            BitSet partitions = new BitSet(ring.partitions());
            ring.partitionsOf(storeId).forEach(partitions::set);
            known = new Holding(ring, partitions);
            heldPartitions = known;
        }
        return known.partitions.get(partition);
    }

    /** Whether all writes of the partition go through its Raft leader. */
    boolean isWrittenByLeader(int partition) {
        Ring ring = rings.get();
        return ring != null && ring.isWrittenByLeader(partition);
    }

    /** Whether a linked cluster writes the key. */
    boolean imports(Key key) {
        Ring ring = rings.get();
        return ring != null && ring.link().imports(key.bytes());
    }

    /** {@link Ring#copies} for this store. */
    boolean copies(int partition) {
        Ring ring = rings.get();
        return ring != null && ring.copies(partition, storeId);
    }

    /** The copy epoch of the move by which this store joins the partition; 0 if it is not joining. */
    long joins(int partition) {
        Ring ring = rings.get();
        return ring != null && ring.joins(partition, storeId) ? ring.copyEpoch(partition) : 0;
    }
}
