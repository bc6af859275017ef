package io.kvcluster.node.access;

/** What an endpoint requires of its caller. Every HTTP route and gRPC method declares one. */
public enum Requirement {
    /** Nothing, not even TLS. */
    ANONYMOUS,
    /** An identity that has an access rule. */
    IDENTITY,
    /** As {@link #IDENTITY}. In addition, {@link KeyAccess} checks Read, Write or Undo for each key. */
    KEYS,
    REPLICATE,
    ADMIN
}
