package io.kvcluster.ring;

/**
 * The replica counts that a move needs to preserve the guarantees of overlapping quorums (R + W > N). These are level
 * quorum, where R and W are majorities, and level eventual if its quorums overlap. Level all adds no requirement: its
 * writes reach every replica, and its reads write back to as many replicas as quorum reads do.
 *
 * @param barrier {@code max(N-R, N-W) + 1}. Once this many replicas have adopted a ring, no read or write under an
 *     older ring can reach its quorum.
 * @param copy {@code max(R, N-W+1)}. Any set of this many replicas includes one that holds a given acknowledged write,
 *     and one that holds a value returned by a given read.
 */
public record QuorumNeeds(int barrier, int copy) {

    /**
     * Returns the requirements of a leaderless partition.
     *
     * @param read read quorum of level eventual, 1..replicas
     * @param write write quorum of level eventual, 1..replicas
     */
    public static QuorumNeeds of(int replicas, int read, int write) {
        int majority = majority(replicas);
        QuorumNeeds quorum = forQuorums(replicas, majority, majority);
        if (read + write <= replicas) {
            return quorum;
        }
        QuorumNeeds eventual = forQuorums(replicas, read, write);
        return new QuorumNeeds(Math.max(quorum.barrier, eventual.barrier), Math.max(quorum.copy, eventual.copy));
    }

    /**
     * Returns the requirements of a single-leader partition.
     *
     * @param writeQuorum the write quorum
     */
    static QuorumNeeds forSingleLeader(int replicas, int writeQuorum) {
        return of(replicas, votes(replicas, writeQuorum), writeQuorum);
    }

    /**
     * Returns the election quorum for a given write quorum. Any two election quorums intersect, and each intersects
     * every write quorum.
     */
    public static int votes(int replicas, int writeQuorum) {
        return Math.max(majority(replicas), replicas - writeQuorum + 1);
    }

    public static int majority(int replicas) {
        return replicas / 2 + 1;
    }

    /**
     * Returns the largest read or write quorum of the levels quorum and eventual.
     *
     * @param read read quorum of level eventual
     * @param write write quorum of level eventual
     */
    public static int largest(int replicas, int read, int write) {
        return Math.max(majority(replicas), Math.max(read, write));
    }

    private static QuorumNeeds forQuorums(int replicas, int read, int write) {
        return new QuorumNeeds(Math.max(replicas - read, replicas - write) + 1, Math.max(read, replicas - write + 1));
    }
}
