package io.kvcluster.node.consensus;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.raft.RaftMembers;
import io.kvcluster.raft.VoterSet;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Derives a group's membership from the ring. While the partition moves, the source and target replicas form a joint
 * configuration.
 */
final class GroupMembers {
    /**
     * Every Raft step reads the membership. Many groups have the same one, and a shared instance stays in the CPU
     * cache.
     */
    private static final Interner<RaftMembers> SHARED = Interners.newWeakInterner();

    private GroupMembers() {}

    static RaftMembers of(Ring ring, int partition) {
        return SHARED.intern(fromRing(ring, partition));
    }

    private static RaftMembers fromRing(Ring ring, int partition) {
        long epoch = ring.changedEpoch(partition);
        VoterSet current =
                voters(ring.replicas(partition), ring.hasSingleLeader(partition) ? ring.write(partition) : 0);
        if (!ring.moves(partition)) {
            return new RaftMembers(epoch, List.of(current), Set.of(), ring.recoveryEpoch());
        }
        if (ring.move(partition).getPhase() == MovePhase.COPY) {
            Set<String> joining = stores(ring.target(partition));
            joining.removeAll(current.voters());
            return new RaftMembers(epoch, List.of(current), joining, ring.recoveryEpoch());
        }
        VoterSet target =
                voters(ring.target(partition), ring.targetHasSingleLeader(partition) ? ring.targetWrite(partition) : 0);
        List<VoterSet> sets = ring.move(partition).getPhase() == MovePhase.BACK
                ? List.of(target, current)
                : List.of(relaxed(current, target), target);
        return new RaftMembers(epoch, sets, Set.of(), ring.recoveryEpoch());
    }

    /**
     * While the write quorum is being lowered, the current voters already commit with the lower quorum, so that the
     * change does not need the member whose absence prompted it.
     *
     * <p><b>Must</b>: the quorum stays large enough to intersect their elections, because the change may be cancelled.
     */
    private static VoterSet relaxed(VoterSet current, VoterSet target) {
        int voters = current.voters().size();
        int metByElections = voters - QuorumNeeds.votes(voters, current.commitQuorum()) + 1;
        int commitQuorum = Math.min(current.commitQuorum(), Math.max(target.commitQuorum(), metByElections));
        return new VoterSet(current.voters(), commitQuorum, current.lost());
    }

    /** @param commitQuorum the commit quorum; 0 for a majority */
    private static VoterSet voters(List<Member> members, int commitQuorum) {
        Set<String> gone = stores(members.stream().filter(Member::getDiskGone).toList());
        List<String> voters = members.stream().map(Member::getStoreId).toList();
        return new VoterSet(voters, commitQuorum == 0 ? QuorumNeeds.majority(voters.size()) : commitQuorum, gone);
    }

    private static Set<String> stores(List<Member> members) {
        return members.stream().map(Member::getStoreId).collect(Collectors.toCollection(TreeSet::new));
    }
}
