package io.kvcluster.operator.status;

import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.QuorumNeeds;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Predicate;

/**
 * The current or the target replicas of a partition, and how many of them requests need.
 *
 * @param reads replicas that reads at levels quorum and eventual need
 * @param writes replicas that writes at these levels need
 * @param servesReads reads query this set, and not a single leader or the other set of a move
 */
record ReplicaSet(QuorumNeeds needs, int reads, int writes, boolean servesReads) {

    /** The sets that requests need: during a move, both the current and the target replicas. */
    static List<ReplicaSet> of(Ring ring, int partition) {
        boolean readsTarget = ring.moves(partition) && ring.move(partition).getPhase() == MovePhase.READ_NEW;
        QuorumNeeds source = ring.needs(partition);
        QuorumNeeds target = ring.targetNeeds(partition);
        // In the last phase of a move that lowers the write quorum, the group already commits with the lower one.
        ReplicaSet current = source.singleLeader()
                ? singleLeader(source, readsTarget ? source.commitWhileLoweringTo(target) : source.commit())
                : leaderless(source, !readsTarget);
        // While new replicas copy the data, a leader commits without them.
        if (!ring.moves(partition) || (ring.isWrittenByLeader(partition) && isCopying(ring, partition))) {
            return List.of(current);
        }
        return List.of(
                current,
                target.singleLeader() ? singleLeader(target, target.commit()) : leaderless(target, readsTarget));
    }

    private static boolean isCopying(Ring ring, int partition) {
        return ring.move(partition).getPhase() == MovePhase.COPY;
    }

    private static ReplicaSet singleLeader(QuorumNeeds set, int commit) {
        return new ReplicaSet(
                new QuorumNeeds(set.members(), set.read(), commit, true), set.confirmations(), commit, false);
    }

    private static ReplicaSet leaderless(QuorumNeeds set, boolean servesReads) {
        return new ReplicaSet(
                set, Math.max(set.majority(), set.read()), Math.max(set.majority(), set.write()), servesReads);
    }

    List<Member> members() {
        return needs.members();
    }

    /** The same set at level all. A single leader treats all levels alike. */
    ReplicaSet atLevelAll() {
        return needs.singleLeader() ? this : new ReplicaSet(needs, needs.size(), needs.size(), servesReads);
    }

    /** Replicas that reads and writes together need. */
    int quorum() {
        return Math.max(reads, writes);
    }

    /** The members that take part in elections. */
    List<Member> voters() {
        return needs.survivors();
    }

    /** Votes that elect a leader. */
    int votes() {
        return amongVoters(needs.election());
    }

    /** Complete replicas that prove that a candidate has every committed entry. */
    int completeVotes() {
        return amongVoters(needs.completeVotes());
    }

    int count(Predicate<Member> matches) {
        return needs.count(matches);
    }

    private int amongVoters(int needed) {
        return Math.clamp(voters().size(), 1, needed);
    }
}
