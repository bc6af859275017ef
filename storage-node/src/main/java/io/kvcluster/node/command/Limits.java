package io.kvcluster.node.command;

/** Limits on client requests and internal queues. Values are counts unless the name has a unit. */
public final class Limits {
    public static final int KEY_BYTES = 4 * 1024;
    public static final int VALUE_BYTES = 1024 * 1024;

    /** Ten years. An exact expiry time can be later. */
    public static final long TTL_MILLIS = 315_360_000_000L;

    public static final int BATCH_OPERATIONS = 1_000;
    public static final int BATCH_BYTES = 4 * 1024 * 1024;

    /** The conditions and operations of a transaction. */
    public static final int TXN_ITEMS = 256;

    public static final int TXN_KEYS = 128;

    /** The keys, and separately the commands, of a Redis transaction without scripts. */
    public static final int REDIS_TXN_KEYS = 4096;

    /** The total length of those keys. */
    public static final int REDIS_TXN_KEY_BYTES = TXN_KEYS * KEY_BYTES;

    /** The default and the least time for which a receipt is kept. Client libraries resend a request for half of it. */
    public static final long RECEIPT_MILLIS = 600_000;

    public static final int IDEMPOTENCY_KEY_CHARACTERS = 255;

    /** The values that a transaction sends, and separately those that it reads and those that it writes. */
    public static final int TXN_BYTES = 2 * 1024 * 1024;

    /** The records that a transaction writes, with their causal contexts, and its results. Its Raft entry must fit the smallest segment. */
    public static final int TXN_ENTRY_BYTES = 7 * 1024 * 1024;

    /** The heap that one condition, operation or result takes besides its key and value. */
    public static final long TXN_ITEM_BYTES = 128;

    /** The response of a transaction is never refused for lack of memory up to this size, like that of a put. */
    public static final int TXN_SMALL_RESPONSE_BYTES = 1024;
    /** A client write that would leave more siblings is rejected. Merges between replicas are never rejected. */
    public static final int SIBLINGS = 32;

    public static final int SIBLINGS_WARN = 8;
    public static final int SIBLINGS_BYTES = 4 * 1024 * 1024;
    /** A page of keys ends at this count or at the byte limit below, whichever comes first. */
    public static final int KEYS_PER_PAGE = 1_000;

    public static final int KEYS_PER_PAGE_BYTES = 1024 * 1024;
    /** Time limit for a custom conflict resolver per key. On timeout, the values are returned as siblings. */
    public static final long RESOLVER_MILLIS = 50;

    public static final int REQUEST_ID_CHARACTERS = 64;
    public static final int CONTEXT_TOKEN_BYTES = 16 * 1024;
    /** Maximum size of a peer frame that batches several messages. */
    public static final int PEER_FRAME_BYTES = 8 * 1024 * 1024;

    /**
     * Maximum size of a peer message sent in its own frame. Each of up to seven replicas can independently accept
     * {@link #SIBLINGS_BYTES} of values. The merged record must fit in one message and in the log.
     */
    public static final int PEER_MESSAGE_BYTES = 32 * 1024 * 1024;

    /**
     * Replicas return the full record up to this size. For larger records, one replica sends the record and the others
     * send digests.
     */
    public static final int FULL_READ_BYTES = 4 * 1024;

    public static final long DEFAULT_DEADLINE_MILLIS = 5_000;
    public static final long MAX_DEADLINE_MILLIS = 60_000;
    /** A message is rejected if its timestamp is further than this ahead of both the wall clock and the HLC. */
    public static final long MAX_CLOCK_OFFSET_MILLIS = 2_000;

    /** Maximum in-flight client operations per event loop. */
    public static final int OPERATIONS_IN_FLIGHT_PER_LOOP = 4_096;

    /** Maximum queued tasks per event loop. Further tasks are rejected with OVERLOADED. */
    public static final int LOOP_MAILBOX = 16_384;

    /** Maximum queued messages and bytes per peer. Further messages are rejected with OVERLOADED. */
    public static final int PEER_QUEUE_MESSAGES = 16_384;

    public static final int PEER_QUEUE_BYTES = 32 * 1024 * 1024;

    private Limits() {}
}
