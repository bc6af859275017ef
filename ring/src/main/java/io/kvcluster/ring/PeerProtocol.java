package io.kvcluster.ring;

/**
 * The first peer protocol version of each capability, for the node and the operator. docs/development/formats.md
 * describes every version.
 */
public final class PeerProtocol {
    public static final int OLDEST = 1;
    public static final int REPAIR = 2;

    /** Messages of more than one frame. Older releases close the link when they receive one. */
    public static final int LARGE_MESSAGES = 3;

    /** Partition and deadline in the header. Requests to older peers repeat both in the body. */
    public static final int HEADER_FIELDS = 4;

    public static final int RAFT = 5;
    public static final int KEY_RELEASE = 6;

    /** One leadership check for many Raft groups. Older peers are queried by each group separately. */
    public static final int BATCHED_READ_INDEX = 7;

    public static final int FEED = 9;

    /** Rings that have a link or are read-only. */
    public static final int LINKS = 10;

    /** Heartbeats that echo each other's send times. */
    public static final int HEARTBEAT_ECHO = 10;

    /** Links that record a loss of data. */
    public static final int LINK_LOSSES = 11;

    /** Older releases read an emptied value correctly, but report its merge with the full value as dot reuse. */
    public static final int EMPTIED_VALUES = 11;

    /** Forwarded transactions. Older releases reject them as invalid. */
    public static final int TRANSACTIONS = 12;

    /** Raft entries with several records, receipts, locks and markers. Older releases would skip their new fields. */
    public static final int INTERNAL_RECORDS = 13;

    /** Forwarded Redis commands, and records that hold a hash or a set. */
    public static final int REDIS = 14;

    /** One message for the heartbeats of many Raft groups. Older peers get a message from each group. */
    public static final int BATCHED_HEARTBEATS = 15;

    /** Claims, requests that only replay a receipt, and the import of receipts. */
    public static final int CLAIMS = 16;

    /** Receipts of forwarded puts and deletes, conditions on tombstones, and expiry times in listings. */
    public static final int REPEATED_PUTS = 17;

    /** Requests that pass through a third store. Older releases would serve such a request themselves. */
    private static final int RELAYS = 18;

    public static final int NEWEST = 18;

    private PeerProtocol() {}

    /** Whether a store can be the sender, the relay or the destination of a relayed request. */
    public static boolean supportsRelays(int protocol) {
        return protocol >= RELAYS;
    }
}
