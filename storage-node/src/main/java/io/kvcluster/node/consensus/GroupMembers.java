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
        QuorumNeeds source = ring.needs(partition);
        VoterSet current = voters(source, source.commit());
        if (!ring.moves(partition)) {
            return new RaftMembers(epoch, List.of(current), Set.of(), ring.recoveryEpoch());
        }
        if (ring.move(partition).getPhase() == MovePhase.COPY) {
            Set<String> joining = stores(ring.target(partition));
            joining.removeAll(current.voters());
            return new RaftMembers(epoch, List.of(current), joining, ring.recoveryEpoch());
        }
        QuorumNeeds next = ring.targetNeeds(partition);
        VoterSet target = voters(next, next.commit());
        List<VoterSet> sets = ring.move(partition).getPhase() == MovePhase.BACK
                ? List.of(target, current)
                : List.of(voters(source, source.commitWhileLoweringTo(next)), target);
        return new RaftMembers(epoch, sets, Set.of(), ring.recoveryEpoch());
    }

    private static VoterSet voters(QuorumNeeds set, int commitQuorum) {
        Set<String> gone =
                stores(set.members().stream().filter(Member::getDiskGone).toList());
        return new VoterSet(set.members().stream().map(Member::getStoreId).toList(), commitQuorum, gone);
    }

    private static Set<String> stores(List<Member> members) {
        return members.stream().map(Member::getStoreId).collect(Collectors.toCollection(TreeSet::new));
    }
}
