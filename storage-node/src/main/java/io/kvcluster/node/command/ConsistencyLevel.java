package io.kvcluster.node.command;

/** Determines which replicas an operation contacts and waits for. See docs/concepts/consistency.md. */
public enum ConsistencyLevel {
    /** Only the coordinator, which must be a replica. */
    LOCAL,
    /** Any one replica. */
    ONE,
    /** The ring's read and write quorums, in one round trip. Eventually consistent. */
    EVENTUAL,
    /** A majority, with a version query before writes and a write-back after reads. Linearizable. */
    QUORUM,
    /** Like QUORUM, but with every replica. */
    ALL,
    /** Ordered by the Raft group of the key's partition. Linearizable. */
    STRONG;

    /** Returns true for the levels that implement a linearizable register with leaderless quorums. */
    public boolean isRegister() {
        return this == QUORUM || this == ALL;
    }
}
