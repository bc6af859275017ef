package io.kvcluster.node.membership;

/** Whether the rings that this store has heard of make it a member. */
public sealed interface Membership {
    /** No ring yet. */
    record Waiting() implements Membership {}

    /** The ring in use names this store. */
    record Member() implements Membership {}

    /** A ring exists that does not name this store, or excludes it: it serves nothing. {@code why} is a sentence for people. */
    record NotNamed(String why) implements Membership {}

    /** Two rings of one epoch have been seen: it serves by the one in use, and people must find out why. */
    record Forked(String why) implements Membership {}
}
