package io.kvcluster.operator.nodeadmin;

/** Whether the operator can reach a node. */
public enum Liveness {
    /** The node has not been watched long enough. This state neither allows nor triggers any action. */
    UNKNOWN,
    /** Reports are arriving. */
    UP,
    /** The node refuses connections or has timed out. */
    DOWN
}
