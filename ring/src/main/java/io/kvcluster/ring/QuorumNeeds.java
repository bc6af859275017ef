package io.kvcluster.ring;

import io.kvcluster.proto.ring.Member;
import java.util.List;
import java.util.function.Predicate;

/**
 * How many members of one replica set each kind of decision needs. The node and the operator share these rules. During a move, a decision
 * needs both {@link Ring#needs} and {@link Ring#targetNeeds}.
 *
 * <p>The rules preserve the guarantees of overlapping quorums (R + W > N): those of level quorum, where R and W are majorities, and those of
 * level eventual if its quorums overlap. Level all adds no requirement: its writes reach every replica, and its reads write back to as many
 * replicas as quorum reads do.
 *
 * @param read read quorum of level eventual, 1..N
 * @param write write quorum of level eventual, or of all levels under a single leader, 1..N
 */
public record QuorumNeeds(List<Member> members, int read, int write, boolean singleLeader) {
    public static int majority(int replicas) {
        return replicas / 2 + 1;
    }

    /** Returns the largest read or write quorum of the levels quorum and eventual. */
    public static int largest(int replicas, int read, int write) {
        return Math.max(majority(replicas), Math.max(read, write));
    }

    public int size() {
        return members.size();
    }

    public int majority() {
        return majority(size());
    }

    /** The replicas that must store a Raft entry before it is committed. */
    public int commit() {
        return singleLeader ? write : majority();
    }

    /**
     * The lowest commit quorum that intersects this set's elections while a move lowers the write quorum. The change then does not need the
     * member whose absence prompted it, and can still be cancelled.
     */
    public int commitWhileLoweringTo(QuorumNeeds target) {
        return Math.min(commit(), Math.max(target.commit(), confirmations()));
    }

    /** The votes that elect a leader. Any two election quorums intersect, and each intersects every commit quorum. */
    public int election() {
        return Math.max(majority(), completeVotes());
    }

    /** The complete replicas that intersect every commit quorum. */
    public int completeVotes() {
        return size() - commit() + 1;
    }

    /** The replicas that intersect every election, and so confirm a leader. */
    public int confirmations() {
        return size() - election() + 1;
    }

    /** Once this many replicas have adopted a ring, no read or write under an older ring can reach its quorum. */
    public int barrier() {
        return barrier(singleLeader ? election() : read);
    }

    /** Once this many replicas have fenced a key, no leaderless read or write of it can reach its quorum, and no second fence can form. */
    public int fence() {
        return Math.max(majority(), barrier(read));
    }

    private int barrier(int reads) {
        int smallest = reads + write > size() ? Math.min(majority(), Math.min(reads, write)) : majority();
        return size() - smallest + 1;
    }

    /** Any set of this many replicas includes one that holds a given acknowledged write, and one that holds a value that a given read returned. */
    public int copy() {
        int reads = singleLeader ? election() : read;
        return reads + write > size() ? Math.max(majority(), reads) : majority();
    }

    /** The members whose disks are not lost. */
    public List<Member> survivors() {
        return members.stream().filter(member -> !member.getDiskGone()).toList();
    }

    /** Whether this many members match. Lost disks lower the requirement to all survivors. */
    public boolean hasSurvivors(int needed, Predicate<Member> matches) {
        int found = count(member -> !member.getDiskGone() && matches.test(member));
        return found >= Math.min(needed, size() - count(Member::getDiskGone));
    }

    public int count(Predicate<Member> matches) {
        int count = 0;
        for (Member member : members) {
            count += matches.test(member) ? 1 : 0;
        }
        return count;
    }
}
