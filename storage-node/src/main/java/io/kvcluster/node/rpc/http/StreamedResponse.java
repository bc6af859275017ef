package io.kvcluster.node.rpc.http;

import com.google.common.primitives.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A 200 response of unknown length, after which the connection closes. It is chunked, except for an HTTP/1.0 proxy. Writes
 * block, and throw {@link CompletionException} if the connection fails.
 */
final class StreamedResponse {
    private static final byte[] NO_BYTES = {};

    private final HttpChannel channel;
    private final boolean chunked;

    private StreamedResponse(HttpChannel channel, boolean chunked) {
        this.channel = channel;
        this.chunked = chunked;
    }

    /** Sends the status line and the headers of the reply. */
    static StreamedResponse begin(HttpChannel channel, RequestHead request, HttpReply reply, long wallMillis) {
        ResponseHead head = new ResponseHead(reply.withConnectionClose(), wallMillis);
        channel.write((request.http10() ? head : head.add("Transfer-Encoding", "chunked")).encode(), NO_BYTES)
                .join();
        // Only a read detects a closed connection promptly, because an idle stream writes rarely.
        channel.discardInput();
        return new StreamedResponse(channel, !request.http10());
    }

    void write(byte[] bytes) {
        write(bytes, () -> {});
    }

    /** @param onProgress runs after each slice */
    void write(byte[] bytes, Runnable onProgress) {
        for (int offset = 0; offset < bytes.length; offset += HttpChannel.SLICE_BYTES) {
            byte[] slice = Arrays.copyOfRange(bytes, offset, Math.min(offset + HttpChannel.SLICE_BYTES, bytes.length));
            if (chunked) {
                writeChunk(slice);
            } else {
                channel.write(NO_BYTES, slice).join();
            }
            onProgress.run();
        }
    }

    /** Marks the end of the body. */
    void finish() {
        if (chunked) {
            writeChunk(NO_BYTES);
        }
    }

    private void writeChunk(byte[] bytes) {
        byte[] size = (Integer.toHexString(bytes.length) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        channel.write(size, Bytes.concat(bytes, new byte[] {'\r', '\n'})).join();
    }

    /** Calls the listener once the connection is closed. */
    void onDisconnect(Runnable listener) {
        channel.onClose(listener);
    }
}
