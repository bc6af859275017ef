package io.kvcluster.node.consensus;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.raft.Members;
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
    private static final Interner<Members> SHARED = Interners.newWeakInterner();

    private GroupMembers() {}

    static Members of(Ring ring, int partition) {
        return SHARED.intern(named(ring, partition));
    }

    private static Members named(Ring ring, int partition) {
        long epoch = ring.changedEpoch(partition);
        VoterSet present =
                voters(ring.replicas(partition), ring.hasSingleLeader(partition) ? ring.write(partition) : 0);
        if (!ring.moves(partition)) {
            return new Members(epoch, List.of(present), Set.of(), ring.recoveryEpoch());
        }
        if (ring.move(partition).getPhase() == MovePhase.COPY) {
            Set<String> joining = stores(ring.target(partition));
            joining.removeAll(present.voters());
            return new Members(epoch, List.of(present), joining, ring.recoveryEpoch());
        }
        VoterSet target =
                voters(ring.target(partition), ring.targetHasSingleLeader(partition) ? ring.targetWrite(partition) : 0);
        List<VoterSet> sets = ring.move(partition).getPhase() == MovePhase.BACK
                ? List.of(target, present)
                : List.of(relaxed(present, target), target);
        return new Members(epoch, sets, Set.of(), ring.recoveryEpoch());
    }

    /**
     * While the write quorum is being lowered, the current voters already commit with the lower quorum, so that the
     * change does not need the member whose absence prompted it.
     *
     * <p><b>Must</b>: the quorum stays large enough to intersect their elections, because the change may be cancelled.
     */
    private static VoterSet relaxed(VoterSet present, VoterSet target) {
        int voters = present.voters().size();
        int metByElections = voters - QuorumNeeds.votes(voters, present.copies()) + 1;
        int copies = Math.min(present.copies(), Math.max(target.copies(), metByElections));
        return new VoterSet(present.voters(), copies, present.gone());
    }

    /** @param copies the commit quorum; 0 for a majority */
    private static VoterSet voters(List<Member> members, int copies) {
        Set<String> gone = stores(members.stream().filter(Member::getDiskGone).toList());
        List<String> voters = members.stream().map(Member::getStoreId).toList();
        return new VoterSet(voters, copies == 0 ? voters.size() / 2 + 1 : copies, gone);
    }

    private static Set<String> stores(List<Member> members) {
        return members.stream().map(Member::getStoreId).collect(Collectors.toCollection(TreeSet::new));
    }
}
