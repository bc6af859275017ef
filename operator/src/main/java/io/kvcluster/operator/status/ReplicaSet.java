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
 * @param commitQuorum replicas that must store a Raft entry before it is committed
 * @param servesReads reads query this set, and not a single leader or the other set of a move
 */
record ReplicaSet(
        List<Member> members, int reads, int writes, int commitQuorum, boolean singleLeader, boolean servesReads) {

    /** The sets that requests need: during a move, both the current and the target replicas. */
    static List<ReplicaSet> of(Ring ring, int partition) {
        boolean readsTarget = ring.moves(partition) && ring.move(partition).getPhase() == MovePhase.READ_NEW;
        int copies = readsTarget ? lowestCopies(ring, partition) : ring.write(partition);
        ReplicaSet current = ring.hasSingleLeader(partition)
                ? singleLeader(ring.replicas(partition), copies, ring.write(partition))
                : leaderless(ring.replicas(partition), ring.read(partition), ring.write(partition), !readsTarget);
        // While new replicas copy the data, a leader commits without them.
        if (!ring.moves(partition) || (ring.isWrittenByLeader(partition) && isCopying(ring, partition))) {
            return List.of(current);
        }
        List<Member> target = ring.target(partition);
        int write = ring.targetWrite(partition);
        return List.of(
                current,
                ring.targetHasSingleLeader(partition)
                        ? singleLeader(target, write, write)
                        : leaderless(target, ring.targetRead(partition), write, readsTarget));
    }

    private static boolean isCopying(Ring ring, int partition) {
        return ring.move(partition).getPhase() == MovePhase.COPY;
    }

    /** In the last phase of a move that lowers the write quorum, the group already commits with the lower one. */
    private static int lowestCopies(Ring ring, int partition) {
        int target = ring.targetHasSingleLeader(partition)
                ? ring.targetWrite(partition)
                : QuorumNeeds.majority(ring.target(partition).size());
        return Math.min(ring.write(partition), target);
    }

    /** @param electedFor the write quorum from which the size of an election is derived */
    private static ReplicaSet singleLeader(List<Member> members, int copies, int electedFor) {
        int confirmations = members.size() - QuorumNeeds.votes(members.size(), electedFor) + 1;
        int commit = copies < electedFor ? Math.max(copies, confirmations) : copies;
        return new ReplicaSet(members, confirmations, commit, commit, true, false);
    }

    private static ReplicaSet leaderless(List<Member> members, int read, int write, boolean servesReads) {
        int majority = QuorumNeeds.majority(members.size());
        return new ReplicaSet(
                members, Math.max(majority, read), Math.max(majority, write), majority, false, servesReads);
    }

    /** The same set at level all. A single leader treats all levels alike. */
    ReplicaSet atLevelAll() {
        return singleLeader
                ? this
                : new ReplicaSet(members, members.size(), members.size(), commitQuorum, false, servesReads);
    }

    /** Replicas that reads and writes together need. */
    int quorum() {
        return Math.max(reads, writes);
    }

    /** The members that take part in elections. */
    List<Member> voters() {
        return members.stream().filter(member -> !member.getDiskGone()).toList();
    }

    /** Votes that elect a leader. */
    int votes() {
        return amongVoters(QuorumNeeds.votes(members.size(), commitQuorum));
    }

    /** Complete replicas that prove that a candidate has every committed entry. */
    int completeVotes() {
        return amongVoters(members.size() - commitQuorum + 1);
    }

    int count(Predicate<Member> matches) {
        return (int) members.stream().filter(matches).count();
    }

    private int amongVoters(int needed) {
        return Math.clamp(voters().size(), 1, needed);
    }
}
