package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.ConsistencyLevel;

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
    /** The quorums of a level: {@link Quorum#of}, but in tests that take a rule away to see that it is needed. */
    interface Rule {
        /** @param ringReads,ringWrites the ring's quorums for this partition, those of level eventual */
        Quorum of(ConsistencyLevel level, int replicas, int ringReads, int ringWrites);

        /** The same for those that the partition moves to. */
        default Quorum target(ConsistencyLevel level, int replicas, int ringReads, int ringWrites) {
            return of(level, replicas, ringReads, ringWrites);
        }

        /**
         * How many of those that the partition moves to must hold the answer of a read.
         *
         * @param target what {@link #target} gave
         * @param asked reads ask them already
         */
        default int targetHolders(Quorum target, boolean asked) {
            return asked ? target.durableWriteBackQuorum() : target.writeBackQuorum();
        }

        /** A read that meets a fence or an owner goes to the leader, if its level promises what was acknowledged. */
        default boolean leavesToGroup(Quorum read) {
            return read.overlaps();
        }

        /** A write that fences refused may have been in time at another replica: it never ends as not applied. */
        default boolean doubtsFencedWrites() {
            return true;
        }
    }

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
        int majority = replicas / 2 + 1;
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
        return replicas / 2 + 1;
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
