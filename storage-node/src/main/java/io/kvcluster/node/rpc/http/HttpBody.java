package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.AdmissionControl;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import io.kvcluster.node.wire.RequestRules;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** A request body, read once, with a size limit and a timeout. Confined to the request's thread. */
final class HttpBody {
    /** Initial buffer size for a body of unknown length. The buffer doubles as needed. */
    private static final int INITIAL_BUFFER_BYTES = 4 * 1024;

    private final boolean present;
    private final OptionalLong declaredLength;
    private final Supplier<InputStream> stream;
    private final AdmissionControl admission;
    private final Duration timeout;
    private long reservedBytes;
    private boolean finished;

    HttpBody(
            boolean present,
            OptionalLong declaredLength,
            Supplier<InputStream> stream,
            AdmissionControl admission,
            Duration timeout) {
        this.present = present;
        this.declaredLength = declaredLength;
        this.stream = stream;
        this.admission = admission;
        this.timeout = timeout;
        this.finished = !present;
    }

    /** Returns the bytes reserved from {@link AdmissionControl}, which must be released when the request completes. */
    long reservedBytes() {
        return reservedBytes;
    }

    /** Returns false if the client may still be sending, in which case the connection cannot be reused. */
    boolean finished() {
        return finished;
    }

    /** Rejects the request if it has a body. */
    void requireAbsent(String method) {
        if (present) {
            throw new InvalidRequest(
                            Reason.INVALID_BODY, "body", "", "no body", method + " requests must not have a body")
                    .toException();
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
            byte[] body = readAll(stream.get(), limit, tooLarge);
            finished = true;
            return body;
        } catch (SocketTimeoutException late) {
            throw incomplete("did not arrive within " + timeout.toMillis() + " ms");
        } catch (IOException cutOff) {
            throw incomplete("ended before its declared length, or its chunks are malformed");
        }
    }

    private byte[] readAll(InputStream in, int limit, LongFunction<InvalidRequestException> tooLarge)
            throws IOException {
        byte[] body = new byte[0];
        int length = 0;
        while (true) {
            if (length == body.length) {
                int grown = (int) Math.min(
                        (long) limit + 1, Math.max(length * 2L, declaredLength.orElse(INITIAL_BUFFER_BYTES) + 1));
                reserve(grown - length);
                body = Arrays.copyOf(body, grown);
            }
            int read = in.read(body, length, body.length - length);
            if (read < 0) {
                return length == body.length ? body : Arrays.copyOf(body, length);
            }
            length += read;
            if (length > limit) {
                throw tooLarge.apply(length);
            }
        }
    }

    static InvalidRequestException tooLarge(long length) {
        return RequestRules.limitExceeded(Reason.BODY_TOO_LARGE, "body", length, "bytes", RpcLimits.BODY_BYTES);
    }

    private void reserve(int bytes) {
        if (!admission.tryReserveBytes(bytes)) {
            throw new InvalidRequest(
                            Reason.OVERLOADED,
                            "",
                            "",
                            "",
                            "this node has too many request bytes in flight; nothing was applied, try again later")
                    .toException();
        }
        reservedBytes += bytes;
    }

    private static InvalidRequestException incomplete(String cause) {
        return new InvalidRequest(Reason.INVALID_BODY, "body", "", "", "the body " + cause + "; nothing was applied")
                .toException();
    }
}
