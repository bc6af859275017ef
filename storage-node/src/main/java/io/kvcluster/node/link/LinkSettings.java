package io.kvcluster.node.link;

import io.kvcluster.proto.link.ImportedRecord;
import java.time.Duration;

/**
 * The intervals and limits of a link on one node.
 *
 * @param roundInterval between the rounds of the change feed, and so the usual lag
 * @param checkpointInterval between the messages that pass on checkpoints
 * @param handshakeInterval from the end of one handshake to the next
 * @param requestTimeout of a handshake, and of a request to another member
 * @param importTimeout of a batch of records
 * @param memoryBytes for each of: unacknowledged records, waiting synchronous writes, and running imports. Work that
 *     is already admitted may exceed it, such as the feed's reads in flight (1 MiB).
 */
public record LinkSettings(
        Duration roundInterval,
        Duration checkpointInterval,
        Duration handshakeInterval,
        Duration requestTimeout,
        Duration importTimeout,
        long memoryBytes) {
    public static final LinkSettings DEFAULT = forHeap(256L << 20);

    public static LinkSettings forHeap(long heapBytes) {
        return new LinkSettings(
                Duration.ofMillis(200),
                Duration.ofMillis(500),
                Duration.ofSeconds(1),
                Duration.ofSeconds(3),
                Duration.ofSeconds(30),
                Math.min(8L << 20, heapBytes / 32));
    }

    /** The memory that a record takes while it is in transit, including its requests and their state. */
    static long bytesOf(ImportedRecord record) {
        return 2_048L + record.getSerializedSize();
    }
}
