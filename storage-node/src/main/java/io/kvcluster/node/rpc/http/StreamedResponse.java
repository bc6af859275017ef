package io.kvcluster.node.rpc.http;

import io.helidon.common.buffers.BufferData;
import io.helidon.webserver.ConnectionContext;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;

/**
 * A 200 response of unknown length, after which the connection closes. It bypasses Helidon's response stream, which always
 * uses chunks and so cannot serve an HTTP/1.0 proxy. Writes block, and throw unchecked exceptions if the connection fails.
 */
final class StreamedResponse {
    /** Limits the size of the copies made for one write. */
    private static final int CHUNK_BYTES = 64 * 1024;

    private final ConnectionContext connection;
    private final boolean chunked;

    private StreamedResponse(ConnectionContext connection) {
        this.connection = connection;
        this.chunked = !(connection.dataReader() instanceof HttpReader reader && reader.isHttp10());
    }

    /** Sends the status line and the headers of the reply. */
    static StreamedResponse begin(ConnectionContext connection, HttpReply reply) {
        StreamedResponse response = new StreamedResponse(connection);
        StringBuilder head = new StringBuilder("HTTP/1.1 200 OK\r\nConnection: close\r\n");
        head.append("Content-Type: ").append(reply.contentType()).append("\r\n");
        reply.headers()
                .forEach((name, value) ->
                        head.append(name).append(": ").append(value).append("\r\n"));
        response.writeText(head + (response.chunked ? "Transfer-Encoding: chunked\r\n\r\n" : "\r\n"));
        return response;
    }

    void write(byte[] bytes) {
        for (int offset = 0; offset < bytes.length; offset += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, bytes.length - offset);
            BufferData chunk = BufferData.create(length + 16);
            if (chunked) {
                chunk.writeAscii(Integer.toHexString(length) + "\r\n");
            }
            chunk.write(bytes, offset, length);
            if (chunked) {
                chunk.writeAscii("\r\n");
            }
            connection.dataWriter().writeNow(chunk);
        }
    }

    /** Marks the end of the body. */
    void finish() {
        if (chunked) {
            writeText("0\r\n\r\n");
        }
    }

    private void writeText(String text) {
        connection.dataWriter().writeNow(BufferData.create(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /**
     * Calls the listener once the connection is closed. Only a read detects that promptly, because an idle stream writes
     * rarely. The reading thread exits when either side closes the connection.
     */
    void onDisconnect(Runnable listener) {
        Thread.ofVirtual().name("http-stream-reader").start(() -> {
            try {
                boolean open = true;
                while (open) {
                    open = discardInput();
                }
            } finally {
                listener.run();
            }
        });
    }

    /** Blocks until input arrives or the read times out. Returns false at the end of the input. */
    private boolean discardInput() {
        try {
            connection.dataReader().ensureAvailable();
            connection.dataReader().skip(connection.dataReader().available());
            return true;
        } catch (RuntimeException failure) {
            return failure.getCause() instanceof SocketTimeoutException;
        }
    }
}
