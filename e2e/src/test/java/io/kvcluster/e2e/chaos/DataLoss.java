package io.kvcluster.e2e.chaos;

/** How many replicas of an acknowledged Raft write a fault destroyed, according to the suite's own record of that fault. */
enum DataLoss {
    /** Fewer than a write quorum. The cluster must recover without help. */
    NONE,
    /** A write quorum, but not all. The nodes may be unable to prove that nothing is missing, and then ask for a forced recovery. */
    WRITE_QUORUM,
    /** All of them. The status must ask for a forced recovery. */
    ALL_REPLICAS;

    static DataLoss of(int damaged, int replicas, int writeQuorum) {
        if (damaged == replicas) {
            return ALL_REPLICAS;
        }
        return damaged >= writeQuorum ? WRITE_QUORUM : NONE;
    }
}
