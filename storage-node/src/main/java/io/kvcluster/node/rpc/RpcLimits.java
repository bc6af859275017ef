package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.memory.MemoryBudget;
import java.time.Duration;

/**
 * Transport limits for requests and responses. {@link Limits} has the limits for keys, values and batches.
 *
 * @param requests maximum in-flight requests, separately for gRPC and HTTP
 * @param connections shared by gRPC and HTTP
 * @param bodyTimeout maximum time to receive an HTTP body or a gRPC message
 */
public record RpcLimits(int requests, MemoryBudget memory, ClientConnections connections, Duration bodyTimeout) {
    /** Maximum JSON body. A value of {@link Limits#VALUE_BYTES} fits even if every byte is a six-character escape. */
    public static final int BODY_BYTES = 8 * 1024 * 1024;

    /** Maximum gRPC request: a full batch with its contexts and framing. */
    public static final int MESSAGE_BYTES = 8 * 1024 * 1024;

    /**
     * Above this size, a message gets the generic error of gRPC. A client's message between the two limits is rejected with a
     * reason code and the limit. The largest record of a linked cluster must fit.
     */
    public static final int TRANSPORT_MESSAGE_BYTES = Limits.PEER_MESSAGE_BYTES + 64 * 1024;

    /** Maximum size of gRPC metadata (the HTTP/2 header list). */
    public static final int METADATA_BYTES = 16 * 1024;

    /** Maximum HTTP request line. It fits the longest key, fully percent-encoded, plus parameters. */
    public static final int REQUEST_LINE_BYTES = 16 * 1024;

    /** Maximum size of HTTP/1.1 headers. It fits the longest context token in base64 plus the usual headers. */
    public static final int HEADER_BYTES = 32 * 1024;

    /** A larger request waits for memory before it is received. */
    public static final int SMALL_REQUEST_BYTES = 16 * 1024;

    /** An upload that makes no progress for this long loses its memory, if other requests need it. */
    public static final Duration UPLOAD_STALL = Duration.ofSeconds(5);

    /** The heap that one operation of a batch takes besides its key and value. */
    public static final int BATCH_OPERATION_BYTES = 512;

    public static final int GRPC_CALLS_PER_CONNECTION = 1_024;
    /** Maximum in-flight operations per batch. */
    public static final int BATCH_WINDOW = 64;

    public RpcLimits {
        if (requests < 1 || bodyTimeout.isNegative() || bodyTimeout.isZero()) {
            throw new IllegalArgumentException("requests must be at least 1, and bodyTimeout positive");
        }
    }

    /** Returns the production limits. */
    public static RpcLimits of(MemoryBudget memory, Clock clock) {
        return new RpcLimits(4_096, memory, new ClientConnections(memory, clock), Duration.ofSeconds(30));
    }

    /** Returns the heap for a request of this size: the state of its operation, its value, and the record that contains it. */
    public static long requestMemory(long bytes) {
        return 1_536 + 2 * bytes;
    }
}
