package io.kvcluster.operator.nodeadmin;

/** The result of pushing a ring to a node. */
public sealed interface PushOutcome {
    /** The node stored the ring durably. */
    record Acknowledged(long epoch) implements PushOutcome {}

    /** The node rejected the ring. Retrying will not help. */
    record Refused(String verdict, String why) implements PushOutcome {}

    /** The node was unreachable or not ready. Retry later. */
    record Failed(String why) implements PushOutcome {}
}
