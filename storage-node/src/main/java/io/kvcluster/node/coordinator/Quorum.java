package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.ring.QuorumNeeds;

/**
 * The numbers of replicas that an operation needs.
 *
 * @param replicas N, the replication factor
 * @param reads R, the responses that a read needs
 * @param writes W, the durable acknowledgements that a write needs
 * @param versionQuery whether a write first queries a majority for the highest version
 * @param writeBack whether a read first makes its result durable on {@link #durableWriteBackQuorum} replicas
 */
record Quorum(int replicas, int reads, int writes, boolean versionQuery, boolean writeBack) {

    Quorum {
        if (reads < 1 || writes < 1 || reads > replicas || writes > replicas) {
            throw new IllegalArgumentException("quorums " + reads + "/" + writes + " of " + replicas + " replicas");
        }
    }

    /**
     * @param ringReads the partition's read quorum for level eventual
     * @param ringWrites the partition's write quorum for level eventual
     */
    static Quorum of(ConsistencyLevel level, int replicas, int ringReads, int ringWrites) {
        int majority = QuorumNeeds.majority(replicas);
        return switch (level) {
            case LOCAL, ONE -> new Quorum(replicas, 1, 1, false, false);
            case EVENTUAL -> new Quorum(replicas, ringReads, ringWrites, false, false);
            case QUORUM, STRONG -> new Quorum(replicas, majority, majority, true, true);
            case ALL -> new Quorum(replicas, replicas, replicas, true, true);
        };
    }

    /** Whether every read quorum intersects every write quorum. */
    boolean overlaps() {
        return reads + writes > replicas;
    }

    /** The responses that a version query needs: a majority, which intersects every write at quorum or all. */
    int versionQueryQuorum() {
        return QuorumNeeds.majority(replicas);
    }

    /**
     * The replicas that must durably hold a read's result so that every later majority sees it: N − M + 1, where M is a
     * majority. This also applies at level all, because the next read may be at quorum.
     */
    int writeBackQuorum() {
        return replicas - versionQueryQuorum() + 1;
    }

    /**
     * Like {@link #writeBackQuorum}, but at least two if there are two replicas, so that a returned value survives the loss of
     * one disk even if its write was never acknowledged.
     */
    int durableWriteBackQuorum() {
        return Math.max(writeBackQuorum(), Math.min(replicas, 2));
    }
}
