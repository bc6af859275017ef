package io.kvcluster.ring.change;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.Optional;

/**
 * A store's own report that it holds no more data. The operator keeps the proof until the store is gone, together with
 * the pod's UID, which the operator checks itself.
 *
 * @param epoch the store's ring epoch when it took the counts
 */
public record DrainProof(
        String storeId, int incarnation, long epoch, int ownedPartitions, long heldRecords, long hints) {

    /**
     * Returns the reason why this does not prove that the member is drained, or empty if it does. The proof is matched
     * by store ID and incarnation, never by pod name.
     */
    public Optional<String> rejectionReason(Ring ring, Member member) {
        if (!storeId.equals(member.getStoreId())) {
            return Optional.of("the drain proof is for store " + storeId + ", not " + member.getStoreId());
        }
        if (Integer.compareUnsigned(incarnation, member.getIncarnation()) < 0) {
            return Optional.of("its incarnation " + incarnation + " is lower than " + member.getIncarnation()
                    + " in the ring, which indicates a restored volume");
        }
        int owned = ring.partitionsOf(storeId).size();
        if (owned > 0) {
            return Optional.of("the ring still assigns it " + owned + " partitions");
        }
        long changed = lastChangedEpoch(ring);
        if (epoch < changed) {
            return Optional.of("it reported in epoch " + epoch
                    + " and must report again, because partitions changed in epoch " + changed);
        }
        if (ownedPartitions != 0 || heldRecords != 0 || hints != 0) {
            return Optional.of("it owns " + ownedPartitions + " partitions and holds " + heldRecords + " records and "
                    + hints + " hints");
        }
        return Optional.empty();
    }

    /** Returns whether this is the member's own proof, but partitions have changed since the store took the counts. */
    public boolean isOutdated(Ring ring, Member member) {
        return storeId.equals(member.getStoreId())
                && Integer.compareUnsigned(incarnation, member.getIncarnation()) >= 0
                && epoch < lastChangedEpoch(ring);
    }

    private static long lastChangedEpoch(Ring ring) {
        long last = 0;
        for (int p = 0; p < ring.partitions(); p++) {
            last = Math.max(last, ring.changedEpoch(p));
        }
        return last;
    }
}
