package io.kvcluster.node.rpc.http;

import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.memory.MemoryQueue;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** A request body that is still arriving. Reads block the request's thread, for at most the body timeout in total. */
final class BodyStream extends InputStream {
    private static final byte[] CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final HttpChannel channel;
    private final Clock clock;
    private final long deadlineNanos;
    private final MemoryQueue uploads;
    private ByteBuffer part = ByteBuffer.allocate(0);

    /** Asks the client for the body if it is waiting for that. */
    BodyStream(HttpChannel channel, RequestHead request, Clock clock, RpcLimits limits) {
        this.channel = channel;
        this.clock = clock;
        this.deadlineNanos = clock.nanos() + limits.bodyTimeout().toNanos();
        this.uploads = limits.memory().account(MemoryUse.LARGE_REQUESTS).queue();
        if (request.expectsContinue()) {
            var _ = channel.write(CONTINUE, new byte[0]);
        }
    }

    @Override
    public int read() throws IOException {
        return fill() ? part.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (!fill()) {
            return -1;
        }
        int bytes = Math.min(length, part.remaining());
        part.get(into, offset, bytes);
        return bytes;
    }

    /** Returns false at the end of the body. */
    private boolean fill() throws IOException {
        try {
            while (!part.hasRemaining()) {
                Optional<byte[]> next = await(channel.readBody());
                if (next.isEmpty()) {
                    return false;
                }
                part = ByteBuffer.wrap(next.get());
            }
            return true;
        } catch (TimeoutException late) {
            throw new SocketTimeoutException();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof InvalidRequestException invalid) {
                throw invalid;
            }
            throw new IOException(failed);
        }
    }

    private <T> T await(CompletableFuture<T> next) throws InterruptedException, ExecutionException, TimeoutException {
        long stallNanos = RpcLimits.UPLOAD_STALL.toNanos();
        while (deadlineNanos - clock.nanos() > stallNanos) {
            BooleanSupplier needed = uploads.watchDemand();
            try {
                return next.get(stallNanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException stalled) {
                if (needed.getAsBoolean()) {
                    throw new InvalidRequest(
                                    Reason.OVERLOADED,
                                    "",
                                    "",
                                    "",
                                    "the body has stalled, and other requests need its memory; try again later")
                            .toException();
                }
            }
        }
        return next.get(deadlineNanos - clock.nanos(), TimeUnit.NANOSECONDS);
    }
}
