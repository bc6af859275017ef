package io.kvcluster.e2e.testbed;

/** The directions in which traffic between a node and its peers is dropped. */
public enum Partition {
    BOTH_WAYS,
    /** Messages from the node are dropped. */
    OUTGOING,
    /** Messages to the node are dropped. */
    INCOMING
}
