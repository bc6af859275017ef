package io.kvcluster.node.membership;

import io.kvcluster.ring.Ring;

/** The result of offering a ring. */
public sealed interface RingDecision {
    /** The ring is durable and is now the current ring. */
    record Adopted(Ring ring) implements RingDecision {}

    /** The ring is already the current ring. */
    record AlreadyCurrent(Ring ring) implements RingDecision {}

    record Refused(Cause cause, String reason) implements RingDecision {}

    enum Cause {
        /** The current ring is newer. */
        OLDER,
        /** The ring has the current epoch but a different hash, or does not descend from the current ring. */
        FORK,
        OTHER_CLUSTER,
        /** The ring fails validation. */
        INVALID,
        /** The ring does not list this store, and the store has never adopted a ring. */
        NOT_NAMED,
        /** The store is not open yet, or the ring could not be persisted. */
        NOT_READY
    }
}
