package io.kvcluster.node.command;

/** Why a store or a replica did not do what it was asked. None of them counts towards any quorum. */
public enum Refusal {
    /** The replica does not know what it holds for the key: the record is damaged, or the copy may lack some. */
    CANNOT_SAY("cannot say what it holds of the key"),
    /** The index of the partition is being rebuilt, so that nobody knows what to merge with. */
    RECOVERING("is still rebuilding its index"),
    /** The message was sent under a ring older than the partition's last change, or became so before it was durable. */
    WRONG_EPOCH("knows a newer ring"),
    /** The ring does not name this store for the partition. */
    NOT_A_REPLICA("has no copy of the partition"),
    /** A client's write at or below an HLC up to which this replica has promised to hold everything. Its coordinator's clock moves past it with this answer. */
    BELOW_WATERMARK("has promised to take nothing that old"),
    /** The partition's group decides on the key, or is taking it over: no quorum does any more. */
    OWNED("leaves the key to the leader of its partition"),
    /** A queue is full. */
    OVERLOADED("has too much to write"),
    /** Less space than the reserve; ends by itself when space returns. */
    DISK_FULL("has a full disk and accepts only deletes"),
    /** Larger than a segment of the log holds. */
    TOO_LARGE("cannot keep a record of that size"),
    /** The client's write would leave more siblings than allowed. Only for stamps. */
    TOO_MANY_SIBLINGS("holds as many siblings of the key as allowed"),
    /** The client's context names what this coordinator cannot vouch for. Only for stamps. */
    BAD_CONTEXT("does not know the versions that the context names"),
    /** The store failed for good, or is closing. */
    FAILED("has a store that failed or is closing");

    private final String reason;

    Refusal(String reason) {
        this.reason = reason;
    }

    /** What a sentence says of the node that refused, after its name. */
    public String reason() {
        return reason;
    }
}
