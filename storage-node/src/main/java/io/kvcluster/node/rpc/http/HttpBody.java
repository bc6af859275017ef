package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryQueue;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import io.kvcluster.node.wire.RequestRules;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A request body, read once, with a size limit and a timeout. Confined to the request's thread. */
final class HttpBody {
    /** Initial buffer size for a body of unknown length. The buffer doubles as needed. */
    private static final int INITIAL_BUFFER_BYTES = 4 * 1024;

    /** A raw value is held as itself and in its record. */
    private static final int RAW_COPIES = 2;

    /** JSON is also held as characters and as a string while it is parsed. */
    private static final int JSON_COPIES = 5;

    private final boolean present;
    private final String path;
    private final boolean expectsContinue;
    private final OptionalLong declaredLength;
    private final Supplier<InputStream> stream;
    private final AdmissionControl admission;
    private final RpcLimits limits;
    private final MemoryLease small;
    private @Nullable MemoryLease large;
    private boolean finished;

    HttpBody(
            RequestHead request,
            Supplier<InputStream> stream,
            MemoryLease small,
            AdmissionControl admission,
            RpcLimits limits) {
        this.present = request.hasBody();
        this.path = request.path();
        this.declaredLength = request.bodyLength();
        this.expectsContinue = request.expectsContinue();
        this.stream = stream;
        this.admission = admission;
        this.limits = limits;
        this.small = small;
        this.finished = !present;
    }

    /** Releases the memory of a large body. Call when the request completes. */
    void release() {
        if (large != null) {
            large.close();
        }
    }

    /** Returns false if the client may still be sending, in which case the connection cannot be reused. */
    boolean finished() {
        return finished;
    }

    /** Rejects the request unless its body is missing or empty. */
    void requireAbsent(String method) {
        // Probes bypass authentication and admission control, so they must not wait for chunks.
        if (present && (declaredLength.isPresent() || !HttpRoutes.isMonitoringPath(path))) {
            byte[] _ = read(
                    0,
                    _ -> new InvalidRequest(
                                    Reason.INVALID_BODY,
                                    "body",
                                    "",
                                    "no body",
                                    method + " requests must not have a body")
                            .toException());
        }
    }

    /**
     * Reads the whole body.
     *
     * @param tooLarge creates the error from the length known so far
     * @throws InvalidRequestException if the body is too large (checked before reading if the length is declared), too slow or
     *     truncated, or if the node is overloaded
     */
    byte[] read(int limit, LongFunction<InvalidRequestException> tooLarge) {
        if (declaredLength.orElse(0) > limit) {
            throw tooLarge.apply(declaredLength.getAsLong());
        }
        if (!present) {
            return new byte[0];
        }
        try {
            int copies = limit > Limits.VALUE_BYTES ? JSON_COPIES : RAW_COPIES;
            byte[] body = declaredLength.isPresent()
                    ? readExactly((int) declaredLength.getAsLong(), copies)
                    : readChunks(limit, copies, tooLarge);
            finished = true;
            return body;
        } catch (SocketTimeoutException late) {
            throw incomplete("did not arrive within " + limits.bodyTimeout().toMillis() + " ms");
        } catch (IOException cutOff) {
            throw incomplete("ended before its declared length, or its chunks are malformed");
        }
    }

    private byte[] readExactly(int length, int copies) throws IOException {
        if (!tryReserve(length, copies)) {
            if (!expectsContinue) {
                // The client sends the body in any case. Skipping it saves a new connection and its TLS handshake.
                stream.get().skipNBytes(length);
                finished = true;
            }
            throw admission.outOfMemory().toException();
        }
        InputStream in = stream.get();
        byte[] body = new byte[length];
        if (in.readNBytes(body, 0, length) < length || in.read() >= 0) {
            throw new EOFException();
        }
        return body;
    }

    private byte[] readChunks(int limit, int copies, LongFunction<InvalidRequestException> tooLarge)
            throws IOException {
        InputStream in = stream.get();
        byte[] body = new byte[0];
        int length = 0;
        while (true) {
            if (length == body.length) {
                int grown = (int) Math.min((long) limit + 1, Math.max(length * 2L, INITIAL_BUFFER_BYTES));
                // Uploads that all grew in small steps would fill the memory together, and none could finish.
                int expected = grown <= RpcLimits.SMALL_REQUEST_BYTES
                        ? grown
                        : Math.max(grown, Math.min(limit + 1, 2 * Limits.VALUE_BYTES));
                if (!tryReserve(expected, copies)) {
                    throw admission.outOfMemory().toException();
                }
                body = Arrays.copyOf(body, grown);
            }
            int read = in.read(body, length, body.length - length);
            if (read < 0) {
                return length == body.length ? body : Arrays.copyOf(body, length);
            }
            length += read;
            if (length > limit) {
                InvalidRequest error = tooLarge.apply(length).error();
                throw new InvalidRequest(
                                error.reason(),
                                error.field(),
                                error.value(),
                                error.limit(),
                                error.message() + (limit == 0 ? "" : "; any further chunks were not counted"))
                        .toException();
            }
        }
    }

    static InvalidRequestException tooLarge(long length) {
        return RequestRules.limitExceeded(Reason.BODY_TOO_LARGE, "body", length, "bytes", RpcLimits.BODY_BYTES);
    }

    /** A large body waits for its memory, and stays in the socket meanwhile. */
    private boolean tryReserve(int length, int copies) {
        long bytes = (long) length * copies;

        if (length <= RpcLimits.SMALL_REQUEST_BYTES) {
            return small.tryAdd((long) length * RAW_COPIES);
        }
        if (large != null) {
            return large.tryGrowTo(bytes, Priority.HIGH);
        }
        large = limits.memory()
                .account(MemoryUse.LARGE_REQUESTS)
                .queue()
                .await(
                        bytes,
                        Priority.HIGH,
                        MemoryQueue.waitNanos(limits.bodyTimeout().toNanos()));
        return large != null;
    }

    /** Reserves memory for the operations that the body contains. */
    void reserveOperations(int count) {
        if (!small.tryAdd((long) count * RpcLimits.BATCH_OPERATION_BYTES)) {
            throw admission.outOfMemory().toException();
        }
    }

    private static InvalidRequestException incomplete(String cause) {
        return new InvalidRequest(Reason.INVALID_BODY, "body", "", "", "the body " + cause).toException();
    }
}
