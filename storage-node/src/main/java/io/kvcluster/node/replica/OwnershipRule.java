package io.kvcluster.node.replica;

/** What a replica owes to a key that is fenced, or that its group owns. Production keeps all; tests take one away and must notice. */
public enum OwnershipRule {
    /** It takes no write of a quorum. */
    REFUSE_WRITES,
    /** It does not count among those who hold the answer of a quorum's read. */
    REFUSE_WRITE_BACKS,
    /** Records of other replicas are merged whichever side is fenced: an exchange that counts has carried them. */
    MERGE_BEHIND_FENCES,
    /** Its record is not collected, although it has no value: a quorum would take the key back. */
    NEVER_COLLECT
}
