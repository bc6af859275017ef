package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Limits;
import java.time.Duration;

/**
 * Transport limits for requests and responses. {@link Limits} has the limits for keys, values and batches.
 *
 * @param requests maximum in-flight requests, separately for gRPC and HTTP
 * @param requestBytes maximum total size of in-flight requests, separately for gRPC and HTTP
 * @param grpcResponseBytes direct memory for undelivered gRPC responses
 * @param httpResponseBytes heap for undelivered HTTP responses
 * @param bodyTimeout maximum time to receive an HTTP body
 */
public record RpcLimits(
        int requests, long requestBytes, long grpcResponseBytes, long httpResponseBytes, Duration bodyTimeout) {
    /** Maximum JSON body. A value of {@link Limits#VALUE_BYTES} fits even if every byte is a six-character escape. */
    public static final int BODY_BYTES = 8 * 1024 * 1024;

    /** Maximum gRPC request: a full batch with its contexts and framing. */
    public static final int MESSAGE_BYTES = 8 * 1024 * 1024;

    /**
     * Above this size, gRPC rejects a message with a generic error. A client's message between the two limits is read and
     * rejected with a reason code and the limit. The largest record of a linked cluster must fit, and gRPC has no limit per method.
     */
    public static final int TRANSPORT_MESSAGE_BYTES = Limits.PEER_MESSAGE_BYTES + 64 * 1024;

    /** Maximum size of gRPC metadata (the HTTP/2 header list). */
    public static final int METADATA_BYTES = 16 * 1024;

    /** Maximum HTTP request line. It fits the longest key, fully percent-encoded, plus parameters. */
    public static final int REQUEST_LINE_BYTES = 16 * 1024;

    /** Maximum size of HTTP/1.1 headers. It fits the longest context token in base64 plus the usual headers. */
    public static final int HEADER_BYTES = 32 * 1024;

    public static final int HTTP_CONNECTIONS = 4_096;
    public static final int GRPC_CALLS_PER_CONNECTION = 1_024;
    /** Maximum in-flight operations per batch. */
    public static final int BATCH_WINDOW = 64;

    public RpcLimits {
        if (requests < 1 || requestBytes < BODY_BYTES || bodyTimeout.isNegative() || bodyTimeout.isZero()) {
            throw new IllegalArgumentException(
                    "requests must be at least 1, requestBytes at least " + BODY_BYTES + ", and bodyTimeout positive");
        }
    }

    /** Derives limits from the heap size, assuming the JVM default of an equal amount of direct memory. */
    public static RpcLimits forHeap(long heapBytes) {
        return of(heapBytes, heapBytes);
    }

    /** Derives limits from the sizes of heap and direct memory, leaving a share for peer traffic. */
    public static RpcLimits of(long heapBytes, long directBytes) {
        return new RpcLimits(
                4_096,
                Math.max(2L * BODY_BYTES, heapBytes / 8),
                directBytes / 3,
                heapBytes / 6,
                Duration.ofSeconds(30));
    }
}
