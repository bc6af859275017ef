package io.kvcluster.node.rpc.http;

import io.helidon.http.RequestException;
import io.helidon.http.Status;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.Admission;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.RefusedException;
import io.kvcluster.node.wire.RequestRules;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** A request body, read once, with a size limit and a timeout. Confined to the request's thread. */
final class HttpBody {
    private static final int SLICE = 64 * 1024;
    /** Initial buffer size for a body of unknown length. The buffer doubles as needed. */
    private static final int FIRST = 4 * 1024;

    private static final int DISCARD = 2 * RpcLimits.BODY_BYTES;

    private final boolean present;
    private final OptionalLong declaredLength;
    private final Supplier<InputStream> stream;
    private final Admission admission;
    private final Clock clock;
    private final Duration timeout;
    private long taken;
    private boolean finished;

    HttpBody(
            boolean present,
            OptionalLong declaredLength,
            Supplier<InputStream> stream,
            Admission admission,
            Clock clock,
            Duration timeout) {
        this.present = present;
        this.declaredLength = declaredLength;
        this.stream = stream;
        this.admission = admission;
        this.clock = clock;
        this.timeout = timeout;
        this.finished = !present;
    }

    /** Returns the bytes reserved from {@link Admission}, which must be released when the request completes. */
    long taken() {
        return taken;
    }

    /** Returns false if the client may still be sending, in which case the connection cannot be reused. */
    boolean finished() {
        return finished;
    }

    /** Rejects the request if it has a body. */
    void refuseAny(String method) {
        if (present) {
            throw new InvalidRequest(
                            Reason.INVALID_BODY, "body", "", "no body", method + " requests must not have a body")
                    .refused();
        }
    }

    /**
     * Reads the whole body.
     *
     * @param tooLarge creates the error from the length known so far
     * @throws RefusedException if the body is too large (checked before reading if the length is declared), too slow or
     *     truncated, or if the node is overloaded
     */
    byte[] read(int limit, LongFunction<RefusedException> tooLarge) {
        if (declaredLength.orElse(0) > limit) {
            throw tooLarge.apply(declaredLength.getAsLong());
        }
        if (!present) {
            return new byte[0];
        }
        try {
            byte[] body = slices(stream.get(), limit, tooLarge);
            finished = true;
            return body;
        } catch (IOException cutOff) {
            throw incomplete("ended before its declared length, or its chunks are malformed");
        }
    }

    private byte[] slices(InputStream in, int limit, LongFunction<RefusedException> tooLarge) throws IOException {
        long deadline = clock.nanos() + timeout.toNanos();
        byte[] body = new byte[0];
        int length = 0;
        while (true) {
            if (length == body.length) {
                int grown = (int) Math.min((long) limit + 1, Math.max(length * 2L, declaredLength.orElse(FIRST) + 1));
                take(grown - length);
                body = Arrays.copyOf(body, grown);
            }
            int read = slice(in, body, length, tooLarge);
            if (read < 0) {
                return length == body.length ? body : Arrays.copyOf(body, length);
            }
            length += read;
            if (length > limit) {
                throw tooLarge.apply(length);
            }
            if (clock.nanos() - deadline > 0) {
                throw incomplete("did not arrive within " + timeout.toMillis() + " ms");
            }
        }
    }

    /** Reads and discards a limited amount of a rejected body. */
    void discard() {
        long deadline = clock.nanos() + timeout.toNanos();
        byte[] slice = new byte[SLICE];
        try {
            InputStream in = stream.get();
            for (long left = DISCARD; left > 0 && clock.nanos() - deadline < 0; left -= SLICE) {
                if (in.readNBytes(slice, 0, SLICE) < SLICE) {
                    finished = true;
                    return;
                }
            }
        } catch (IOException | RuntimeException broken) {
            // The response is already decided and the connection will be closed, so the error does not matter.
            finished = false;
        }
    }

    static RefusedException tooLarge(long length) {
        return RequestRules.tooMany(Reason.BODY_TOO_LARGE, "body", length, "bytes", RpcLimits.BODY_BYTES);
    }

    /** Reads one slice. Helidon reports closed connections and malformed chunks with various unchecked exceptions. */
    private static int slice(InputStream in, byte[] body, int length, LongFunction<RefusedException> tooLarge)
            throws IOException {
        try {
            return in.read(body, length, Math.min(SLICE, body.length - length));
        } catch (RequestException refused) {
            if (refused.status().code() == Status.REQUEST_ENTITY_TOO_LARGE_413.code()) {
                throw tooLarge.apply(RpcLimits.BODY_BYTES + 1L);
            }
            throw new IOException(refused);
        } catch (RuntimeException malformed) {
            throw new IOException(malformed);
        }
    }

    private void take(int bytes) {
        if (!admission.take(bytes)) {
            throw new InvalidRequest(
                            Reason.OVERLOADED,
                            "",
                            "",
                            "",
                            "this node has too many request bytes in flight; nothing was applied, try again later")
                    .refused();
        }
        taken += bytes;
    }

    private static RefusedException incomplete(String what) {
        return new InvalidRequest(Reason.INVALID_BODY, "body", "", "", "the body " + what + "; nothing was applied")
                .refused();
    }
}
