package io.kvcluster.node.command;

/** The reason why a store or replica rejected a request. A rejection never counts towards a quorum. */
public enum Refusal {
    /** The replica's state of the key is unreliable: the record is corrupt, or the replica may have lost records. */
    CANNOT_SAY("may have missing or corrupt data for the key"),
    /** The partition's index is being rebuilt, so the existing record cannot be looked up for a merge. */
    RECOVERING("is still rebuilding its index"),
    /**
     * The request's ring epoch predates the partition's last change, either on arrival or before the write became
     * durable.
     */
    WRONG_EPOCH("has a newer ring"),
    /** The ring does not assign the partition to this store. */
    NOT_A_REPLICA("is not a replica of the partition"),
    /**
     * The client write's HLC timestamp is at or below the replica's promise (ADR 17). The response advances the
     * coordinator's clock past the promise.
     */
    BELOW_WATERMARK("no longer accepts writes with such an old timestamp"),
    /** The key is Raft-owned or is being promoted, so leaderless quorums can no longer serve it. */
    OWNED("serves the key only through the partition's Raft leader"),
    /** A queue is full. */
    OVERLOADED("is overloaded"),
    /** Free disk space is below the reserve. Clears automatically when space is freed. */
    DISK_FULL("has a full disk and accepts only deletes"),
    /** The record does not fit in a log segment. */
    TOO_LARGE("cannot store a record of that size"),
    /** The client write would exceed the sibling limit. Only returned when a new version is created. */
    TOO_MANY_SIBLINGS("has reached the sibling limit for the key"),
    /**
     * The client's context refers to versions that this coordinator cannot verify. Only returned when a new version is
     * created.
     */
    BAD_CONTEXT("does not recognize the versions in the context"),
    /** The store has failed permanently or is closing. */
    FAILED("has a store that failed or is closing");

    private final String reason;

    Refusal(String reason) {
        this.reason = reason;
    }

    /** Returns a phrase that follows the rejecting node's name in an error message. */
    public String reason() {
        return reason;
    }
}
