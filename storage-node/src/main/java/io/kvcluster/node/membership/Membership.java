package io.kvcluster.node.membership;

/** This store's membership state, according to the rings it has received. */
public sealed interface Membership {
    /** No ring yet. */
    record Waiting() implements Membership {}

    /** The current ring lists this store. */
    record Member() implements Membership {}

    /** A ring omits or excludes this store, which therefore serves no requests. The reason is human-readable. */
    record NotInRing(String reason) implements Membership {}

    /**
     * Two different rings with the same epoch have been seen. The store keeps serving with its current ring, and an
     * administrator must investigate.
     */
    record Forked(String reason) implements Membership {}
}
