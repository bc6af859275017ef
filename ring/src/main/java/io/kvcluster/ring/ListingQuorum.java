package io.kvcluster.ring;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides when the key listings of a partition's replicas together include every write that was acknowledged at level quorum or stronger.
 * Each listing must include the writes in its replica's Raft log. Not thread-safe.
 *
 * <p>In leaderless mode, a majority is enough. In single-leader mode, the write quorum may be less than a majority, so the listings must come
 * from {@link QuorumNeeds#election} replicas, or from the confirmed leader.
 *
 * <p>In phase READ_NEW of a move, the rule applies to both replica sets. The target set may not have received the Raft entries that the current
 * set committed before this phase. The current set misses the writes that follow the move, and its members may not know that the move has ended.
 */
public final class ListingQuorum {
    private final List<QuorumNeeds> sets = new ArrayList<>(2);
    private final Set<String> listed = new HashSet<>();
    /** True if every write goes through the leader. */
    private final boolean leaderHasAllWrites;

    private boolean leaderListed;
    private boolean reached;

    public ListingQuorum(Ring ring, int partition) {
        boolean readsTarget = ring.moves(partition) && ring.move(partition).getPhase() == MovePhase.READ_NEW;
        sets.add(ring.needs(partition));
        if (readsTarget) {
            sets.add(ring.targetNeeds(partition));
        }
        leaderHasAllWrites = ring.hasSingleLeader(partition) && (!readsTarget || ring.targetHasSingleLeader(partition));
    }

    /** Returns the members whose listings count towards the quorum. */
    public List<Member> members() {
        return sets.size() == 1
                ? sets.getFirst().members()
                : sets.stream()
                        .flatMap(set -> set.members().stream())
                        .distinct()
                        .toList();
    }

    /**
     * Records a store's completed listing.
     *
     * @param leader the store confirmed that it leads the partition's Raft group, and listed every committed write
     */
    public void add(String storeId, boolean leader) {
        for (Member member : members()) {
            if (member.getStoreId().equals(storeId)) {
                listed.add(storeId);
                leaderListed |= leader;
            }
        }
        reached = (leaderListed && leaderHasAllWrites) || (isCovered(sets.getFirst()) && isCovered(sets.getLast()));
    }

    public boolean isReached() {
        return reached;
    }

    /** The leader has every Raft write, but leaderless writes require listings from a majority. */
    private boolean isCovered(QuorumNeeds set) {
        return set.count(member -> listed.contains(member.getStoreId()))
                >= (leaderListed ? set.majority() : set.election());
    }
}
